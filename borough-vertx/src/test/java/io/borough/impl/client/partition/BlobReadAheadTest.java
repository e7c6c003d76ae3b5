package io.borough.impl.client.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.BlobStream;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.scan.PageSource;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class BlobReadAheadTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final int CHUNKS = 60;
  private static final BlobHead HEAD =
      new BlobHead(Buffer.buffer(new byte[16]), (long) CHUNKS * BlobClient.CHUNK_BYTES, CHUNKS);

  private final Deque<Runnable> unanswered = new ArrayDeque<>();
  private final List<Integer> asked = new ArrayList<>();
  private final List<Integer> read = new ArrayList<>();

  @Test
  void pagesThatComeInReverseAndChangeTheirSizeAreDeliveredInOrder(Vertx vertx, VertxTestContext test) {
    vertx.runOnContext(start -> test.verify(() -> {
      Semaphore permits = new Semaphore(2);
      read(vertx, permits);
      int mostInFlight = 0;
      while (!unanswered.isEmpty()) {
        mostInFlight = Math.max(mostInFlight, unanswered.size());
        unanswered.removeLast().run();
      }

      assertThat(read).isEqualTo(IntStream.range(0, CHUNKS).boxed().toList());
      assertThat(mostInFlight).as("the next page, and one for each permit").isEqualTo(3);
      assertThat(permits.availablePermits()).isEqualTo(2);
      assertThat(asked).allMatch(chunk -> chunk < CHUNKS);
    }).completeNow());
  }

  @Test
  void aPausedReaderKeepsOnePage(Vertx vertx, VertxTestContext test) {
    vertx.runOnContext(start -> test.verify(() -> {
      BlobStream blob = read(vertx, new Semaphore(8));
      while (unanswered.size() == 1) {
        unanswered.remove().run();
      }
      blob.pause();
      while (!unanswered.isEmpty()) {
        unanswered.remove().run();
      }
      int before = read.size();

      blob.resume();

      assertThat(read).hasSize(before + 3);
      assertThat(unanswered).hasSize(1);
    }).completeNow());
  }

  private BlobStream read(Vertx vertx, Semaphore permits) {
    BlobStream blob = BlobReader.open(vertx.getOrCreateContext(), Pages::new, () -> Deadline.after(Ticker.SYSTEM, 0),
        permits, KEY, 0, Long.MAX_VALUE).result();
    blob.handler(chunk -> read.add(chunk.getInt(0)));
    return blob;
  }

  /** Has pages of three chunks, and of two in the second half. */
  private final class Pages implements PageSource {
    @Override
    public Future<ScanPage> next(Buffer seek) {
      if (seek == null) {
        return Future.succeededFuture(new ScanPage(1, List.of(new ScanEntry(KEY, HEAD.toValue(), 1)), false));
      }
      int first = seek.getInt(seek.length() - Integer.BYTES);
      List<ScanEntry> chunks = IntStream.range(first, Math.min(CHUNKS, first + (first < CHUNKS / 2 ? 3 : 2)))
          .mapToObj(number -> new ScanEntry(BlobHead.chunksOf(KEY, HEAD.id()).appendInt(number),
              Buffer.buffer(new byte[BlobClient.CHUNK_BYTES]).setInt(0, number), 1)).toList();
      Promise<ScanPage> page = Promise.promise();
      asked.add(first);
      unanswered.add(() -> page.complete(new ScanPage(1, chunks, false)));
      return page.future();
    }

    @Override
    public int pageEntries() {
      return 3;
    }

    @Override
    public long limit() {
      return -1;
    }

    @Override
    public void standBy() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
      // there is no snapshot
    }
  }
}
