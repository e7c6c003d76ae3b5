package io.borough;

import io.borough.error.BoroughException;
import io.borough.testing.FailingPullStreamContract;
import io.borough.testing.UnitTest;
import io.vertx.core.streams.ReadStream;
import java.util.stream.IntStream;

@UnitTest
class ChannelContractTest extends FailingPullStreamContract<Integer> {
  @Override
  protected ReadStream<Integer> stream(int count, BoroughException failure) {
    Channel<Integer> channel = Channel.create();
    IntStream.range(0, count).forEach(channel::write);
    if (failure == null) {
      channel.end();
    } else {
      channel.fail(failure);
    }
    return channel.reader();
  }
}
