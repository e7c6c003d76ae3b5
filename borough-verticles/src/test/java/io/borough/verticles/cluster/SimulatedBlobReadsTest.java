package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.BlobStream;
import io.borough.Entry;
import io.borough.ItemStream;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.info.BlobInfo;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Collector;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ranges of blobs, and streams that nobody reads for a while. */
@NodeTest
class SimulatedBlobReadsTest {
  private static final Buffer KEY = Buffer.buffer("film");
  private static final int BYTES = 400_000;
  private static final Buffer FILM = Buffer.buffer();

  static {
    IntStream.range(0, BYTES / Integer.BYTES).forEach(FILM::appendInt);
  }

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private Partition partition;

  private void start(int maxValueBytes) {
    SimulatedCluster cluster = scenario.cluster().options(options -> {
      options.setMaxValueBytes(maxValueBytes).getStorage().setMaxOpenScans(8);
    }).start(1);
    partition = scenario.borough(cluster.node(0)).partition("films");
    put(FILM);
  }

  private void put(Buffer bytes) {
    scenario.await(partition.putBlob(KEY, new ListStream<>(List.of(bytes), null)));
  }

  private static Future<Buffer> bytesOf(BlobStream blob) {
    return blob.collect(Collector.of(Buffer::buffer, Buffer::appendBuffer, Buffer::appendBuffer));
  }

  private ErrorCode codeOf(Future<Buffer> failing) {
    return scenario.await(failing.transform(ended -> Future.succeededFuture(Failures.of(ended.cause()).code())));
  }

  private Future<Buffer> range(long offset, long length) {
    return partition.getBlob(KEY, offset, length).compose(SimulatedBlobReadsTest::bytesOf);
  }

  /** The writer's limit decides the size of the chunks. With 65,000 a blob has as many chunks as with 65,536. */
  @ParameterizedTest
  @ValueSource(ints = {65_536, 65_000, 10_000})
  void aRangeHasItsBytesWhateverTheSizeOfTheChunks(int chunkBytes) {
    start(chunkBytes);

    for (long offset : new long[] {0, 1, chunkBytes - 1, chunkBytes, 391_000, BYTES - 1, BYTES, Long.MAX_VALUE}) {
      for (long length : new long[] {0, 1, 2, chunkBytes, Long.MAX_VALUE}) {
        int start = (int) Math.min(offset, BYTES);
        assertThat(scenario.await(range(offset, length)).getBytes()).as("%d from %d", length, offset)
            .isEqualTo(FILM.getBytes(start, start + (int) Math.min(length, BYTES - start)));
      }
    }
    BlobStream part = scenario.await(partition.getBlob(KEY, 5, 5));
    assertThat(part.length()).isEqualTo(BYTES);
    assertThat(scenario.await(partition.blobInfo(KEY))).isEqualTo(new BlobInfo(BYTES, part.revision(), null));
    assertThat(scenario.await(partition.blobInfo(Buffer.buffer("absent")))).isNull();
    assertThat(codeOf(range(-1, 1))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(codeOf(range(1, -1))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  /** The first reader is on the leader, where a page is not encoded. */
  @Test
  void largePagesGiveChunksThatCanBeChangedAndAppendedTo() {
    SimulatedCluster cluster = scenario.cluster().options(options -> options.setRequestTimeoutMs(60_000)).start(1);
    partition = scenario.borough(cluster.node(0)).partition("films");
    Buffer film = Buffer.buffer();
    IntStream.range(0, 1_500_000).forEach(film::appendInt);
    put(film);

    for (SimulatedNode machine : List.of(cluster.node(0), cluster.addClient())) {
      BlobStream blob = scenario.await(scenario.borough(machine).partition("films").getBlob(KEY, 7, film.length()));
      LongSummaryStatistics reserved = new LongSummaryStatistics();
      Buffer bytes = scenario.await(blob.collect(Collector.<Buffer, Buffer>of(Buffer::buffer, (all, chunk) -> {
        reserved.accept(machine.messenger().budget().reserved());
        all.appendBuffer(chunk);
        chunk.setLong(0, -1).appendLong(-1).appendBuffer(FILM);
      }, Buffer::appendBuffer)));

      assertThat(bytes.equals(film.getBuffer(7, film.length()))).as("the bytes on %s", machine).isTrue();
      assertThat(reserved.getMax()).isGreaterThan(3 << 20);
      scenario.until(() -> machine.messenger().budget().reserved() == 0);
    }
  }

  @Test
  void aRangeNeedsOnlyItsOwnChunksAndNoticesAMissingOne() {
    start(65_536);
    List<Entry> parts = scenario.await(BlobUploadsTest.keys(partition));
    scenario.await(partition.batch().delete(parts.get(1).key()).delete(parts.get(4).key()).write());

    assertThat(scenario.await(range(300_000, 8))).isEqualTo(FILM.getBuffer(300_000, 300_008));
    assertThat(codeOf(range(70_000, 150_000))).isEqualTo(ErrorCode.CORRUPT_DATA);
  }

  @Test
  void anUnreadStreamWhoseSnapshotWasDroppedGivesItsOwnBlobOrFails() {
    start(65_536);
    List<BlobStream> opened = IntStream.range(0, 66).mapToObj(i -> scenario.await(partition.getBlob(KEY))).toList();

    assertThat(scenario.await(bytesOf(opened.get(0)))).isEqualTo(FILM);
    put(Buffer.buffer(new byte[BYTES]));
    assertThat(codeOf(bytesOf(opened.get(1)))).isEqualTo(ErrorCode.SCAN_EXPIRED);
    assertThat(scenario.await(bytesOf(opened.get(65)))).isEqualTo(FILM);
  }

  @Test
  void anOpenedBlobIsReadAlthoughOthersHaveTakenAllScansSince() {
    start(65_536);
    BlobStream opened = scenario.await(partition.getBlob(KEY));
    IntStream.range(0, 8).forEach(i -> scenario.await(partition.iterator(new ScanOptions().setPageSize(1)).next()));

    assertThat(scenario.await(bytesOf(opened))).isEqualTo(FILM);
    assertThat(codeOf(range(0, BYTES))).isEqualTo(ErrorCode.OVERLOADED);
  }

  @Test
  void closedStreamsAndSmallBlobsKeepNoSnapshot() {
    start(65_536);
    BlobStream oldest = scenario.await(partition.getBlob(KEY));

    IntStream.range(0, 70).forEach(i -> scenario.await(ItemStream.of(scenario.await(partition.getBlob(KEY))).close()));
    put(KEY);
    IntStream.range(0, 70).forEach(i -> scenario.await(partition.getBlob(KEY)));

    assertThat(scenario.await(bytesOf(oldest))).isEqualTo(FILM);
  }
}
