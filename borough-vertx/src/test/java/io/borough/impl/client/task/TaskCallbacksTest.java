package io.borough.impl.client.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.Principal;
import io.borough.impl.spi.TypedTasks.Callback;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

@UnitTest
class TaskCallbacksTest {
  private static final Callback PAID = new Callback("p", true, Buffer.buffer("[7]"));
  private static final Callback FAILED = new Callback("f", false, Buffer.buffer());
  private static final TaskCallbacks BOTH = new TaskCallbacks(PAID, FAILED);
  private static final Buffer BARE = TaskRules.encodeInput(Payload.of("in"), null);

  private static String endOf(Principal principal, TaskCallbacks callbacks) {
    Buffer input = TaskRules.withCallbacks(BARE, principal, callbacks);
    assertThat(TaskRules.callbacksOf(input)).isEqualTo(callbacks);
    assertThat(TaskRules.principalOf(input)).isEqualTo(principal);
    return HexFormat.of().formatHex(input.getBytes(BARE.length(), input.length()));
  }

  @Test
  void anInputEndsWithTheseBytes() {
    assertThat(endOf(null, TaskCallbacks.NONE)).isEqualTo("ffffffff" + "ffffffff" + "ffffffff");
    assertThat(endOf(Principal.of("a"), BOTH))
        .isEqualTo("0000000161" + "0000000170" + "01" + "000000035b375d" + "0000000166" + "00" + "00000000");
    assertThat(TaskRules.callbacksOf(BARE)).isNull();
  }
}
