package io.borough.impl.flow;

import io.borough.ItemStream;
import io.borough.error.BoroughException;
import io.borough.testing.FailingPullStreamContract;
import io.borough.testing.UnitTest;
import io.vertx.core.streams.ReadStream;
import java.util.stream.IntStream;

/** The items come from a stream of the JDK, which throws after them. */
@UnitTest
class IteratedStreamContractTest extends FailingPullStreamContract<Integer> {
  @Override
  protected ReadStream<Integer> stream(int count, BoroughException failure) {
    return ItemStream.of(IntStream.range(0, failure == null ? count : count + 1).mapToObj(number -> {
      if (number == count) {
        throw failure;
      }
      return number;
    }));
  }
}
