package io.borough.impl.flow;

import io.borough.error.BoroughException;
import io.borough.impl.payload.JsonLines;
import io.borough.testing.FailingPullStreamContract;
import io.borough.testing.ListStream;
import io.borough.testing.UnitTest;
import io.vertx.core.streams.ReadStream;

@UnitTest
class QueuedStreamContractTest extends FailingPullStreamContract<Object> {
  @Override
  protected ReadStream<Object> stream(int count, BoroughException failure) {
    return JsonLines.read(ListStream.ofNumbers(count, "\n", failure), Integer.class, "numbers");
  }
}
