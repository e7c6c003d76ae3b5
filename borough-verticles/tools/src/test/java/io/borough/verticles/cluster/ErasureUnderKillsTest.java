package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.View;
import io.borough.ViewRow;
import io.borough.info.ErasureInfo;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.AcknowledgedWrites;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.PatientCalls;
import io.borough.verticles.kit.RandomMarkers;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An erasure under load, in three processes that keep a view and the history of feeds, and back their log up. */
@ProcessTest
@LongTest
class ErasureUnderKillsTest {
  private static final String ERASED = "customer/17";
  private static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final Buffer KEY = Buffer.buffer("address");

  private final RandomMarkers markers = new RandomMarkers();
  private Borough client;

  /** Replies with the request, which it does not store. */
  public static final class Echo extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.put(Buffer.buffer("asked"), Buffer.buffer());
      return Future.succeededFuture(turn.payload());
    }
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void noFileHasAMarkerAfterAnErasureWithOneNodeDownAndAKill(@TempDir Path folder) {
    Random random = new Random(Seeds.forTest());
    try (ForkedCluster cluster = new ForkedCluster(folder.resolve("cluster"), "--shards", "2",
        "--actor", "customer/*=" + Echo.class.getName(), "--backup-to", folder.resolve("target").toString())
        .with("raft", JsonObject.of("reclaimMs", 500)).with("feed", JsonObject.of("historyBytes", 256 << 20))
        .with("backup", JsonObject.of("logEveryMs", 5_000)).onSockets().start(3)) {
      client = cluster.client(new BoroughOptions().setRequestTimeoutMs(PatientCalls.TIMEOUT_MS));
      View view = writeMarkers();
      await().atMost(PATIENCE).untilAsserted(() -> cluster.nodes().forEach(
          node -> assertThat(markers.in(node.data())).containsOnlyKeys(markers.names())));
      await(client.admin().backup()); // flushes the stores that it copies
      assertThat(markers.in(folder.resolve("cluster"), ".*\\.sst")).containsKeys("key", "value", "row's key");

      int first = random.nextInt(3);
      ForkedNode down = cluster.node(first);
      ForkedNode killed = cluster.node((first + 1) % 3);
      AcknowledgedWrites writes = new AcknowledgedWrites(cluster.nodes());
      try (AcknowledgedWrites.Load load = writes.load()) {
        down.kill();
        await(client.admin().startErasure(ERASED));
        await().atMost(PATIENCE).until(() -> erasure().remaining(), left -> left.toString().contains(down.nodeId()));
        killed.kill(); // replicas have just begun to purge
        killed.launch().awaitReady();
        load.awaitWritten(100);
        assertThat(erasure().isComplete()).as("while a node has the markers").isFalse();

        down.launch().awaitReady();
        await().atMost(PATIENCE).until(this::erasure, ErasureInfo::isComplete);
        assertThat(markers.in(folder.resolve("cluster"))).isEmpty();
      }
      writes.verify();
      assertThat(await(view.list(new ScanOptions())).rows()).hasSize(1);
    }
  }

  private View writeMarkers() {
    ViewRow row = ViewRow.of(markers.of("row's key"), markers.of("row's value"));
    View view = client.view("addresses", 1, "customer/*", (partition, entry) ->
        entry.key().equals(KEY) ? List.of(partition.equals(ERASED) ? row : ViewRow.of("other", "")) : List.of());
    await(client.partition("customer/18").put(KEY, KEY));
    await(client.partition(ERASED).put(KEY, marker("overwritten value")));
    await(client.partition(ERASED).put(KEY, marker("value")));
    await(client.partition(ERASED).put(marker("key"), KEY));
    await(client.partition(ERASED).put(marker("expiring key"), KEY, Duration.ofDays(1)));
    await(client.request(ERASED, Payload.of(markers.of("reply"))));
    await(view.awaitCurrent(Duration.ofMinutes(1)));
    return view;
  }

  private Buffer marker(String name) {
    return Buffer.buffer(markers.of(name));
  }

  private ErasureInfo erasure() {
    return await(client.admin().erasures(ERASED)).get(0);
  }
}
