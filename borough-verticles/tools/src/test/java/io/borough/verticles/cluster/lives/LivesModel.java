package io.borough.verticles.cluster.lives;

import java.util.Arrays;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What is known of a cluster after some steps: which may come next so that their result is known, and whether every
 * shard must serve. At most a minority of the nodes is damaged until the cluster was at rest again.
 */
final class LivesModel {
  static final int MAX_NODES = 3;

  private final Node[] nodes = Stream.generate(Node::new).limit(MAX_NODES).toArray(Node[]::new);
  private boolean isAtRest = true;

  /** What is known of one node. */
  private static final class Node {
    private boolean isMember; // from its first start until it has left
    private boolean hasJoined; // it was ready once, so that its folder knows the cluster
    private boolean runs;
    private boolean isDamaged; // it may lack what it has acknowledged
    private boolean isFull;
    private boolean isCopied;
  }

  private Stream<Node> members() {
    return Arrays.stream(nodes).filter(node -> node.isMember);
  }

  private boolean all(Predicate<Node> condition) {
    return members().allMatch(condition);
  }

  private boolean any(Predicate<Node> condition) {
    return members().anyMatch(condition);
  }

  private boolean allWhole() {
    return isAtRest && all(node -> node.hasJoined && !node.isDamaged && !node.isFull);
  }

  /** The second of the two nodes that change places. */
  static int other(int node) {
    return (node + 1) % MAX_NODES;
  }

  /**
   * Returns whether every shard must serve: a majority of whole copies runs. While replicas are being added or removed
   * their majority is not known from here, so that all nodes must run.
   */
  boolean mustServe() {
    if (!isAtRest) {
      return any(node -> true) && all(node -> node.runs && !node.isFull);
    }
    return 2 * members().filter(node -> node.runs && !node.isDamaged && !node.isFull).count() > members().count();
  }

  boolean runs(int index) {
    return nodes[index].runs;
  }

  boolean hasMembers() {
    return any(node -> true);
  }

  /** Returns whether a step can be done, and its result is known. */
  boolean allows(Step step) {
    Node node = nodes[step.node()];
    boolean isDown = node.isMember && !node.runs;
    return switch (step.kind()) {
      case WRITE, FILL, KILL_ALL, POWER_ALL -> any(each -> each.runs);
      case JOIN -> !node.isMember && mayJoin(node);
      case START -> isDown && !node.isFull && (node.hasJoined || mayJoin(node));
      case START_AND_KILL -> !node.runs && !node.isFull && (node.hasJoined || mayJoin(node));
      case STOP, KILL, POWER -> node.runs;
      case TEAR, COPY -> isDown && node.hasJoined && !node.isFull;
      case PORTS -> isDown;
      case OLD_COPY -> isDown && node.isCopied && !node.isFull;
      case CLONE -> node.runs && node.isCopied && mustServe() && !any(each -> each.isFull);
      case SWAP -> isDown && node.hasJoined && isWholeAndDown(nodes[other(step.node())]) && !node.isDamaged;
      case WIPE, FLIP -> isDown && members().count() == MAX_NODES && allWhole();
      case FLIP_IN_COPY -> isDown && members().count() == 1 && allWhole();
      case FULL -> node.runs && !node.isFull && isAtRest;
      case FREE -> node.isFull;
      case LEAVE -> node.runs && members().count() > 1 && all(each -> each.runs) && allWhole();
      case SETTLE -> hasMembers();
    };
  }

  /** A node joins while all others run: without a majority, or without an address that answers, it would be refused. */
  private boolean mayJoin(Node node) {
    return members().filter(each -> each != node).allMatch(each -> each.runs && each.hasJoined && !each.isFull);
  }

  private static boolean isWholeAndDown(Node node) {
    return node.isMember && node.hasJoined && !node.runs && !node.isDamaged;
  }

  /** Notes that a step was done. */
  void done(Step step) {
    Node node = nodes[step.node()];
    switch (step.kind()) {
      case JOIN, START -> {
        isAtRest &= node.hasJoined && !node.isDamaged;
        node.isMember = true;
        node.runs = true;
      }
      case START_AND_KILL -> {
        isAtRest &= node.hasJoined && !node.isDamaged;
        node.isMember = true;
      }
      case STOP, KILL, POWER -> node.runs = false;
      case KILL_ALL, POWER_ALL -> members().forEach(each -> each.runs = false);
      case COPY -> node.isCopied = true;
      case CLONE -> node.isCopied = false;
      case SWAP -> {
        nodes[step.node()] = nodes[other(step.node())];
        nodes[other(step.node())] = node;
      }
      case WIPE -> {
        node.isDamaged = true;
        node.hasJoined = false;
        node.isCopied = false;
      }
      case FLIP -> node.isDamaged = true;
      case FULL -> node.isFull = true;
      case FREE -> node.isFull = false;
      case LEAVE -> {
        nodes[step.node()] = new Node();
        isAtRest = false;
      }
      case SETTLE -> {
        members().forEach(each -> {
          each.runs = true;
          each.isDamaged = false;
          each.isFull = false;
        });
        isAtRest = true;
      }
      default -> { }
    }
    if (mustServe()) { // the cluster waits for each node that runs
      members().filter(each -> each.runs).forEach(each -> each.hasJoined = true);
    }
  }
}
