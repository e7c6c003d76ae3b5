package io.borough.impl.client.blob;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.BlobStream;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.call.BlobMemory;
import io.borough.impl.client.scan.PageSource;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.SpareBytes;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.testing.Futures;
import io.borough.testing.ManualTicker;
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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class BlobReadAheadTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final int CHUNKS = 150;
  private static final BlobHead HEAD =
      new BlobHead(Buffer.buffer(new byte[16]), (long) CHUNKS * BlobClient.CHUNK_BYTES, CHUNKS);

  private final Deque<Runnable> unanswered = new ArrayDeque<>();
  private final List<Integer> asked = new ArrayList<>();
  private final List<Integer> read = new ArrayList<>();
  private final ByteBudget budget = new ByteBudget(64 << 20);
  private final ManualTicker ticker = new ManualTicker();
  private SpareBytes spare = BlobMemory.of(budget).pages();
  private boolean knowsLargePages = true;
  private int largePages;

  @Test
  void pagesThatComeInReverseAndChangeTheirSizeAreDeliveredInOrder(Vertx vertx, VertxTestContext test) {
    vertx.runOnContext(start -> test.verify(() -> {
      spare = new SpareBytes(budget, 1, 3 * 3 * BlobClient.CHUNK_BYTES);
      read(vertx);
      int mostInFlight = 0;
      while (!unanswered.isEmpty()) {
        mostInFlight = Math.max(mostInFlight, unanswered.size());
        unanswered.removeLast().run();
      }

      assertThat(read).isEqualTo(IntStream.range(0, CHUNKS).boxed().toList());
      assertThat(mostInFlight).as("the next page, and three that are reserved").isEqualTo(4);
      assertThat(budget.reserved()).isZero();
      assertThat(asked).allMatch(chunk -> chunk < CHUNKS);
    }).completeNow());
  }

  /** The context of a worker with a pool of its own runs no task afterwards, so no page would ever arrive. */
  @Test
  void theBytesOfPagesInFlightReturnWhenTheirReaderIsUndeployed(Vertx vertx) {
    String reader = Futures.await(vertx.deployVerticle(context -> {
      read(vertx);
      while (largePages < 4) {
        unanswered.remove().run();
      }
      return Future.succeededFuture();
    }));
    assertThat(budget.reserved()).isPositive();

    Futures.await(vertx.undeploy(reader));

    assertThat(budget.reserved()).isZero();
  }

  @Test
  void aPausedReaderKeepsOnePage(Vertx vertx, VertxTestContext test) {
    vertx.runOnContext(start -> test.verify(() -> {
      BlobStream blob = read(vertx);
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

  @Test
  void aReaderThatPausesInLargePagesKeepsOneSmallPageAndNoReservation(Vertx vertx, VertxTestContext test) {
    vertx.runOnContext(start -> test.verify(() -> {
      BlobStream blob = read(vertx);
      while (largePages < 4) {
        unanswered.remove().run();
      }
      assertThat(budget.reserved()).isEqualTo(4 * 15 * BlobClient.CHUNK_BYTES);
      blob.pause();
      answerAll();
      assertThat(budget.reserved()).isZero();
      int before = read.size();

      blob.resume();

      assertThat(read).hasSize(before + 3);
      answerAll();
      assertThat(read).isEqualTo(IntStream.range(0, CHUNKS).boxed().toList());
      assertThat(budget.reserved()).isZero();
    }).completeNow());
  }

  @Test
  void aLeaderWithoutLargePagesReadsFewChunksTwice(Vertx vertx, VertxTestContext test) {
    vertx.runOnContext(start -> test.verify(() -> {
      knowsLargePages = false;
      read(vertx);
      answerAll();

      assertThat(read).isEqualTo(IntStream.range(0, CHUNKS).boxed().toList());
      assertThat(asked.size()).as("63 pages, and three for each change of size").isBetween(63, 69);
      assertThat(budget.reserved()).isZero();
    }).completeNow());
  }

  @Test
  void pagesThatComeSlowlyStaySmall(Vertx vertx, VertxTestContext test) {
    vertx.runOnContext(start -> test.verify(() -> {
      read(vertx);
      while (!unanswered.isEmpty()) {
        ticker.advanceMs(200);
        unanswered.remove().run();
      }

      assertThat(read).hasSize(CHUNKS);
      assertThat(largePages).isZero();
    }).completeNow());
  }

  @Test
  void aNodeWithScarceMemoryReadsOneSmallPageAtATime(Vertx vertx, VertxTestContext test) {
    vertx.runOnContext(start -> test.verify(() -> {
      budget.account(1).reserve(budget.maxBytes() / 2);
      read(vertx);
      while (unanswered.size() == 1) {
        unanswered.remove().run();
      }

      assertThat(read).hasSize(CHUNKS);
      assertThat(largePages).isZero();
    }).completeNow());
  }

  private void answerAll() {
    while (!unanswered.isEmpty()) {
      unanswered.remove().run();
    }
  }

  private BlobStream read(Vertx vertx) {
    BlobStream blob = BlobReader.open(vertx.getOrCreateContext(), Pages::new, () -> Deadline.after(ticker, 5_000),
        spare, KEY, 0, Long.MAX_VALUE).result();
    blob.handler(chunk -> read.add(chunk.getInt(0)));
    return blob;
  }

  /** Has small pages of three chunks, and of two in the second half. */
  private final class Pages implements PageSource {
    @Override
    public Future<ScanPage> next(Buffer seek) {
      if (seek == null) {
        return Future.succeededFuture(new ScanPage(1, List.of(new ScanEntry(KEY, HEAD.toValue(), 1)), false));
      }
      int first = seek.getInt(seek.length() - Integer.BYTES);
      return page(first, first < CHUNKS / 2 ? 3 : 2);
    }

    @Override
    public Future<ScanPage> nextLarge(Buffer seek, int entries) {
      largePages++;
      return knowsLargePages ? page(seek.getInt(seek.length() - Integer.BYTES), entries) : next(seek);
    }

    private Future<ScanPage> page(int first, int entries) {
      List<ScanEntry> chunks = IntStream.range(first, Math.min(CHUNKS, first + entries))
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
