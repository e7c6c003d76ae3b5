package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.OutboxMessage;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.offline.Restore;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The time for which a restored cluster has rested makes no message stuck, and no timer or task late. */
@NodeTest
class SimulatedRestTest {
  private static final String SENDER = "shop/1";
  private static final List<String> WAITS =
      List.of("borough.messages.oldest.seconds", "borough.timers.late.seconds", "borough.tasks.late.seconds");

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private SimulatedCluster cluster;

  /** Leaves a message that no actor takes, a timer whose turn never ends, and more tasks than slots. */
  private static final class Shop extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.send("nobody", Payload.of("hello"));
      turn.setTimer("later", Duration.ofMinutes(1), null);
      List.of("a", "b", "c").forEach(key -> turn.startTask(key, "endless", null));
      return Future.succeededFuture(Payload.of(null));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return Promise.<Void>promise().future();
    }
  }

  @Test
  void workWaitsOnlyFromTheResumeOn() throws IOException {
    restoreWithOpenWork();
    cluster.runFor(OutboxMessage.STUCK_AGE.plusSeconds(30));
    assertStuck(0);
    assertThat(WAITS).allSatisfy(name -> assertThat(metric(name)).as(name).isZero());

    call(node -> node.admin().resume());
    for (int second = 0; second < 10; second++) {
      cluster.runFor(Duration.ofSeconds(1));
      assertStuck(0);
      assertThat(WAITS).allSatisfy(name -> assertThat(metric(name)).as(name).isLessThan(60));
      assertThat(call(node -> node.admin().taskLimits()).get(0).late()).isLessThan(Duration.ofMinutes(1));
    }

    cluster.runFor(OutboxMessage.STUCK_AGE.plusSeconds(30));
    assertStuck(1);
  }

  private void restoreWithOpenWork() throws IOException {
    cluster = scenario.cluster();
    String target = cluster.folder().resolve("backups").toString();
    cluster.options(options -> options.getBackup().setTo(target)).onStart(node -> {
      node.borough().task("endless", new TaskOptions().setMaxRunning(1), task -> Promise.<Payload>promise().future());
      return node.borough().deployActor("shop/*", Shop::new, new ActorOptions());
    });
    cluster.start(1);
    call(node -> node.request(SENDER, Payload.of("begin")));
    String backup = call(node -> node.admin().backup()).id();
    cluster = cluster.replace();
    try (BackupTarget from = new BackupTarget(BackupStores.open("--from", target))) {
      Chain.Route route = Chain.Route.of(from.manifest(BackupId.parse(backup)));
      new Restore(from, route, bytes -> { }, cluster.world().start("restore").ticker().environment())
          .into(cluster.firstDataFolder(), route.base().clusterName());
    }
    cluster.start(1);
  }

  private void assertStuck(int queues) {
    assertThat(cluster.node(0).shards().features().stuckQueues().count()).as("in the status").isEqualTo(queues);
    assertThat(metric("borough.messages.stuck")).isEqualTo(queues);
    assertThat(call(node -> node.outboxesNeedingAttention("", null, 10)).size()).isEqualTo(queues);
    assertThat(call(node -> node.partition(SENDER).outbox(null, 10)).get(0).isStuck()).isEqualTo(queues > 0);
  }

  private long metric(String name) {
    Map<String, Long> all = new HashMap<>();
    cluster.node(0).shards().registerMetrics((each, description, value) -> all.put(each, value.getAsLong()));
    return all.get(name);
  }

  private <T> T call(Function<Borough, Future<T>> call) {
    return cluster.await(cluster.node(0).call(call));
  }
}
