package io.borough.verticles.cluster;

import static io.borough.verticles.cluster.BlobUploadsTest.CHUNKS_OF_A_MIB;
import static io.borough.verticles.cluster.BlobUploadsTest.KEY;
import static io.borough.verticles.cluster.BlobUploadsTest.MIB;
import static io.borough.verticles.cluster.BlobUploadsTest.begin;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.BlobStream;
import io.borough.Borough;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.ByteSource;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What an upload leaves in its partition when it breaks off, or waits for longer than its anchor lasts. */
@NodeTest
class SimulatedBlobUploadsTest {
  private static final long TIMEOUT_MS = 1_000; // an upload's anchor lasts for a multiple of it
  private static final int QUEUE_BYTES = 512 << 10;

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private Borough node;

  /** The other two began earlier, so that their anchors would have lapsed too. */
  @Test
  void thePartsOfAnUploadWhoseNodeOrVerticleHasEndedGoByThemselvesAndOtherBlobsStay() {
    SimulatedCluster cluster = scenario.cluster().start(1).options(options -> options.setRequestTimeoutMs(TIMEOUT_MS));
    node = scenario.borough(cluster.node(0));
    Borough staying = scenario.borough(cluster.addClient());
    Borough ending = scenario.borough(cluster.addClient());
    Vertx vertx = cluster.clients().get(0).vertx();
    scenario.await(staying.partition("finished").putBlob(KEY, new ByteSource(vertx, 2 * MIB, 65_536)));
    ByteSource slow = new ByteSource(vertx, 2 * MIB, 65_536);
    Future<Long> waiting = begin(scenario, staying.partition("waiting"), slow);
    begin(scenario, ending.partition("broken"), new ByteSource(vertx, 2 * MIB, 65_536));
    String writer = scenario.await(vertx.deployVerticle(context -> {
      staying.partition("undeployed").putBlob(KEY, new ByteSource(vertx, 2 * MIB, 65_536).holdAt(MIB));
      return Future.succeededFuture();
    }));
    scenario.until(() -> keys("undeployed").size() >= CHUNKS_OF_A_MIB);

    scenario.await(ending.stop());
    scenario.await(vertx.undeploy(writer));

    scenario.until(Duration.ofSeconds(30), () -> keys("broken").isEmpty() && keys("undeployed").isEmpty());
    slow.holdAt(Long.MAX_VALUE);
    assertThat(scenario.await(waiting)).isEqualTo(2 * MIB);
    assertThat(lengthOf("waiting")).isEqualTo(2 * MIB);
    assertThat(lengthOf("finished")).isEqualTo(2 * MIB);
    assertThat(keys("finished")).as("the head and the chunks").hasSize(1 + 2 * CHUNKS_OF_A_MIB);
  }

  @Test
  void anUploadThatCannotSucceedFailsAlthoughItsSourceIsSilent() {
    SimulatedCluster cluster = scenario.cluster().start(1).options(options -> options.setRequestTimeoutMs(TIMEOUT_MS));
    node = scenario.borough(cluster.node(0));
    Borough client = scenario.borough(cluster.addClient());
    Vertx vertx = cluster.clients().get(0).vertx();
    Future<Long> cleared = begin(scenario, client.partition("cleared"), new ByteSource(vertx, 2 * MIB, 65_536));

    scenario.await(node.partition("cleared").clear(KeyRange.all()));

    scenario.until(Duration.ofSeconds(30), cleared::failed);
    assertThat(Failures.of(cleared.cause()).code()).isEqualTo(ErrorCode.UNAVAILABLE);
  }

  @Test
  void theSourceOfAFailedUploadCanBeReadOn() {
    SimulatedCluster cluster = scenario.cluster().start(1);
    node = scenario.borough(cluster.node(0));
    Borough client = scenario.borough(cluster.addClient());
    scenario.await(node.partition("whole").putBlob(KEY, new ByteSource(cluster.node(0).vertx(), 3 * MIB, 65_536)));
    BlobStream source = scenario.await(node.partition("whole").getBlob(KEY));

    Future<Long> copy = client.partition("copy").putBlob(KEY, source);
    scenario.await(client.stop());
    scenario.until(Duration.ofSeconds(30), copy::failed);

    Future<Long> rest = source.collect(Collectors.summingLong(Buffer::length));
    source.resume();
    assertThat(scenario.await(rest)).isBetween(1L * MIB, 2L * MIB);
  }

  @Test
  void aNodeHasTwoFurtherPartsInFlightAndAFailedUploadLeavesNoneOfThem() {
    SimulatedCluster cluster = scenario.cluster().start(1).options(options -> options.setRequestTimeoutMs(60_000));
    node = scenario.borough(cluster.node(0));
    Borough client = scenario.borough(cluster.addClient());
    SimulatedNode machine = cluster.clients().get(0);
    ByteSource failing = new ByteSource(machine.vertx(), 8 * MIB, 65_536).failAt(4 * MIB);
    ByteSource other = new ByteSource(machine.vertx(), 8 * MIB, 65_536);
    Future<Long> failed = begin(scenario, client.partition("failed"), failing);
    Future<Long> stored = begin(scenario, client.partition("stored"), other);
    cluster.runFor(Duration.ofMillis(200));

    cluster.node(0).pause();
    failing.holdAt(3 * MIB + 1);
    cluster.runFor(Duration.ofMillis(200));
    other.holdAt(Long.MAX_VALUE);
    cluster.runFor(Duration.ofMillis(200));
    failing.holdAt(Long.MAX_VALUE);
    cluster.runFor(Duration.ofMillis(200));

    assertThat(failing.given()).as("a stored part, and three in flight").isEqualTo(4 * MIB);
    assertThat(other.given()).as("a stored part, and one in flight").isEqualTo(2 * MIB);
    cluster.node(0).resume();
    assertThat(scenario.await(stored)).isEqualTo(8 * MIB);
    scenario.until(failed::failed);
    assertThat(keys("failed")).isEmpty();
    assertThat(lengthOf("stored")).isEqualTo(8 * MIB);
    assertThat(machine.messenger().budget().reserved()).isZero();
  }

  /** The leader's queue has capacity for one part of each upload, and not for three. */
  @Test
  void uploadsSucceedAlthoughTheirFurtherPartsFillTheLeadersQueue() {
    SimulatedCluster cluster = scenario.cluster().options(options -> {
      options.setShards(1).setRequestTimeoutMs(60_000).setMaxValueBytes(65_536).setMaxBatchBytes(131_072);
      options.getRaft().setMaxEntryBytes(QUEUE_BYTES).setMaxQueuedBytes(QUEUE_BYTES);
    }).start(1);
    node = scenario.borough(cluster.node(0));
    Buffer whole = Buffer.buffer(new byte[2 * MIB]);

    List<Future<Long>> uploads = IntStream.range(0, QUEUE_BYTES / 65_536 - 1)
        .mapToObj(i -> node.partition("crowd/" + i).putBlob(KEY, new ListStream<>(List.of(whole), null))).toList();

    scenario.await(Future.all(uploads));
    assertThat(lengthOf("crowd/0")).isEqualTo(2 * MIB);
  }

  private long lengthOf(String partition) {
    BlobStream blob = scenario.await(node.partition(partition).getBlob(KEY));
    return scenario.await(blob.collect(Collectors.summingLong(Buffer::length)));
  }

  private List<Entry> keys(String partition) {
    return scenario.await(BlobUploadsTest.keys(node.partition(partition)));
  }
}
