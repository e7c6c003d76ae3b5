package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Payload;
import io.borough.Timer;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.client.timer.StoredTimer.CronText;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.message.StorageMessages.ExportOpen;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimersRequest;
import io.borough.impl.message.timer.TimerMessages.TimersRequest;
import io.borough.testing.UnitTest;
import io.borough.verticles.storage.inventory.ExportCursor;
import io.borough.verticles.storage.timer.TimerQueries;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a store keeps of a timer by cron, and what becomes of one that is set again. */
@UnitTest
class CronStoreTest extends OpenStore {
  private static final Buffer ID = bytes("t");
  private static final CronText HOURLY = new CronText("0 * * * *", "UTC");
  private static final long HOUR_MS = 3_600_000;

  private static StoredTimer timer(CronText cron, String body) {
    return StoredTimer.of(Payload.of(body), 0).by(cron);
  }

  private static Mutation set(CronText cron, String body, long atMs) {
    return new Mutation.SetTimer(ID, timer(cron, body).toBuffer(), atMs, true);
  }

  /** Applies each mutation as a command, and returns the partition's timer, which must have its pointer. */
  private Timer after(boolean inOneEntry, Mutation... mutations) {
    List<Command> commands = Stream.of(mutations).map(each -> Command.of("p", each)).toList();
    if (inOneEntry) {
      apply(1_000, commands.toArray(Command[]::new));
    } else {
      commands.forEach(command -> apply(1_000, command));
    }
    ScanEntry found = TimerQueries.list(store, new TimersRequest(SHARD, "p", Buffer.buffer(), 9)).entries().get(0);
    assertThat(TimerQueries.due(store, new DueTimersRequest(SHARD, DueTimer.firstAt(0), 999 * HOUR_MS, 99, false))
        .timers()).contains(new DueTimer("p", ID, found.expiresMs()));
    return StoredTimer.of(found.value()).toListed(ID, found.expiresMs());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSameScheduleKeepsItsTimeAndItsFailuresAndTakesThePayload(boolean inOneEntry) {
    Timer overdue = after(inOneEntry, set(HOURLY, "a", HOUR_MS), set(HOURLY, "b", 5 * HOUR_MS));
    assertThat(overdue.next().toEpochMilli()).isEqualTo(HOUR_MS);
    assertThat(overdue.payload().<String>body()).isEqualTo("b");

    Timer failed = after(inOneEntry, timer(HOURLY, "b").failed(ID, HOUR_MS, "down", new Random(1)),
        set(HOURLY, "c", 5 * HOUR_MS));
    assertThat(failed).extracting(Timer::due, Timer::failures, Timer::lastFailure, Timer::cron)
        .containsExactly(Instant.ofEpochMilli(HOUR_MS), 1, "down", HOURLY.parse());

    Timer ran = after(inOneEntry, timer(HOURLY, "c").succeeded(ID, HOUR_MS, HOUR_MS, false, null),
        set(HOURLY, "late", HOUR_MS));
    assertThat(ran.next().toEpochMilli()).as("a time that has run is not set again").isEqualTo(2 * HOUR_MS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScheduleBeginsAnewAfterAnythingElse(boolean inOneEntry) {
    List<Mutation> others = List.of(new Mutation.RemoveTimer(ID, 0), new Mutation.RemoveTimer(ID, HOUR_MS),
        new Mutation.Drop(), set(new CronText("0 * * * *", "Asia/Tokyo"), "a", HOUR_MS),
        new Mutation.SetTimer(ID, timer(null, "once").toBuffer(), HOUR_MS),
        new Mutation.SetTimer(ID, bytes("no timer"), HOUR_MS));
    for (Mutation other : others) {
      assertThat(after(inOneEntry, new Mutation.Drop(), set(HOURLY, "a", HOUR_MS)).next().toEpochMilli())
          .isEqualTo(HOUR_MS);
      assertThat(after(inOneEntry, other, set(HOURLY, "b", 5 * HOUR_MS)).next().toEpochMilli()).as("after %s", other)
          .isEqualTo(5 * HOUR_MS);
    }
  }

  @Test
  void aZoneThatThisJvmLacksFailsTheRunAndLosesNothing() {
    CronText unknown = new CronText("0 * * * *", "Mars/Olympus");
    StoredTimer timer = timer(unknown, "a");

    assertThat(after(false, set(unknown, "a", HOUR_MS)).cron()).as("in a list").isNull();
    assertThatThrownBy(() -> timer.toTimer(ID, HOUR_MS)).hasMessageContaining("Mars/Olympus");
    Mutation.SetTimer failed = (Mutation.SetTimer) timer.failed(ID, HOUR_MS, "unknown", new Random(1));
    assertThat(StoredTimer.of(failed.timer()).cron()).isEqualTo(unknown);
  }

  /** Level 11 took the day of the week for a restriction, and so ran this on each day of February. */
  @Test
  void aStoredExpressionThatCallersCannotSetKeepsItsTimes() {
    CronText released = new CronText("0 0 30 2 */1", "UTC");

    assertThat(after(false, set(released, "a", HOUR_MS)).cron()).isNotNull();
    assertThat(after(false, timer(released, "a").succeeded(ID, HOUR_MS, HOUR_MS, false, null)).next())
        .isEqualTo("1970-02-01T00:00:00Z");
  }

  @Test
  void aClientThatWouldExportItAsASingleRunIsRefused() {
    after(false, set(HOURLY, "a", HOUR_MS));
    ExportCursor export = store.export(new ExportOpen(SHARD, "p", 9, false, false), 1 << 20, null);
    assertThatThrownBy(() -> export.page(0, null)).hasMessageContaining("this client's version cannot export");
    export.close();
  }

  @Test
  void itIsTheseBytesAndNeedsLevel11() {
    byte[] command = Command.of("p", new Mutation.SetTimer(ID, timer(HOURLY, null).toBuffer(), 5, true)).toBytes();

    assertThat(HexFormat.of().formatHex(command)).isEqualTo("0100" + "0000000170" + "00000000" + "00000001"
        + "1c" + "0000000174" + "00000041" // the kind, the id, the timer's length
        + "01" + "0000000000000000" + "0000000000000000" + "00000000" + "ffffffff" // due, every, failures
        + "00000000" + "00000000" + "00000000" + "00000000" + "00000000" // the payload
        + "0000000930202a202a202a202a" + "00000003555443" + "0000000000000005");
    assertThat(EncodedCommand.checked(command).level()).isEqualTo(11);
  }
}
