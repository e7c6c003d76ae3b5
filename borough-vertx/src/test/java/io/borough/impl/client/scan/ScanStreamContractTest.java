package io.borough.impl.client.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Entry;
import io.borough.error.BoroughException;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.testing.FailingPullStreamContract;
import io.borough.testing.Futures;
import io.borough.testing.TestSource;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@UnitTest
class ScanStreamContractTest extends FailingPullStreamContract<Entry> {
  private final AtomicInteger standbys = new AtomicInteger();
  private final AtomicInteger closed = new AtomicInteger();

  @Override
  protected ReadStream<Entry> stream(int count, BoroughException failure) {
    return new ScanStream(vertx, new PageSource() {
      private int next;

      @Override
      public Future<ScanPage> next(Buffer seek) {
        if (next == count && failure != null) {
          return Future.failedFuture(failure);
        }
        int first = next;
        next = Math.min(count, first + pageEntries());
        List<ScanEntry> entries =
            IntStream.range(first, next).mapToObj(i -> new ScanEntry(Buffer.buffer(), Buffer.buffer(), i)).toList();
        return Future.succeededFuture(new ScanPage(1, entries, next == count && failure == null));
      }

      @Override
      public int pageEntries() {
        return 2;
      }

      @Override
      public long limit() {
        return Long.MAX_VALUE;
      }

      @Override
      public void standBy() {
        standbys.incrementAndGet();
      }

      @Override
      public void close() {
        closed.incrementAndGet();
      }
    });
  }

  /** Returns a scan of ten entries whose reader has left it at the first one. */
  private ReadStream<Entry> left(Context context, Consumer<ReadStream<Entry>> how) {
    Promise<ReadStream<Entry>> left = Promise.promise();
    context.runOnContext(now -> {
      ReadStream<Entry> scan = stream(10);
      scan.handler(first -> how.accept(scan));
      context.runOnContext(later -> left.complete(scan));
    });
    return Futures.await(left.future());
  }

  private static long countRest(ReadStream<Entry> scan) {
    Future<Long> count = scan.collect(Collectors.counting());
    scan.resume();
    return Futures.await(count);
  }

  @Test
  void aScanWaitsForAnotherReaderIfItIsPausedOrOnlyItsHandlerIsRemoved() {
    Context context = TestSource.context(vertx);
    List<ReadStream<Entry>> scans = List.of(left(context, scan -> scan.handler(null).resume()),
        left(context, scan -> scan.handler(null).exceptionHandler(null).resume().pause()),
        left(context, scan -> scan.handler(null).exceptionHandler(null)).pause());
    assertThat(scans).map(ScanStreamContractTest::countRest).containsOnly(9L);
    assertThat(closed).hasValue(0);
  }

  @Test
  void aScanWithoutHandlersWaitsOnStandby() {
    ReadStream<Entry> scan = left(TestSource.context(vertx), each -> each.handler(null).exceptionHandler(null));

    assertThat(standbys).hasPositiveValue();
    assertThat(countRest(scan)).isEqualTo(9);
    assertThat(closed).hasValue(0);
  }

  @Override
  protected int numberOf(Entry element) {
    return (int) element.revision();
  }
}
