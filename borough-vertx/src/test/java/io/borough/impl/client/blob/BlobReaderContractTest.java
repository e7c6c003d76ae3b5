package io.borough.impl.client.blob;

import io.borough.error.BoroughException;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.call.BlobMemory;
import io.borough.impl.client.scan.PageSource;
import io.borough.impl.memory.ByteBudget;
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
class BlobReaderContractTest extends FailingPullStreamContract<Buffer> {
  @Override
  protected ReadStream<Buffer> stream(int count, BoroughException failure) {
    Buffer key = Buffer.buffer("key");
    int chunks = failure == null ? count : count + 1;
    long length = IntStream.range(0, chunks).map(number -> String.valueOf(number).length()).sum();
    ScanEntry head = new ScanEntry(key, new BlobHead(Buffer.buffer(new byte[16]), length, chunks).toValue(), 1, 0);
    PageSource pages = new PageSource() {
      @Override
      public Future<ScanPage> next(Buffer seek) {
        int number = seek == null ? -1 : seek.getInt(seek.length() - Integer.BYTES);
        ScanEntry entry = seek == null ? head : new ScanEntry(seek, Buffer.buffer(String.valueOf(number)), 1, 0);
        return number == count ? Future.failedFuture(failure)
            : Future.succeededFuture(new ScanPage(1, List.of(entry), false));
      }

      @Override
      public int pageEntries() {
        return 1;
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
    };
    return BlobReader.open(vertx.getOrCreateContext(), () -> pages, () -> Deadline.after(Ticker.SYSTEM, 0),
        BlobMemory.of(ByteBudget.ofHeap()).pages(), key, 0, Long.MAX_VALUE).result();
  }
}
