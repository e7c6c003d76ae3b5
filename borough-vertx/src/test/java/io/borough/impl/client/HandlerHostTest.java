package io.borough.impl.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.topology.ShardId;
import io.borough.options.BoroughOptions;
import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

/** What actors get from their node. */
@UnitTest
class HandlerHostTest {
  /** An exception would reach the application's handler of uncaught ones, during an orderly stop. */
  @Test
  void aNodeThatDoesNotRunKnowsNoLeader() {
    assertThat(new ClientRuntime(new BoroughOptions(), Ticker.SYSTEM, NodeClock.SYSTEM).handlerHost().leaders()
        .apply(ShardId.SYSTEM)).isNull();
  }
}
