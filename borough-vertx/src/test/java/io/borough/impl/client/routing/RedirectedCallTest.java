package io.borough.impl.client.routing;

import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.client.AloneNode;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.options.BoroughOptions;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The news of another leader makes a write's outcome unknown only while an attempt may have taken effect. */
@UnitTest
class RedirectedCallTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final BusId OTHER = new BusId("other");
  private static final long DEADLINE_MS = 1_000;

  private final ManualTicker ticker = new ManualTicker();
  private final AloneNode node = new AloneNode(new BoroughOptions(), ticker);
  private final Context context = node.vertx.getOrCreateContext();
  private final WaitingCalls waiting = new WaitingCalls(ticker);
  private final RoutedCall<WriteReply> call = newWrite();
  private volatile boolean redirected;

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void aRefusedWriteThatIsWokenDuringARedirectionStaysRefused() {
    node.serve(Service.RAFT, attempt -> {
      if (redirected) {
        refuseLast(attempt);
      } else {
        attempt.fail(ErrorCode.NOT_LEADER.failure("another node leads"));
      }
    });
    context.runOnContext(now -> call.attempt());
    redirectAndWakeWhenWaiting();
    assertThat(failure(call.future()).code()).isEqualTo(ErrorCode.OVERLOADED);
  }

  @ParameterizedTest
  @CsvSource({"NOT_LEADER, OVERLOADED", "CONNECTION_LOST, LEADERSHIP_LOST", ", LEADERSHIP_LOST"})
  void theLateAnswerOfTheFormerLeaderDecidesWhetherARefusalIsCertain(ErrorCode late, ErrorCode reported) {
    List<Inbound<?>> attempts = new ArrayList<>();
    node.serve(Service.RAFT, attempt -> {
      attempts.add(attempt);
      if (attempts.size() == 1) {
        call.redirectTo(SHARD, OTHER);
        return;
      } else if (late != null) {
        attempts.get(0).fail(late.failure("the late answer"));
      }
      refuseLast(attempt);
    });
    context.runOnContext(now -> call.attempt());
    assertThat(failure(call.future()).code()).isEqualTo(reported);
  }

  private void redirectAndWakeWhenWaiting() {
    context.runOnContext(now -> {
      redirected = waiting.size(SHARD) > 0;
      if (redirected) {
        call.redirectTo(SHARD, OTHER);
        call.wake();
      } else {
        redirectAndWakeWhenWaiting();
      }
    });
  }

  /** Refuses an attempt in the call's last millisecond. */
  private void refuseLast(Inbound<?> attempt) {
    ticker.advanceNanos(DEADLINE_MS * 1_000_000 - 1);
    attempt.fail(ErrorCode.OVERLOADED.failure("the queue is full"));
  }

  private RoutedCall<WriteReply> newWrite() {
    Messenger messenger = node.client.messenger();
    RoutingTable routes = node.client.routes();
    RoutedCall.Shared shared = new RoutedCall.Shared(messenger, node.client.membership(), routes,
        new RingRefresher(messenger, routes), waiting, new RetryScheduler(context, waiting, 1),
        new UnreachedLeaders(node.client.membership(), routes, ticker), new CallLines(), ended -> { });
    return new RoutedCall<>(shared, context, "orders", 0, (shard, busId) -> new WriteRequest(shard, null, new byte[1]),
        RetryPolicy.WRITE, null, null, DEADLINE_MS);
  }
}
