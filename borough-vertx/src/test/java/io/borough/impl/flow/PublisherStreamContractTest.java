package io.borough.impl.flow;

import io.borough.ItemStream;
import io.borough.error.BoroughException;
import io.borough.testing.FailingPullStreamContract;
import io.borough.testing.ListStream;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;

/** A stream passes all three adapters: to an item stream, to a publisher, and back. */
@UnitTest
class PublisherStreamContractTest extends FailingPullStreamContract<Buffer> {
  @Override
  protected ReadStream<Buffer> stream(int count, BoroughException failure) {
    return ItemStream.of(new ForeignStream<>(ListStream.ofNumbers(count, "", failure)).toPublisher());
  }
}
