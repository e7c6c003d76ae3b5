package io.borough.verticles.backup;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Deactivation;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.BackupOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A hold of messages that refused a turn's write would deactivate the actor, and so reset its streams. */
@NodeTest
@LongTest // a hold waits only 2.5 s for an open turn, so a stalled machine fails this test
class ActorsDuringBackupsTest {
  private final List<Deactivation> deactivations = new CopyOnWriteArrayList<>();
  private final AtomicInteger messages = new AtomicInteger();

  /** Sends itself a message in each turn, so that the turn of a message is nearly always open. */
  private final class Echo extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      messages.incrementAndGet();
      turn.send(turn.partition(), Payload.of(null));
      return Vertx.currentContext().owner().timer(5).mapEmpty();
    }

    @Override
    public void deactivate(Deactivation why) {
      deactivations.add(why);
    }
  }

  @Test
  void backupsDeactivateNoActorThatReceivesMessages(@TempDir Path folder) {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster")).withShards(1).withoutFailOver()
        .withRequestTimeoutMs(60_000)) {
      Borough node = cluster.add(cluster.options(0).setBackup(new BackupOptions().setTo(folder + "/to")));
      await(node.deployActor("echo/*", Echo::new, new ActorOptions()));
      for (int backup = 0; backup < 5; backup++) {
        int before = messages.get();
        List<Future<Payload>> calls = IntStream.range(0, 12)
            .mapToObj(i -> node.request("echo/" + i % 3, Payload.of(null))).toList();
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> messages.get() > before + 30);
        await(node.admin().backup());
        await(Future.all(calls));
      }

      assertThat(deactivations).isEmpty();
    }
  }
}
