package io.borough.verticles.kit;

import static io.borough.testing.Futures.await;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.testing.RunningTime;
import io.vertx.core.Vertx;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One node with a gateway and the default shards, which the classes in {@code SharedNodeTest} use one after the other
 * by the rules of {@link SharedCluster}. What a class has deployed is undeployed after its last test.
 *
 * <p>The time of its log is the {@link RunningTime}, so that nothing expires during a stall. Thread: the test's.
 */
public class SharedNode implements BeforeAllCallback, AfterAllCallback {
  private final List<Borough> clients = new ArrayList<>();
  private Running running;
  private Set<String> earlierDeployments;

  private record Running(Vertx vertx, LocalCluster cluster) implements AutoCloseable {
    @Override
    public void close() {
      try {
        cluster.close();
      } finally {
        await(vertx.close());
      }
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    running = SharedCluster.outermostStore(context).computeIfAbsent(Running.class,
        type -> new Running(Vertx.vertx(), LocalCluster.inTemporaryFolder()), Running.class);
    LocalCluster cluster = running.cluster();
    if (cluster.nodes().isEmpty()) {
      cluster.nodes().add(LocalCluster.create(vertx(), cluster.options(0).setHttpPort(0), RunningTime.CLOCK));
      await(borough().start());
    }
    cluster.awaitSettled();
    earlierDeployments = Set.copyOf(vertx().deploymentIDs());
  }

  @Override
  public void afterAll(ExtensionContext context) {
    clients.forEach(client -> await(client.stop()));
    for (String id : Set.copyOf(vertx().deploymentIDs())) {
      if (!earlierDeployments.contains(id) && vertx().deploymentIDs().contains(id)) { // a child ends with its parent
        await(vertx().undeploy(id));
      }
    }
  }

  /** Returns the Vert.x on which the node runs. */
  public Vertx vertx() {
    return running.vertx();
  }

  public Borough borough() {
    return running.cluster().node(0);
  }

  /** Returns new options with the node's folder. */
  public BoroughOptions options() {
    return running.cluster().options(0);
  }

  /** Returns the node's time of day, which may be behind the machine's. */
  public Instant now() {
    return Instant.ofEpochMilli(RunningTime.CLOCK.wallMs());
  }

  public int httpPort() {
    return await(borough().ring()).nodes().get(0).httpPort();
  }

  /** Starts a client of the node on a Vert.x of its own, which stops after the class's last test at the latest. */
  public Borough client(long requestTimeoutMs) {
    return client(options -> options.setRequestTimeoutMs(requestTimeoutMs));
  }

  /** Does as {@link #client(long)}, with options that a function changes. */
  public Borough client(UnaryOperator<BoroughOptions> change) {
    BoroughOptions options = change.apply(running.cluster().options(1).setRole(Role.CLIENT));
    Borough client = LocalCluster.create(null, options, RunningTime.CLOCK);
    clients.add(client);
    await(client.start());
    return client;
  }
}
