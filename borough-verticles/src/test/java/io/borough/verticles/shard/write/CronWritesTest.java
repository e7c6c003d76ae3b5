package io.borough.verticles.shard.write;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.client.timer.StoredTimer.CronText;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.EncodedCommand;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

/** Which timers by cron a leader takes from a caller. */
@UnitTest
class CronWritesTest {
  private static final CronText HOURLY = new CronText("0 * * * *", "UTC");

  private static void check(CronText cron, long everyMs, boolean byCron) {
    Mutation set = new Mutation.SetTimer(Buffer.buffer("t"), StoredTimer.of(null, everyMs).by(cron).toBuffer(), 1,
        byCron);
    DirectWriteCheck.check(EncodedCommand.checked(Command.of("p", set).toBytes()), 1 << 20);
  }

  @Test
  void aScheduleThatTheLeaderCouldNotRunIsRefused() {
    check(HOURLY, 0, true);
    assertThatThrownBy(() -> check(new CronText("0 * * * *", "Mars/Olympus"), 0, true))
        .hasMessageContaining("Mars/Olympus");
    assertThatThrownBy(() -> check(HOURLY, 1_000, true)).hasMessageContaining("malformed");
    assertThatThrownBy(() -> check(null, 0, true)).hasMessageContaining("malformed");
  }

  /** That mutation is allowed from level 3 on. */
  @Test
  void aScheduleInThePlainMutationOfTimersIsRefused() {
    assertThatThrownBy(() -> check(HOURLY, 0, false)).hasMessageContaining("malformed");
  }
}
