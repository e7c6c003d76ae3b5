package io.borough.examples.cluster;

import io.borough.info.NodeState;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the cluster up under the shop's load, for a user who watches the console. A node whose process ends is started
 * again, unless it has left the cluster.
 *
 * <p>Thread: the main thread, and one for each node, because a node that starts may have to wait for another.
 */
final class KeptCluster {
  private static final long CALL_SECONDS = 60;
  private static final long POLL_MS = 250;

  private final Nodes nodes;
  private final Driver driver;
  private final Progress progress;
  private final Duration restartAfter;
  private final ShopLoad load;

  KeptCluster(Nodes nodes, Driver driver, Progress progress, Duration restartAfter) {
    this.nodes = nodes;
    this.driver = driver;
    this.progress = progress;
    this.restartAfter = restartAfter;
    this.load = new ShopLoad(driver, nodes);
  }

  /** Returns the further flags of every node: the shop, and a folder for backups. */
  static List<String> nodeFlags(Path folder) {
    List<String> flags = new ArrayList<>(ShopLoad.NODE_FLAGS);
    flags.addAll(List.of("--backup-to", folder.resolve("backups").toString()));
    return flags;
  }

  /** Runs until this process ends; returns only by an exception. */
  void run() {
    driver.run("opening the shop", CALL_SECONDS, load::begin);
    driver.run("the first backup", CALL_SECONDS, () -> driver.borough().admin().backup());
    List<String> signIn = nodes.signIn();
    progress.line("");
    progress.line("The cluster stays up under a light load of the shop. Open one node's console, and kill another:");
    nodes.all().forEach(node -> progress.line(describe(node)));
    signIn.forEach(progress::line);
    progress.line("The partition \"warehouse\" has a timer, messages, a task and, on purpose, a dead letter.");
    progress.line("A killed node is started again after " + restartAfter.toSeconds()
        + " s. Ctrl-C ends the demo and deletes its data.");
    CompletableFuture<Void> failed = new CompletableFuture<>();
    for (NodeProcess node : nodes.all()) {
      Thread keeper = new Thread(() -> keep(node), "keeper of " + node.name());
      keeper.setUncaughtExceptionHandler((thread, cause) -> failed.completeExceptionally(cause));
      keeper.setDaemon(true);
      keeper.start();
    }
    failed.join();
  }

  private String describe(NodeProcess node) {
    return "  node " + node.name() + "  " + node.console() + "  id " + node.nodeId() + "  pid " + node.pid()
        + "  kill -9 " + node.pid();
  }

  private void keep(NodeProcess node) {
    while (true) {
      node.awaitExit();
      if (staysAway(node)) {
        return;
      }
      progress.say("node %s is started again", node.name());
      try {
        node.restart();
        progress.say("node %s is back; %s%n%s", node.name(), counts(), describe(node));
      } catch (IllegalStateException e) {
        if (!node.isDiscarded()) {
          progress.say("%s", e.getMessage());
          node.lastLines().forEach(line -> progress.line("  " + node.name() + ": " + line));
        }
      }
    }
  }

  /** Waits until an ended node is due to start. Returns true as soon as it has left the cluster, or the demo ends. */
  private boolean staysAway(NodeProcess node) {
    long due = System.nanoTime() + restartAfter.toNanos();
    boolean announced = false;
    do {
      pause(); // Ctrl-C reaches the nodes too, and the ring may arrive after the exit of a node that has left
      if (node.isDiscarded()) {
        return true;
      }
      if (hasLeft(node)) {
        progress.say("node %s has left the cluster, and is not started again", node.name());
        return true;
      }
      if (!announced) {
        progress.say("node %s has ended, and is started again in %d s; %s", node.name(), restartAfter.toSeconds(),
            counts());
        announced = true;
      }
    } while (System.nanoTime() - due < 0);
    return false;
  }

  private boolean hasLeft(NodeProcess node) {
    return driver.run("the ring", CALL_SECONDS, () -> driver.borough().ring()
        .map(ring -> ring.nodes().stream()
            .anyMatch(each -> each.nodeId().equals(node.nodeId()) && each.state() == NodeState.LEFT))
        .otherwise(false)); // a node that has left refuses to start, and the ring is then read again
  }

  private String counts() {
    return driver.run("the counts", CALL_SECONDS, () -> Future.succeededFuture(load.counts()));
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_MS);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
