package io.borough.impl.client.request;

import io.borough.error.BoroughException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Ticker;
import io.borough.testing.FailingPullStreamContract;
import io.borough.testing.ListStream;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import java.util.stream.IntStream;

@UnitTest
class FollowingStreamContractTest extends FailingPullStreamContract<Integer> {
  @Override
  protected ReadStream<Integer> stream(int count, BoroughException failure) {
    ReadStream<Integer> source = new ListStream<>(IntStream.range(0, count).boxed().toList(), failure);
    return new FollowingStream<Integer, Integer>(CallerContext.of(vertx), (delayMs, task) -> { }, () -> true, null,
        after -> Future.succeededFuture(source), number -> number, Ticker.SYSTEM);
  }
}
