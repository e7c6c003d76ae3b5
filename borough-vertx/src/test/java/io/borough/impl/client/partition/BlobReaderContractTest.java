package io.borough.impl.client.partition;

import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.error.BoroughException;
import io.borough.testing.FailingPullStreamContract;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

@UnitTest
class BlobReaderContractTest extends FailingPullStreamContract<Buffer> {
  @Override
  protected ReadStream<Buffer> stream(int count, BoroughException failure) {
    EntryIterator chunks = new EntryIterator() {
      private int next;

      @Override
      public Future<Entry> next() {
        return next == count ? Future.failedFuture(failure)
            : Future.succeededFuture(new Entry(Buffer.buffer(), Buffer.buffer(String.valueOf(next++)), 1, null));
      }

      @Override
      public EntryIterator seek(Buffer key) {
        throw new UnsupportedOperationException();
      }

      @Override
      public Future<Void> close() {
        return Future.succeededFuture();
      }
    };
    return new BlobReader(vertx.getOrCreateContext(), chunks, failure == null ? count : count + 1, 0, 1, null);
  }
}
