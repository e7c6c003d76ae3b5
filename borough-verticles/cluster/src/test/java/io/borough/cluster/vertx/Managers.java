package io.borough.cluster.vertx;

import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import io.borough.cluster.BoroughClusterManager;
import io.borough.cluster.SharedDataOptions;
import io.borough.impl.invariant.Invariants;
import io.borough.verticles.kit.LocalCluster;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.rules.ExternalResource;
import org.junit.rules.TestRule;
import org.junit.runner.Description;
import org.junit.runners.model.Statement;

/**
 * Nodes for all cases of a class, and cluster managers on them. As a class rule it starts and stops the nodes,
 * and as a rule it gives each case a namespace.
 */
public final class Managers implements TestRule {
  private final List<BoroughClusterManager> created = new CopyOnWriteArrayList<>();
  private final int nodes;
  private LocalCluster cluster;
  private volatile int cases;

  /** One node costs a fraction of the time of three. */
  Managers(int nodes) {
    this.nodes = nodes;
  }

  @Override
  public Statement apply(Statement base, Description description) {
    return new ExternalResource() {
      @Override
      protected void before() throws Exception {
        cases++;
        created.clear();
        if (!description.isTest()) {
          cluster = new LocalCluster(Files.createTempDirectory("managers"));
          cluster.withShards(1).withoutFailOver().withRequestTimeoutMs(30_000).start(nodes);
        }
      }

      @Override
      protected void after() {
        if (!description.isTest()) {
          cluster.close();
        }
        Invariants.throwIfBroken(); // JUnit 4 runs no extension of Jupiter
      }
    }.apply(base, description);
  }

  /** Returns a manager on the next node, which may store the classes of Vert.x's tests. */
  BoroughClusterManager create() {
    Borough node = cluster.node(created.size() % nodes);
    BoroughClusterManager manager =
        new BoroughClusterManager(node, namespace(), new SharedDataOptions().allowPackage("io.vertx.tests"));
    created.add(manager);
    return manager;
  }

  String namespace() {
    return "case-" + cases;
  }

  /** Returns the address of a node. */
  String base() {
    return cluster.options(0).getBase().get(0);
  }

  /** Waits until each member knows the others, as the cases assume of nodes that have started. */
  void awaitMembers() {
    await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(2)).until(() -> {
      List<BoroughClusterManager> active = created.stream().filter(BoroughClusterManager::isActive).toList();
      return active.stream().allMatch(manager -> manager.getNodes().size() >= active.size());
    });
  }
}
