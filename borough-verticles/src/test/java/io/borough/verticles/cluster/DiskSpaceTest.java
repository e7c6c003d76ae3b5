package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.WriteBatch;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.partition.PartitionClient;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.DiskUse;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.OpenOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data folder of one node follows its live data, without any further write. */
@NodeTest
class DiskSpaceTest {
  private static final int MIB = 1 << 20;
  private static final int VALUE_BYTES = 64 * 1024;
  private static final int VALUES = 128;
  private static final long DATA_BYTES = (long) VALUES * VALUE_BYTES;
  private static final long EMPTY_BYTES = 5 * MIB; // the open log files of two shards, and less than is reclaimed
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final Buffer BLOB = Buffer.buffer("blob");

  @TempDir
  static Path folder;

  private static Borough node;

  private final Random random = new Random(1); // only so that values cannot be compressed

  @BeforeAll
  static void start() {
    start(options -> { });
  }

  private static void start(Consumer<BoroughOptions> change) {
    BoroughOptions options = new LocalCluster(folder).options(0)
        .setShards(1).setMaxValueBytes(VALUE_BYTES).setMaxBatchBytes(MIB / 2);
    options.getRaft().setMaxEntryBytes(MIB).setSegmentBytes(MIB).setSnapshotLogBytes(3 * MIB).setReclaimMs(100);
    change.accept(options);
    node = Borough.create(options);
    await(node.start());
  }

  @AfterAll
  static void stop() {
    await(node.stop());
  }

  private static void restart(Consumer<BoroughOptions> change) {
    stop();
    start(change);
  }

  private static Partition partition() {
    return node.partition("p");
  }

  private static Buffer key(int number) {
    return Buffer.buffer().appendInt(number);
  }

  private byte[] noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private Buffer value() {
    return Buffer.buffer(noise(VALUE_BYTES));
  }

  private void putBlob(Path files, int bytes) throws IOException {
    Path file = Files.write(files.resolve("blob"), noise(bytes));
    Vertx vertx = Vertx.vertx();
    try {
      await(vertx.fileSystem().open(file.toString(), new OpenOptions()).compose(stream ->
          partition().putBlob(BLOB, stream.setReadBufferSize(VALUE_BYTES)).eventually(stream::close)));
    } finally {
      await(vertx.close());
    }
  }

  private static void forEachKey(Function<Buffer, Future<?>> write) {
    await(Future.all(IntStream.range(0, VALUES).mapToObj(number -> write.apply(key(number))).toList()));
  }

  /** Writes values and waits until they are in tables: what is removed while it is in memory needs no compaction. */
  private void fill() {
    forEachKey(key -> partition().put(key, value()));
    await(((PartitionClient) partition()).compact(KeyRange.all()));
    assertThat(DiskUse.bytes(folder, ".sst")).isGreaterThan(DATA_BYTES);
  }

  private static void awaitLessThan(long bytes) {
    Awaitility.await().atMost(PATIENCE).untilAsserted(() -> assertThat(DiskUse.bytes(folder)).isLessThan(bytes));
  }

  @Test
  void aLargeBlobRestsAtLittleMoreThanItsSizeAndGoesWithItsPartition(@TempDir Path files) throws IOException {
    long bytes = 24 * MIB;
    putBlob(files, (int) bytes);
    assertThat(DiskUse.bytes(folder)).isGreaterThan(bytes);
    awaitLessThan(bytes * 3 / 2);
    await(partition().drop());
    awaitLessThan(EMPTY_BYTES);
  }

  @Test
  void deletedValuesGoAndTheOthersStay() {
    fill();
    Buffer kept = await(partition().get(key(0)));
    forEachKey(key -> key.equals(key(0)) ? Future.succeededFuture() : partition().delete(key));
    awaitLessThan(EMPTY_BYTES);
    assertThat(await(partition().get(key(0)))).isEqualTo(kept);
  }

  @Test
  void overwrittenValuesGo() {
    fill();
    forEachKey(key -> partition().put(key, Buffer.buffer("small")));
    awaitLessThan(EMPTY_BYTES);
    assertThat(await(partition().get(key(7)))).hasToString("small");
  }

  @Test
  void expiredValuesGo() {
    forEachKey(key -> partition().put(key, value(), Duration.ofSeconds(1)));
    await(((PartitionClient) partition()).compact(KeyRange.all()));
    awaitLessThan(EMPTY_BYTES);
  }

  /** Nothing remembers the clear, and the snapshot that is taken at the start holds the cleared tables. */
  @Test
  void valuesThatWereClearedBeforeARestartGo() {
    restart(options -> options.getRaft().setReclaimMs(3_600_000));
    fill();
    await(partition().clear(KeyRange.all()));
    await(partition().put(key(0), Buffer.buffer("kept")));
    restart(options -> { });
    awaitLessThan(EMPTY_BYTES);
    assertThat(await(partition().get(key(0)))).hasToString("kept");
  }

  /** The node has restarted, so that it must also register its session on the full disk. */
  @Test
  void aFullDiskTakesRemovalsAndNothingElse(@TempDir Path files) throws IOException {
    putBlob(files, MIB);
    fill();
    restart(options -> options.getStorage().setMinFreeBytes(1L << 40));
    try {
      assertDiskFull(partition().put(key(0), value()));
      assertDiskFull(partition().batch().delete(key(0)).put(key(1), value()).write());
      assertDiskFull(partition().put(key(0), value(), Duration.ofHours(1)));
      assertThatThrownBy(() -> putBlob(files, MIB))
          .isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL));
      await(partition().compareAndDelete(key(0), await(partition().getEntry(key(0))).revision()));
      await(partition().delete(key(1)));
      WriteBatch deletes = partition().batch().delete(key(2)).delete(key(3));
      await(deletes.write());
      await(partition().clear(KeyRange.all().gte(key(4)).lt(key(8))));
      await(partition().cancelTimer("none"));
      assertThat(await(partition().deleteBlob(BLOB))).isTrue();
      assertThat(await(partition().getMany(IntStream.range(0, 8).mapToObj(DiskSpaceTest::key).toList())))
          .containsOnlyNulls();
      await(partition().drop());
      awaitLessThan(EMPTY_BYTES);
    } finally {
      restart(options -> { });
    }
  }

  private static void assertDiskFull(Future<Long> write) {
    assertThatThrownBy(() -> await(write))
        .isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL));
  }
}
