package io.borough.verticles.cli.data;

import static io.vertx.core.buffer.Buffer.buffer;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.topology.FeatureLevel;
import io.borough.testing.UnitTest;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.offline.ScriptedLog;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command history without a cluster, on a log whose times are exact. */
@UnitTest
class HistoryCommandTest {
  private static final String MINUTE = "1970-01-01T00:00:";

  @TempDir
  private Path folder;

  private Run history(String... flags) {
    return historyOf("p", flags);
  }

  private Run historyOf(String partition, String... flags) {
    return Run.with().variable("BOROUGH_FROM", folder.resolve("target").toString())
        .run(Stream.concat(Stream.of("history", partition), Stream.of(flags)).toArray(String[]::new));
  }

  private static Command write(Mutation... mutations) {
    return new Command("p", 0, List.of(), List.of(mutations));
  }

  @Test
  void eachChangeIsOneLineAndEachWriteOneObject() throws IOException {
    StoredMessage message = new StoredMessage(StoredMessage.encode(Payload.of("hi")), null, null, 0, null, null);
    Buffer refused = message.with(new StoredMessage.Refusal(1, new HandlerRefusal(409, "NO", "", null), null))
        .toBuffer();
    try (ScriptedLog log = new ScriptedLog(folder)) {
      log.backup(1_000);
      log.write(2_000, write(new Mutation.PutExpiring(buffer("a"), buffer("two\nlines"), 1_000),
          new Mutation.SetTimer(buffer("t"), StoredTimer.of(null, 500).toBuffer(), -7_000)));
      log.write(3_000, write(new Mutation.Put(buffer("b"), buffer(new byte[] {-1}))),
          write(new OutboxChange.RemoveArrived("q", 1)), Command.of("q", new Mutation.Drop()));
      log.append(LogEntry.expire(FeatureLevel.NEWEST, 4_000, 10));
      log.write(5_000, write(new OutboxChange.Send("q", message.toBuffer(), 1_000),
          new OutboxChange.Send("r", refused, 0), new Mutation.RemoveTimer(buffer("t"), 9_000),
          new TaskChange.Cancel("k"), new Mutation.Clear(buffer("a"), null), new Mutation.Drop()));
      log.moment(6_000);
    }

    assertThat(history().out().replace(MINUTE, "")).isEqualTo("""
        02.000Z  1  put a = two\\nlines expires 03Z
        02.000Z  1  set-timer t due 09Z every 500 ms
        03.000Z  2  put b = (1 bytes)
        04.000Z  5  expire a
        05.000Z  6  send to q with hi due 06Z
        05.000Z  6  return to r with hi refused as NO
        05.000Z  6  end-timer t
        05.000Z  6  cancel-task k
        05.000Z  6  clear from a
        05.000Z  6  drop
        """);
    Run part = history("--since", MINUTE + "02Z", "--until", MINUTE + "03Z", "-o", "json");
    assertThat((part.out() + part.err()).replace(MINUTE, "").replaceAll("reading .*\n", "")).isEqualTo("""
        {"time":"03.000Z","revision":2,"events":[{"kind":"put","key":"b","valueBase64":"/w=="}]}
        writes after 02.000Z and up to 03.000Z: 1
        """);
  }

  @Test
  void theRemovalOfATimerThatIsGoneIsNotListed() throws IOException {
    Mutation end = new Mutation.RemoveTimer(buffer("t"), 3_000);
    Mutation early = new Mutation.RemoveTimer(buffer("t"), 2_500);
    try (ScriptedLog log = new ScriptedLog(folder)) {
      log.backup(1_000);
      log.write(2_000, write(new Mutation.SetTimer(buffer("t"), StoredTimer.of(null, 0).toBuffer(), 3_000)));
      log.write(2_500, write(early));
      log.write(3_000, write(end));
      log.write(4_000, write(early, end), write(new Mutation.RemoveTimer(buffer("t"), 0)),
          write(end, new Mutation.Drop()));
      log.moment(5_000);
    }

    assertThat(history().out().replace(MINUTE, "")).isEqualTo("""
        02.000Z  1  set-timer t due 03Z
        03.000Z  3  end-timer t
        04.000Z  5  cancel-timer t
        04.000Z  6  end-timer t
        04.000Z  6  drop
        """);
  }

  @Test
  void aListThatWouldBeIncompleteFailsWithItsCause() throws IOException {
    try (ScriptedLog log = new ScriptedLog(folder)) {
      log.backup(1_000);
      log.write(2_000, write(new Mutation.Drop()));
      log.moment(3_000);
      Moment lost = log.moment(4_000);
      log.moment(5_000);
      assertThat(history("--until", MINUTE + "00Z").err()).contains("before the oldest backup");
      assertThat(history("--since", MINUTE + "06Z").err()).contains("after the log's last moment");
      assertThat(history("--since", "1m", "--until", "2m").err()).contains("--until is before --since");
      Files.delete(folder.resolve("target").resolve(lost.id().manifest()));
    }

    Run run = history();
    assertThat(run.exitCode()).isEqualTo(ExitCodes.FAILED);
    assertThat(run.err()).contains("a gap after " + MINUTE + "03Z", "is missing");
    assertThat(history("--until", MINUTE + "03Z").out()).endsWith("drop\n");
  }

  private void assertPart(String key, String note, String... flags) {
    Run run = history(flags);
    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.out()).hasLineCount(1).contains("put " + key);
    assertThat(run.err().replace(MINUTE, "")).contains("warning: " + note);
  }

  @Test
  void aTimeThatTheLogCoversInPartGivesThatPartAndANote() throws IOException {
    try (ScriptedLog log = new ScriptedLog(folder)) {
      log.backup(1_000);
      log.write(2_000, write(new Mutation.Put(buffer("early"), buffer("1"))));
      log.moment(3_000);
      assertPart("early", "the log begins at 01.000Z", "--since", MINUTE + "00Z");
      assertPart("early", "the log ends at 03.000Z", "--until", "1h30m");
      assertThat(history().err()).doesNotContain("warning");
      log.gap();
      log.backup(5_000);
      log.write(6_000, write(new Mutation.Put(buffer("late"), buffer("2"))));
      log.moment(7_000);
      assertPart("late", "the log has a gap before 05.000Z", "--since", MINUTE + "04Z");
      assertPart("late", "the log has a gap before 05.000Z");
      assertThat(historyOf("*", "--since", MINUTE + "04Z")).returns(ExitCodes.FAILED, Run::exitCode)
          .returns("p\n", Run::out).extracting(Run::err).asString().contains("the list is incomplete");
      assertThat(historyOf("*", "--since", MINUTE + "02Z")).returns(ExitCodes.FAILED, Run::exitCode)
          .returns("", Run::out).extracting(Run::err).asString().contains("the log has a gap after");
    }
  }

  /** A backup of the log answers with the end of its moment, which a script may give as --since. */
  @Test
  void aGapThatBeginsAtSinceFailsWithItsCause() throws IOException {
    try (ScriptedLog log = new ScriptedLog(folder)) {
      log.backup(1_000);
      log.moment(2_000, 3_000);
      log.gap();
      log.backup(5_000);
    }
    Run run = history("--since", MINUTE + "03Z");

    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCodes.FAILED);
    assertThat(run.err()).contains("the cluster began it anew");
  }

  private static Mutation put(String key, String value) {
    return new Mutation.Put(buffer(key), buffer(value.replace('\'', '"')));
  }

  private static Command put(String partition, String key, String value) {
    return Command.of(partition, put(key, value));
  }

  @Test
  void aPartitionWhoseNameLooksLikeAPatternIsListedUnlessNamesAreAskedFor() throws IOException {
    try (ScriptedLog log = new ScriptedLog(folder)) {
      log.backup(1_000);
      log.write(2_000, put("customer/1", "k", "v"), put("odd/*", "k", "v"), put("odd/1", "k", "v"));
      log.moment(3_000);
    }
    assertThat(historyOf("customer/*").out()).isEqualTo("customer/1\n");
    assertThat(historyOf("odd/*").out()).endsWith("put k = v\n");
    assertThat(historyOf("odd/*", "--since", MINUTE + "02.5Z").err()).contains("--names", "writes after");
    assertThat(historyOf("odd/*", "--names").out()).isEqualTo("odd/*\nodd/1\n");
    assertThat(historyOf("*/1")).returns(ExitCodes.FAILED, Run::exitCode)
        .extracting(Run::err).asString().contains("one star at its end");
  }

  @Test
  void aPatternListsEachPartitionOnceWhoseWritesTookEffectAndPassTheFilters() throws IOException {
    Buffer row = buffer(":rows/").appendLong(17 ^ Long.MIN_VALUE);
    try (ScriptedLog log = new ScriptedLog(folder)) {
      log.write(500, put("o/before", "k", "bad"));
      log.backup(1_000);
      log.write(1_500, Command.of("o/expired", new Mutation.PutExpiring(buffer("k"), buffer("bad"), 100)));
      log.append(new CommandBatch(2_000, List.of(new CommandBatch.Item(null, put("o/a\nb", "k", "a bad").toBytes())))
          .toBytes(FeatureLevel.LEVEL_12 - 1));
      log.write(3_000, put("o/a\nb", "k", "good"), put("other", "k", "bad"), Command.of("o/drop", new Mutation.Drop()),
          new Command("o/refused", 0, List.of(new Command.Condition(buffer("k"), 7)), List.of(put("k", "bad"))),
          Command.of("o/note", new OutboxChange.RemoveArrived("q", 1)),
          Command.of("o/timer", new Mutation.SetTimer(buffer("t"), StoredTimer.of(null, 0).toBuffer(), 9_000)),
          Command.of("o/row", new Mutation.Put(row, buffer("bad"))),
          Command.of("o/clear", new Mutation.Clear(buffer(":rows/"), buffer(":rows0"))));
      log.append(LogEntry.expire(FeatureLevel.NEWEST, 4_000, 10));
      log.write(5_000, put("o/late", "k", "bad"));
      log.moment(6_000);
    }
    String since = "--since=" + MINUTE + "01.5Z";
    String until = "--until=" + MINUTE + "04Z";
    String odd = "\"o/a\\nb\"";

    assertThat(historyOf("o/*", since, until).out().lines())
        .containsExactly(odd, "o/clear", "o/drop", "o/expired", "o/row", "o/timer");
    assertThat(historyOf("o/*", since, until, "--contains=bad").out().lines()).containsExactly(odd, "o/row");
    assertThat(historyOf("o/*", since, "--of-key=k", "--contains=bad").out().lines()).containsExactly(odd, "o/late");
    assertThat(historyOf("o/*", "--of-key=:rows/17").out().lines()).containsExactly("o/clear", "o/drop", "o/row");
    assertThat(historyOf("o/*", since, until, "--of-key=k*", "-o", "json").out().replace(MINUTE, "")).isEqualTo("""
        {"partition":"o/a\\nb","first":"02.000Z","last":"03.000Z","writes":2}
        {"partition":"o/drop","first":"03.000Z","last":"03.000Z","writes":1}
        {"partition":"o/expired","first":"04.000Z","last":"04.000Z","writes":1}
        """);
    assertThat(historyOf("o/a\nb", "--contains=good").out()).hasLineCount(1).endsWith("put k = good\n");
  }

  @Test
  void aTextIsFoundAlthoughJsonOrThePrintingEscapesIt() throws IOException {
    String text = "12\" pizza from C:\\new\tcafé 🍕";
    JsonObject json = JsonObject.of("item", text);
    try (ScriptedLog log = new ScriptedLog(folder)) {
      log.backup(1_000);
      log.write(2_000, put("o/plain", "k", text), put("o/json", "k", json.toBuffer().toString()),
          put("o/nested", "k", JsonObject.of("body", json.encode()).encode()),
          put("o/ascii", "k", json.encode().replace("é", "\\u00E9")), put("o/shared", "k", "\1\"O" + json.encode()),
          put("o/other", "k", "{\"12\":\" pizza\",\"url\":\"a\\/b\",\"broken\":\"\\u00\\"));
      log.moment(3_000);
    }

    for (String part : List.of("12\" pizza", text, "\\tcafé")) {
      assertThat(historyOf("o/*", "--contains", part).out().lines()).as(part)
          .containsExactly("o/ascii", "o/json", "o/nested", "o/plain", "o/shared");
    }
    assertThat(historyOf("o/*", "--contains", "\"url\":\"a/b\"").out().lines()).containsExactly("o/other");
    assertThat(historyOf("o/*", "--contains", "C:\new").out()).isEmpty();
    assertThat(historyOf("o/json", "--contains", "12\\\" pizza").out()).hasLineCount(1);
  }

  @Test
  void aKeyIsFoundAsItIsPrinted() throws IOException {
    try (ScriptedLog log = new ScriptedLog(folder)) {
      log.backup(1_000);
      log.write(2_000, put("o/binary", "\1Té", "v"), put("o/tab", "a\tb", "v"), put("o/slash", "a\\tb", "v"),
          put("o/row", ":t/a\nb\0\0c\0\0", "v"), Command.of("o/clear", new Mutation.Clear(buffer("\1"), buffer("\2"))));
      log.moment(3_000);
    }

    assertThat(historyOf("o/*", "--of-key", "\\x01T\\xc3*").out().lines()).containsExactly("o/binary", "o/clear");
    assertThat(historyOf("o/*", "--of-key", "a\\tb").out().lines()).containsExactly("o/slash", "o/tab");
    assertThat(historyOf("o/*", "--of-key", ":t/(a\\nb, c)").out().lines()).containsExactly("o/row");
  }

  @Test
  void aWriteOfDeclaredStateShowsWhatChanged() throws IOException {
    String note = "x".repeat(300);
    String open = "{'note':'" + note + "','items':[{'n':1}],'status':'OPEN'}";
    String paid = "{'note':'" + note + "','items':[{'n':2},7]}";
    try (ScriptedLog log = new ScriptedLog(folder)) {
      log.write(500, write(put(":n", "1"), put(":t/a", "tea")));
      log.backup(1_000);
      log.write(2_000, write(put(":o", open), put(":n", "2")),
          new Command("p", 0, List.of(new Command.Condition(buffer("k"), 7)), List.of(put(":n", "9"))),
          write(put(":o", paid), put(":n", "2"), put(":t/a", "mug")));
      log.write(3_000, write(new Mutation.Delete(buffer(":n")), new Mutation.Clear(buffer(":t/"), buffer(":t0")),
          put(":t/a", "cup")));
      log.moment(4_000);
    }

    // Scripts read these lines, which the release with level 11 prints.
    assertThat(history().out().replace(MINUTE, "").replaceAll("x+", "x")).isEqualTo("""
        02.000Z  2  put :o = {"note":"x... (%d bytes)
        02.000Z  2  put :n = 2
        02.000Z  3  put :o = {"note":"x... (%d bytes)
        02.000Z  3  put :n = 2
        02.000Z  3  put :t/a = mug
        03.000Z  4  delete :n
        03.000Z  4  clear from :t/ to :t0
        03.000Z  4  put :t/a = cup
        """.formatted(open.length(), paid.length()));
    String fields = history("--fields").out();
    assertThat(Run.with().terminal().run("history", "p", "--from=" + folder.resolve("target")).out()).isEqualTo(fields);
    assertThat(fields.replace(MINUTE, "").replaceAll("x+", "x")).isEqualTo("""
        02.000Z  2  put :o .note = "x... (302 bytes)
        02.000Z  2  put :o .items = [{"n":1}]
        02.000Z  2  put :o .status = "OPEN"
        02.000Z  2  put :n = 2 (was 1)
        02.000Z  3  put :o .items[0].n = 2 (was 1)
        02.000Z  3  put :o .items[1] = 7
        02.000Z  3  put :o .status removed (was "OPEN")
        02.000Z  3  put :n = 2 (unchanged)
        02.000Z  3  put :t/a = mug (was tea)
        03.000Z  4  delete :n (was 2)
        03.000Z  4  clear from :t/ to :t0
        03.000Z  4  put :t/a = cup
        """);
    assertThat(history("--whole").out().replace('"', '\'')).contains("put :o = " + paid + " (was " + open + ")\n");
    assertThat(history("-o", "json").out().replace('"', '\'')).contains("{'kind':'delete','key':':n','before':'2'}",
        "'value':'2','before':'1','fields':{'count':1,'first':[{'path':'','before':'1','after':'2'}]}}");
  }

  @Test
  void aLogThatNoBackupLeadsToIsNamedByAllThatLeaveItOut() throws IOException {
    try (ScriptedLog log = new ScriptedLog(folder)) {
      log.backup(1_000);
      log.moment(2_000);
      log.gap();
      log.moment(3_000);
    }
    String from = "--from=" + folder.resolve("target");
    assertThat(Run.of("export", "p", from).err()).contains("left out", "whose backup is not complete");
    assertThat(Run.of("restore", from, "--data=" + folder.resolve("data")).err())
        .contains("left out", "whose backup is not complete");
    assertThat(Run.of("backup", "verify", from).err()).contains("warning: no complete backup leads to");
  }
}
