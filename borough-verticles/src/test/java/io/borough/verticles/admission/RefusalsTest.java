package io.borough.verticles.admission;

import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.UnitTest;
import io.borough.verticles.TestInbound;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class RefusalsTest {
  private static Future<WireMessage> answer(boolean readsRefusals) {
    PayloadParts nothing = new PayloadParts(0, null, Buffer.buffer(), List.of(), List.of());
    HandlerRequest request =
        new HandlerRequest(ShardId.of(1), "p", nothing, Buffer.buffer("id"), false, readsRefusals, List.of());
    Promise<WireMessage> answer = Promise.promise();
    Refusals.send(new TestInbound<>(request, busId("caller"), 0, answer), request,
        new HandlerException(429, "RATE_LIMITED", "slow down"), ErrorCode.TURN_FAILED);
    return answer.future();
  }

  /** A client of an earlier version could not read the refusal, and would report an unknown outcome. */
  @Test
  void aCallerOfAnEarlierBuildGetsAFailureThatItKnows() {
    assertThat(answer(true).result()).isEqualTo(new HandlerRefusal(429, "RATE_LIMITED", "slow down", null));
    assertThat(Failures.of(answer(false).cause()).code()).isEqualTo(ErrorCode.TURN_FAILED);
    assertThat(answer(false).cause()).hasMessage("RATE_LIMITED: slow down");
  }
}
