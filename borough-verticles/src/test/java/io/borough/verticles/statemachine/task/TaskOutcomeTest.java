package io.borough.verticles.statemachine.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.Principal;
import io.borough.impl.client.task.TaskCallbacks;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.spi.TypedTasks.Callback;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

@UnitTest
class TaskOutcomeTest {
  private static final Callback PAID = new Callback("p", true, Buffer.buffer("[7]"));
  private static final Callback FAILED = new Callback("f", false, Buffer.buffer());
  private static final TaskCallbacks BOTH = new TaskCallbacks(PAID, FAILED);
  private static final Buffer BARE = TaskRules.encodeInput(Payload.of("in"), null);

  @Test
  void anOutcomeKeepsOnlyItsOwnCallback() {
    Buffer input = TaskRules.withCallbacks(BARE, null, BOTH);
    assertThat(TaskOutcome.of(TaskOutcome.ofResult(1, null).inheriting(input).toBuffer()).callbacks())
        .isEqualTo(new TaskCallbacks(PAID, null));
    assertThat(TaskOutcome.of(TaskOutcome.ofFailure(1, "NO", "no").inheriting(input).toBuffer()).callbacks())
        .isEqualTo(new TaskCallbacks(null, FAILED));
  }

  @Test
  void anOutcomeEndsWithTheNameOfItsPrincipal() {
    Buffer input = TaskRules.encodeInput(null, Principal.of("ada", JsonObject.of("a", 1)));
    Buffer outcome = TaskOutcome.ofResult(1, null).toBuffer().copy()
        .appendBytes(HexFormat.of().parseHex("00000000" + "00000003616461"));
    assertThat(TaskOutcome.ofResult(1, null).inheriting(input).toBuffer()).isEqualTo(outcome);
    assertThat(TaskOutcome.of(outcome).principal()).isEqualTo(Principal.of("ada"));
  }
}
