package io.borough.verticles.actor.reply;

import io.borough.impl.message.HandlerMessages.StreamDigest;
import io.borough.impl.stream.StreamHasher;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/**
 * Reads a stream as far as an earlier request's digest reaches, and compares the two.
 *
 * <p>Thread: the stream's context.
 */
public final class StreamComparison {
  private final ReadStream<Buffer> stream;
  private final StreamDigest expected;
  private final Promise<Boolean> equal;
  private final StreamHasher hasher;

  private StreamComparison(ReadStream<Buffer> stream, StreamDigest expected, Promise<Boolean> equal) {
    this.stream = stream;
    this.expected = expected;
    this.equal = equal;
    this.hasher = new StreamHasher(expected.name());
  }

  /** Completes the promise with whether the stream has the digest, or with the stream's failure. */
  public static Future<Boolean> run(ReadStream<Buffer> stream, StreamDigest expected, Promise<Boolean> equal) {
    StreamComparison comparison = new StreamComparison(stream, expected, equal);
    stream.exceptionHandler(equal::tryFail).endHandler(end -> comparison.end()).handler(comparison::chunk).resume();
    return equal.future();
  }

  private void chunk(Buffer bytes) {
    long missing = expected.length() - hasher.length();
    if (bytes.length() < missing || expected.whole() && bytes.length() == missing) {
      hasher.update(bytes);
    } else {
      stream.pause();
      hasher.update(bytes.slice(0, (int) missing));
      decide(); // without an end, it never equals the digest of a whole stream
    }
  }

  private void end() {
    hasher.end();
    decide();
  }

  private void decide() {
    equal.tryComplete(hasher.finish().equals(expected));
  }
}
