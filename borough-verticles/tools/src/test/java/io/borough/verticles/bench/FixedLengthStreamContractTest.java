package io.borough.verticles.bench;

import io.borough.testing.PullStreamContract;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

@UnitTest
class FixedLengthStreamContractTest extends PullStreamContract<Buffer> {
  private int chunks;

  @Override
  protected ReadStream<Buffer> stream(int count) {
    return new FixedLengthStream(count * 64 * 1024, bytes -> { });
  }

  @Override
  protected int numberOf(Buffer chunk) {
    return chunks++; // all have the same bytes
  }
}
