package io.borough.impl.client.scan;

import io.borough.Entry;
import io.borough.error.BoroughException;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.testing.FailingPullStreamContract;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.stream.IntStream;

@UnitTest
class ScanStreamContractTest extends FailingPullStreamContract<Entry> {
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
      public void close() {
        // holds nothing
      }
    });
  }

  @Override
  protected int numberOf(Entry element) {
    return (int) element.revision();
  }
}
