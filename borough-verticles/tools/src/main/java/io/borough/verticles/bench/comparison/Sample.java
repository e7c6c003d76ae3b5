package io.borough.verticles.bench.comparison;

import io.borough.impl.wire.NettyBuffers;
import io.borough.verticles.bench.FixedLengthStream;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

/** Random bytes that are streamed again and again, and the check of what has arrived of them. Thread: any. */
final class Sample {
  static final int CHUNK_BYTES = 64 * 1024;

  private static final int DISTINCT_CHUNKS = 17; // a prime, so that no two neighbouring batches or pages are equal

  private final List<Buffer> chunks = new ArrayList<>();
  private final int length;
  private final String summary;

  Sample(int length, int chunkBytes) {
    this.length = length;
    SplittableRandom random = new SplittableRandom(length);
    byte[] bytes = new byte[chunkBytes];
    while (chunks.size() < DISTINCT_CHUNKS) {
      random.nextBytes(bytes);
      chunks.add(Buffer.buffer(bytes));
    }
    Summary expected = new Summary();
    for (int i = 0, left = length; left > 0; i++, left -= chunkBytes) {
      expected.add(chunks.get(i % DISTINCT_CHUNKS).slice(0, Math.min(left, chunkBytes)));
    }
    summary = expected.toString();
  }

  int length() {
    return length;
  }

  /** Returns the bytes as a stream of the current context. */
  ReadStream<Buffer> stream() {
    return new FixedLengthStream(length, chunks, delivered -> { });
  }

  /** Returns the sample's length, or throws if a summary is not that of the sample. */
  int check(String arrived) {
    if (!summary.equals(arrived)) {
      throw new IllegalStateException(summary + " were sent, and " + arrived + " have arrived");
    }
    return length;
  }

  /** Reads a stream, and returns its length and its checksum as a text. */
  static Future<String> summarize(ReadStream<Buffer> stream) {
    Promise<String> read = Promise.promise();
    Summary summary = new Summary();
    stream.exceptionHandler(read::tryFail).endHandler(ended -> read.tryComplete(summary.toString()));
    stream.handler(summary::add);
    return read.future();
  }

  private static final class Summary {
    private final CRC32C checksum = new CRC32C();
    private long length;

    void add(Buffer bytes) {
      checksum.update(NettyBuffers.view(bytes).nioBuffer());
      length += bytes.length();
    }

    @Override
    public String toString() {
      return length + " bytes with the CRC32C " + Long.toHexString(checksum.getValue());
    }
  }
}
