package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.BlobStream;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.RingSplit;
import io.borough.options.BoroughOptions;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Downloads that lose their snapshot. */
@NodeTest
class SimulatedDownloadsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration DEADLINE = Duration.ofMillis(BoroughOptions.DEFAULT_REQUEST_TIMEOUT_MS);
  private static final Duration IDLE = Duration.ofSeconds(20);
  private static final String NAME = "films";
  private static final Buffer KEY = Buffer.buffer("film");
  private static final int BYTES = 400_000;
  private static final Buffer FILM = Buffer.buffer();

  static {
    IntStream.range(0, BYTES / Integer.BYTES).forEach(FILM::appendInt);
  }

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final Buffer received = Buffer.buffer();
  private final Promise<ErrorCode> outcome = Promise.promise(); // null at the stream's end
  private SimulatedCluster cluster;
  private SimulatedNode client;
  private Partition partition;
  private BlobStream blob;

  private enum Fault { KILL, STOP, HANG, MOVE, SPLIT, LONG_PAUSE }

  /** Small chunks make many pages of a small blob. */
  private void begin(long offset, long length) {
    cluster = scenario.cluster().options(options -> options.setShards(1).setMaxValueBytes(8_000).getStorage()
        .setScanIdleMs(IDLE.toMillis()).setMaxOpenScans(1)).start(3);
    client = cluster.addClient();
    partition = scenario.borough(client).partition(NAME);
    scenario.await(partition.putBlob(KEY, new ListStream<>(List.of(FILM), null)));
    blob = scenario.await(partition.getBlob(KEY, offset, length));
    blob.pause().exceptionHandler(cause -> outcome.complete(Failures.of(cause).code()))
        .endHandler(end -> outcome.complete()).handler(received::appendBuffer);
    readChunks(5);
  }

  private void readChunks(int count) {
    int before = received.length();
    blob.fetch(count);
    scenario.until(LIMIT, () -> received.length() > before + (count - 1) * 8_000);
  }

  private ErrorCode readRest() {
    blob.resume();
    scenario.until(LIMIT, outcome.future()::isComplete);
    return outcome.future().result();
  }

  private void assertReceived(int start, int end) {
    assertThat(Arrays.mismatch(received.getBytes(), FILM.getBytes(start, end))).as("the first wrong byte")
        .isEqualTo(-1);
  }

  private void suffer(Fault fault) {
    SimulatedNode leader = cluster.leaderOf(NAME);
    switch (fault) {
      case KILL -> leader.crash();
      case STOP -> scenario.await(leader.stop());
      case HANG -> leader.pause();
      case MOVE -> {
        cluster.join();
        cluster.awaitSettled();
        scenario.await(leader.leave());
      }
      case SPLIT -> {
        assertThat(scenario.await(cluster.split(cluster.shardOf(NAME))).state()).isEqualTo(RingSplit.State.COMMITTED);
        readChunks(10);
        leader.crash(); // the snapshot outlasts the split
      }
      default -> cluster.runFor(IDLE.multipliedBy(2));
    }
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void aDownloadContinues(Fault fault) {
    begin(0, Long.MAX_VALUE);
    suffer(fault);

    assertThat(readRest()).isNull();
    assertReceived(0, BYTES);
  }

  @Test
  void aRangeContinuesAsOftenAsItMakesProgress() {
    begin(10_001, 380_000);
    for (int kills = 0; kills < 6; kills++) {
      SimulatedNode leader = cluster.leaderOf(NAME);
      leader.crash();
      readChunks(7);
      scenario.await(leader.start());
      cluster.awaitSettled();
    }

    assertThat(readRest()).isNull();
    assertReceived(10_001, 390_001);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDownloadFailsOnANewLeaderIfItsBlobWasReplacedOrDeleted(boolean replaced) {
    begin(0, Long.MAX_VALUE);
    if (replaced) {
      scenario.await(partition.putBlob(KEY, new ListStream<>(List.of(Buffer.buffer(new byte[BYTES])), null)));
    } else {
      scenario.await(partition.deleteBlob(KEY));
    }
    readChunks(10); // from the snapshot
    suffer(Fault.KILL);

    assertThat(readRest()).isEqualTo(ErrorCode.SCAN_EXPIRED);
    assertReceived(0, received.length());
  }

  @Test
  void aDownloadIsNotContinuedAfterAnErasure() {
    begin(0, Long.MAX_VALUE);
    scenario.borough(client).admin().erase(NAME); // its purge waits for the snapshot
    cluster.runUntil("the blob is gone", () -> scenario.await(partition.get(KEY)) == null);
    suffer(Fault.KILL);

    assertThat(readRest()).isEqualTo(ErrorCode.SCAN_EXPIRED);
    assertThat(received.length()).isLessThan(BYTES / 4);
  }

  @Test
  void aDownloadWithoutAMajorityFailsAfterOneDeadline() {
    begin(0, Long.MAX_VALUE);
    cluster.running().forEach(SimulatedNode::crash);
    blob.resume();

    cluster.runFor(DEADLINE.minusSeconds(1));
    assertThat(outcome.future().isComplete()).as("has given up early").isFalse();
    cluster.runFor(Duration.ofSeconds(2));
    assertThat(outcome.future().result()).isEqualTo(ErrorCode.SCAN_EXPIRED);
  }

  @Test
  void aDownloadThatIsClosedWhileItSeeksALeaderLeavesNoScanOpen() {
    begin(0, Long.MAX_VALUE);
    suffer(Fault.KILL);
    blob.resume();
    cluster.runFor(Duration.ofMillis(100));
    int before = received.length();
    scenario.await(ItemStream.of(blob).close());
    cluster.runFor(DEADLINE);

    assertThat(received.length()).isEqualTo(before).isLessThan(BYTES);
    assertThat(outcome.future().isComplete()).isFalse();
    assertThat(scenario.await(partition.list(new ScanOptions().setLimit(1)))).as("the only scan is free").hasSize(1);
  }

  /** A reader that tried while it is paused would have used up its attempts. */
  @Test
  void aPausedReaderOutlastsAnOutage() {
    begin(0, Long.MAX_VALUE);
    List<SimulatedNode> nodes = cluster.running();
    nodes.forEach(SimulatedNode::crash);
    readChunks(2); // the rest of the page, so that the next one is asked for
    cluster.runFor(LIMIT);
    nodes.forEach(SimulatedNode::start);
    cluster.runUntil("the nodes are up", () -> nodes.stream().allMatch(SimulatedNode::isUp));

    assertThat(readRest()).isNull();
    assertReceived(0, BYTES);
  }

  @Test
  void aDownloadThatSeeksALeaderEndsWithItsOwnNode() {
    begin(0, Long.MAX_VALUE);
    cluster.running().forEach(SimulatedNode::crash);
    blob.resume();
    cluster.runFor(Duration.ofSeconds(2));
    client.stop();

    scenario.until(Duration.ofSeconds(10), outcome.future()::isComplete);
    assertThat(outcome.future().result()).isEqualTo(ErrorCode.STOPPED);
  }
}
