package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.BlobStream;
import io.borough.Borough;
import io.borough.Channel;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.ByteSource;
import io.borough.verticles.kit.SharedNode;
import io.borough.verticles.kit.Waits;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What an upload leaves in its partition when it is overtaken, fails or is empty, and what a reader holds. */
@NodeTest
@ExtendWith(VertxExtension.class)
class BlobUploadsTest {
  static final Buffer KEY = Buffer.buffer("film");
  static final int MIB = 1 << 20;
  static final int CHUNKS_OF_A_MIB = 16;

  @RegisterExtension
  private static SharedNode shared = new SharedNode();
  private static Borough node;
  private static Vertx vertx;

  @BeforeAll
  static void start(Vertx given) {
    vertx = given;
    node = shared.borough();
  }

  static Future<List<Entry>> keys(Partition partition) {
    return partition.list(new ScanOptions().setValues(false));
  }

  /** Begins an upload whose source gives a mebibyte and then waits, and returns when that is stored. */
  static Future<Long> begin(Waits waits, Partition partition, ByteSource source) {
    Future<Long> upload = partition.putBlob(KEY, source.holdAt(MIB));
    waits.until(() -> waits.await(keys(partition)).size() >= CHUNKS_OF_A_MIB);
    return upload;
  }

  @Test
  void anUploadWhosePartsWereRemovedFailsAndLeavesNothing() {
    Partition partition = node.partition("cleared");
    ByteSource source = new ByteSource(vertx, 4 * MIB, 65_536);
    Future<Long> upload = begin(Waits.REAL, partition, source);

    await(partition.clear(KeyRange.all()));
    source.holdAt(Long.MAX_VALUE);

    assertThat(failure(upload).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(await(keys(partition))).isEmpty();
  }

  /** Its loop counts a buffer only after the handler has returned, as many sources do. */
  private static final class LoopingSource implements ReadStream<Buffer> {
    private static final int BUFFERS = 6;

    private Handler<Buffer> reader;
    private Handler<Void> end;
    private boolean paused;
    private int given;

    @Override
    public ReadStream<Buffer> resume() {
      paused = false;
      for (; !paused && given < BUFFERS; given++) {
        reader.handle(Buffer.buffer(new byte[MIB]));
      }
      if (!paused) {
        end.handle(null);
      }
      return this;
    }

    @Override
    public ReadStream<Buffer> pause() {
      paused = true;
      return this;
    }

    @Override
    public ReadStream<Buffer> fetch(long amount) {
      return resume();
    }

    @Override
    public ReadStream<Buffer> handler(Handler<Buffer> next) {
      reader = next;
      return this;
    }

    @Override
    public ReadStream<Buffer> endHandler(Handler<Void> next) {
      end = next;
      return this;
    }

    @Override
    public ReadStream<Buffer> exceptionHandler(Handler<Throwable> next) {
      return this;
    }
  }

  @Test
  void aSourceIsNotResumedWithinItsOwnHandler() {
    Future<Long> upload = Future.future(stored ->
        vertx.runOnContext(now -> node.partition("loop").putBlob(KEY, new LoopingSource()).onComplete(stored)));

    assertThat(await(upload)).isEqualTo((long) LoopingSource.BUFFERS * MIB);
  }

  /** {@code collect} sets the handler of the end after that of the data, when an empty blob has ended already. */
  @Test
  void anEmptyBlobIsCollected() {
    Partition partition = node.partition("empty");
    await(partition.putBlob(KEY, new ByteSource(vertx, 0, 1)));

    Future<Long> collected = partition.getBlob(KEY).compose(blob -> blob.collect(Collectors.counting()));

    Awaitility.await().until(collected::isComplete);
    assertThat(collected.result()).isZero();
  }

  @Test
  void blobsThatAreOpenedForTheirLengthTakeNoScanAndAreStillReadAsTheyWere() {
    Partition partition = node.partition("measured");
    await(partition.putBlob(KEY, new ByteSource(vertx, MIB, 65_536)));
    List<BlobStream> opened = new ArrayList<>();
    try {
      for (int i = 0; i < 1_100; i++) {
        opened.add(await(partition.getBlob(KEY)));
        assertThat(opened.get(i).length()).isEqualTo(MIB);
      }
      await(partition.deleteBlob(KEY));

      assertThat(await(keys(partition))).isEmpty();
      for (BlobStream blob : List.of(opened.get(0), opened.get(1_099))) {
        assertThat(await(blob.collect(Collectors.summingInt(Buffer::length)))).isEqualTo(MIB);
      }
    } finally {
      opened.forEach(blob -> blob.handler(null));
    }
  }

  @Test
  void aFailedUploadOverAValueOfTheLengthOfAHeadLeavesNoParts() {
    Partition partition = node.partition("no head");
    await(partition.put(KEY, Buffer.buffer("x".repeat(29))));

    Future<Long> upload = partition.putBlob(KEY, new ByteSource(vertx, 4 * MIB, 65_536).failAt(2 * MIB));

    Awaitility.await().until(upload::failed);
    assertThat(await(keys(partition))).hasSize(1);
  }

  @Test
  void theWriterOfARefusedOrFailedUploadIsTold() {
    Partition partition = node.partition("told");
    Channel<Buffer> refused = Channel.create();
    Channel<Buffer> cleared = Channel.create();
    failure(partition.putBlob(Buffer.buffer("k".repeat(2_000)), refused.reader()));
    Future<Long> upload = partition.putBlob(KEY, cleared.reader());
    cleared.write(Buffer.buffer(new byte[MIB]));
    Awaitility.await().until(() -> await(keys(partition)).size() >= CHUNKS_OF_A_MIB);

    await(partition.clear(KeyRange.all()));
    cleared.write(Buffer.buffer(new byte[MIB]));
    failure(upload);

    assertThat(failure(refused.end()).code()).isEqualTo(ErrorCode.KEY_TOO_LARGE);
    assertThat(failure(cleared.end()).code()).isEqualTo(ErrorCode.UNAVAILABLE);
  }
}
