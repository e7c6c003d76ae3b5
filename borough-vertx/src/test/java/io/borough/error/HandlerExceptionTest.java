package io.borough.error;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.error.Failures;
import io.borough.testing.UnitTest;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

@UnitTest
class HandlerExceptionTest {
  /** What a message cannot carry is refused where it is written, not where it is sent. */
  @Test
  void whatCannotTravelIsRefused() {
    assertThatThrownBy(() -> new HandlerException(200, "OK", "")).hasMessageContaining("status");
    assertThatThrownBy(() -> new HandlerException(600, "X", "")).hasMessageContaining("status");
    assertThatThrownBy(() -> new HandlerException(400, "", "")).hasMessageContaining("reason");
    assertThatThrownBy(() -> new HandlerException(400, "a\nb", "")).hasMessageContaining("reason");
    JsonObject large = new JsonObject().put("text", "\u00e4".repeat(HandlerException.MAX_BODY_BYTES / 2));
    assertThatThrownBy(() -> new HandlerException(400, "X", "", large)).hasMessageContaining("body");
    assertThat(new HandlerException(400, "X", "m".repeat(5_000))).hasMessage("m".repeat(4_096));
  }

  @Test
  void aReplyOfThePlainBusIsTheHandlersException() {
    HandlerException sent = new HandlerException(409, "FULL", "100 items", new JsonObject().put("max", 100));
    BoroughException received = Failures.of(
        new ReplyException(ReplyFailure.RECIPIENT_FAILURE, sent.code().number(), sent.toJson().encode()));
    assertThat(received).isInstanceOfSatisfying(HandlerException.class,
        e -> assertThat(e.toJson()).isEqualTo(sent.toJson()));
  }

  /** The body of an exception is seen by several readers. */
  @Test
  void aBodyDoesNotChange() {
    JsonObject body = new JsonObject().put("max", 100);
    HandlerException failure = new HandlerException(409, "FULL", "100 items", body);
    body.put("max", 1);
    failure.body().put("max", 2);
    assertThat(failure.body()).isEqualTo(new JsonObject().put("max", 100));
  }

  /** The number of its code, 500, would be taken for the status. */
  @Test
  void itIsPrintedWithItsOwnStatusAndReason() {
    assertThat(new HandlerException(402, "NO_FUNDS", "nothing left").toString())
        .endsWith("HANDLER_REFUSED, 402 NO_FUNDS: nothing left");
  }
}
