package io.borough.verticles.simulation.fault;

import io.borough.verticles.simulation.cluster.Network;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.fault.Fault.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Faults between nodes. Most of them hit Raft's messages and Borough's frames alike. */
final class NetworkFaults {
  private static final Duration USUAL_DELAY = Duration.ofMillis(1);

  private NetworkFaults() {}

  static Effect delayAll(Targets at) {
    Network network = at.cluster().network();
    Duration delay = at.time(5, 300);
    network.setDelay(delay);
    return new Effect("all links take up to " + delay.toMillis() + " ms", () -> network.setDelay(USUAL_DELAY));
  }

  static Effect slowLink(Targets at) {
    Network network = at.cluster().network();
    SimulatedNode to = at.dataNode();
    SimulatedNode from = at.oneOf(at.others(to));
    Duration delay = at.time(20, 3_000);
    network.slow(from, to, delay);
    return new Effect("from " + from + " to " + to + " by " + delay.toMillis() + " ms",
        () -> network.slow(from, to, Duration.ZERO));
  }

  static Effect lose(Targets at) {
    int percent = at.oneOf(List.of(1, 5, 20));
    at.cluster().network().setLoss(percent / 100.0);
    return new Effect(percent + "% of the messages", () -> at.cluster().network().setLoss(0));
  }

  /** Lets requests reach a node, and not their replies leave it. */
  static Effect cutOneWay(Targets at) {
    SimulatedNode from = at.dataNode();
    SimulatedNode to = at.oneOf(at.others(from));
    at.cluster().network().cut(from, to);
    return new Effect("from " + from + " to " + to, () -> at.cluster().network().heal(from, to));
  }

  /**
   * Cuts a node off from the other data nodes, while the clients reach both sides. Usually its followers do not wait
   * for their timeout, so that even a short cut has two nodes that believe they lead.
   */
  static Effect isolate(Targets at) {
    SimulatedNode node = at.dataNode();
    perhapsDepose(at, node);
    return cut(at, List.of(node), at.cluster().nodes().stream().filter(each -> each != node).toList());
  }

  private static void perhapsDepose(Targets at, SimulatedNode node) {
    if (at.random().nextInt(4) > 0) {
      at.cluster().ring().shards().stream().filter(row -> at.cluster().leaderOf(row.shard()) == node)
          .forEach(row -> at.cluster().world().after(0, () -> LogFaults.elect(at, row)));
    }
  }

  /** Raft keeps a leader that no caller reaches. */
  static Effect cutBus(Targets at) {
    SimulatedNode node = at.dataNode();
    at.cluster().network().cutBus(node);
    return new Effect(node.name(), () -> at.cluster().network().healBus(node));
  }

  /** A deposed leader reaches its former voters, and only their terms keep it from serving stale reads. */
  static Effect cutLogs(Targets at) {
    SimulatedNode node = at.dataNode();
    perhapsDepose(at, node);
    at.cluster().network().cutLogs(node);
    return new Effect(node.name(), () -> at.cluster().network().healLogs(node));
  }

  /** Divides the data nodes and the clients into two sides, and some that reach both. */
  static Effect divide(Targets at) {
    List<SimulatedNode> left = new ArrayList<>(List.of(at.dataNode()));
    List<SimulatedNode> right = new ArrayList<>();
    List<SimulatedNode> between = new ArrayList<>();
    at.others(left.get(0)).forEach(node -> at.oneOf(List.of(left, left, right, right, right, between)).add(node));
    return right.isEmpty() ? null : cut(at, left, right);
  }

  private static Effect cut(Targets at, List<SimulatedNode> left, List<SimulatedNode> right) {
    Consumer<BiConsumer<SimulatedNode, SimulatedNode>> links = change -> left.forEach(one -> right.forEach(other -> {
      change.accept(one, other);
      change.accept(other, one);
    }));
    links.accept(at.cluster().network()::cut);
    return new Effect(left + " from " + right, () -> links.accept(at.cluster().network()::heal));
  }
}
