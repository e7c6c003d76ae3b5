package io.borough.impl.client.admin;

import io.borough.error.BoroughException;
import io.borough.impl.client.sweep.ShardWalk;
import io.borough.impl.client.sweep.ShardWalk.Page;
import io.borough.testing.FailingPullStreamContract;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.stream.IntStream;

@UnitTest
class PartitionNamesContractTest extends FailingPullStreamContract<String> {
  @Override
  protected ReadStream<String> stream(int count, BoroughException failure) {
    return new NameStream(vertx.getOrCreateContext(), (from, limit) -> {
      int first = (int) from.point();
      if (first == count) {
        return failure == null ? Future.succeededFuture(new Page<>(List.of(), null, ShardWalk.LAST_HASH))
            : Future.failedFuture(failure);
      }
      int end = Math.min(count, first + 2);
      List<String> names = IntStream.range(first, end).mapToObj(String::valueOf).toList();
      return Future.succeededFuture(new Page<>(names, null, end - 1L));
    });
  }
}
