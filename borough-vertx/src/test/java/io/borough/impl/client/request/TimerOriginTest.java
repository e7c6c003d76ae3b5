package io.borough.impl.client.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.client.timer.StoredTimer.CronText;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command.Mutation.SetTimer;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The cause that a timer stores, and the causes of its runs. */
@UnitTest
class TimerOriginTest {
  private static final Buffer ID = Buffer.buffer("t");
  private static final Cause CAUSE = new Cause(1, 2);
  private static final StoredTimer PERIODIC = StoredTimer.of(null, 1_000).causedBy(() -> CAUSE, "a");

  @Test
  void anOriginIsTheseBytesBehindThoseThatEarlierClientsRead() {
    Buffer bytes = StoredTimer.of(null, 1_000).toBuffer().appendBytes(HexFormat.of().parseHex(
        "00000000 00000000 ffffffff 0000000000000001 0000000000000002 d24ec4f1a98c6e5b".replace(" ", "")));
    assertThat(PERIODIC.toBuffer()).isEqualTo(bytes);
    assertThat(StoredTimer.of(bytes)).isEqualTo(PERIODIC);
    assertThat(StoredTimer.isNew(bytes)).isTrue();
  }

  @Test
  void aRunKeepsItsCauseWhenItFailsAndTheNextRunHasAnother() {
    SetTimer failed = (SetTimer) PERIODIC.failed(ID, 5_000, "why", new Random(1));
    assertThat(StoredTimer.of(failed.timer()).causeOfRun(5_900)).isEqualTo(PERIODIC.causeOfRun(5_000))
        .isNotEqualTo(PERIODIC.causeOfRun(6_000));
  }

  /** Each node of a restored cluster sets its schedules again when it starts. */
  @Test
  void settingAnEqualCronKeepsTheOrigin() {
    StoredTimer hourly = StoredTimer.of(null, 0).by(new CronText("0 * * * *", "UTC"));
    Buffer again = hourly.causedBy(() -> new Cause(3, 4), "b").toBuffer();
    Buffer stored = hourly.causedBy(() -> CAUSE, "a").toBuffer();
    assertThat(StoredTimer.continued(stored, again)).isEqualTo(stored);
    assertThat(StoredTimer.continued(hourly.toBuffer(), again)).isEqualTo(hourly.toBuffer());
  }

  @Test
  void onlyTheFirstRunInARestoredClusterLeavesTheLastMissedTime() {
    assertThat(((SetTimer) PERIODIC.succeeded(ID, 5_000, 9_200, false, "a")).atMs()).isEqualTo(10_000);
    assertThat(((SetTimer) PERIODIC.succeeded(ID, 5_000, 5_999, false, "b")).atMs()).isEqualTo(6_000);
    SetTimer missed = (SetTimer) PERIODIC.succeeded(ID, 5_000, 9_200, false, "b");
    StoredTimer next = StoredTimer.of(missed.timer());
    assertThat(missed.atMs()).isEqualTo(9_600);
    assertThat(next.causeOfRun(missed.atMs())).isEqualTo(PERIODIC.causeOfRun(9_000));
    assertThat(((SetTimer) next.succeeded(ID, 9_600, 12_500, false, "b")).atMs()).isEqualTo(13_000);
  }
}
