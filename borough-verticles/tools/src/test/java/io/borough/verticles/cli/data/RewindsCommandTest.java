package io.borough.verticles.cli.data;

import static io.borough.testing.Futures.await;
import static io.vertx.core.buffer.Buffer.buffer;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.impl.stream.Digests;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.offline.history.PlanFolder;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Rewinds many partitions of a node whose batches are small, and which makes a moment only when it is asked to. */
@NodeTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RewindsCommandTest {
  private static final Buffer KEY = buffer("k");

  @TempDir
  private static Path shared;

  private static LocalCluster cluster;
  private static Borough node;

  @TempDir
  private Path folder;

  @TempDir
  private Path scratch;

  private String stdin = "";

  @BeforeAll
  static void start() {
    cluster = new LocalCluster(shared).withShards(1);
    BoroughOptions options = cluster.options(0).setHttpPort(0).setMaxValueBytes(64 << 10).setMaxBatchBytes(128 << 10);
    options.getBackup().setTo(shared.resolve("backups").toString()).setLogEveryMs(3_600_000);
    node = cluster.add(options);
    node.task("hangs", new TaskOptions(), task -> Promise.<Payload>promise().future());
    node.turns("*", turn -> {
      if ("send".equals(turn.payload().body())) {
        turn.send("sink", Payload.of("hi"));
      } else if ("task".equals(turn.payload().body())) {
        turn.startTask("t", "hangs", null);
      }
      return Future.succeededFuture();
    });
    await(node.admin().backup());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void leavesNoScratchFiles() {
    assertThat(scratch).isEmptyDirectory();
  }

  private Path plan() {
    return folder.resolve("plan");
  }

  /** Runs a subcommand on the plan, and returns its stdout and stderr. */
  private String rewinds(int exitCode, String subcommand, String... arguments) {
    Run run = Run.patient().variable("BOROUGH_FROM", shared.resolve("backups").toString())
        .variable("BOROUGH_URL", "http://127.0.0.1:" + await(node.ring()).nodes().get(0).httpPort())
        .variable("BOROUGH_SCRATCH", scratch.toString()).stdin(stdin.getBytes(UTF_8)).run(Stream
            .concat(Stream.of("rewinds", subcommand, plan().toString()), Stream.of(arguments)).toArray(String[]::new));
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
    return run.out() + run.err();
  }

  private static String now() {
    return await(node.admin().backupLog()).toString();
  }

  private static void put(String value, String... partitions) {
    Stream.of(partitions).forEach(partition -> await(node.partition(partition).put(KEY, buffer(value))));
  }

  private static List<String> values(String... partitions) {
    return Stream.of(partitions).map(name -> Objects.toString(await(node.partition(name).get(KEY)), "")).toList();
  }

  private static long revision(String partition) {
    return await(node.partition(partition).getEntry(KEY)).revision();
  }

  /** Writes "good" and then "bad", and returns a time between the two. */
  private static String spoil(String... partitions) {
    put("good", partitions);
    String time = now();
    put("bad", partitions);
    return time;
  }

  /** Leaves the progress as a command does that is killed before it notes the end of its writes. */
  private void forget(char step, char inDoubt) throws IOException {
    String text = Files.readString(plan().resolve("progress"));
    int steps = text.indexOf('\n') + 2;
    Files.writeString(plan().resolve("progress"),
        text.substring(0, steps) + text.substring(steps).replace(step, inDoubt));
  }

  private static void split() {
    Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> await(node.admin().split(1)) > 0);
  }

  @Test
  void aPlanSeparatesItsPartitionsAndForcesOnlyAListThatItIsGivenForThat() throws IOException {
    put("good", "a/calm");
    String time = spoil("a/safe", "a/two\nlines", "a/sent", "a/task", "a/same", "a/erased", "another");
    await(node.request("a/sent", Payload.of("send")));
    await(node.request("a/task", Payload.of("task")));
    put("good", "a/same");
    await(node.admin().startErasure("a/erased"));

    assertThat(rewinds(0, "plan", "a/*", "--at", time)).contains("""
        safe: 2
          a/safe
          "a/two\\nlines"
        compensate: 2
          a/sent  send
          a/task  start-task, open-tasks
        unchanged: 1
          a/same  same-state
        erased: 1
          a/erased
        """);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(plan()))).isEqualTo("rwx------");
    assertThat(rewinds(0, "list", "-o", "json"))
        .contains("{\"partition\":\"a/sent\",\"verdict\":\"compensate\",\"reasons\":[\"send\"]}\n").hasLineCount(6);
    assertThat(rewinds(0, "apply")).contains("rewound: 2 of 2");
    assertThat(values("a/safe", "a/two\nlines", "a/sent", "a/task", "a/erased", "another"))
        .containsExactly("good", "good", "bad", "bad", "", "bad");

    stdin = rewinds(0, "list", "compensate") + "a/calm\na/misspelt\na/calm\n";
    folder = Files.createDirectory(folder.resolve("second"));
    assertThat(rewinds(ExitCodes.FAILED, "plan", "--list", "-", "--at", time, "--force"))
        .contains("empty all along", "a/misspelt").doesNotContain("a/calm");
    assertThat(plan()).doesNotExist();
    stdin = stdin.replace("a/misspelt\n", "");
    assertThat(rewinds(0, "plan", "--list", "-", "--at", time, "--force"))
        .contains("forced: 2", "a/sent  send", "a/calm  not-written");
    rewinds(0, "apply");
    assertThat(values("a/sent", "a/task")).containsOnly("good");
  }

  @Test
  @Order(Integer.MAX_VALUE) // a new shard may date its writes up to a second early, for which only this test waits
  void aPlanHoldsAcrossSplitsBeforeItsTimeAndAtEachLaterStep() {
    String[] names = IntStream.range(0, 24).mapToObj(number -> "b/" + number).toArray(String[]::new);
    split();
    put("good", names);
    await(node.request("b/0", Payload.of("task")));
    String time = now();
    Awaitility.await().until(() -> Instant.now().minusSeconds(1).isAfter(Instant.parse(time)));
    put("bad", names);
    await(node.request("b/1", Payload.of("task")));
    split();
    assertThat(rewinds(0, "plan", "b/*", "--at", time, "--force")).contains("safe: 22", "and 2 more", "forced: 2");
    split();
    assertThat(rewinds(0, "apply", "--rate", "1000")).contains("rewound: 24 of 24");
    assertThat(values(names)).containsOnly("good");
    assertThat(taskCounts("b/0", "b/1")).containsExactly(1, 0);
    split();
    await(node.admin().backup());
    assertThat(rewinds(0, "undo", "--rate", "1000")).contains("undone: 24 of 24");
    assertThat(values(names)).containsOnly("bad");
    assertThat(rewinds(ExitCodes.FAILED, "apply")).contains("the undo of this plan has begun");
  }

  @Test
  void partitionsThatWereWrittenOrErasedSinceAreLeftAloneAndNamed() {
    String time = spoil("c/put", "c/sent", "c/back", "c/emptied", "c/later", "c/erased", "c/calm");
    await(node.partition("c/emptied").drop());
    put("bad", "c/new");
    rewinds(0, "plan", "c/*", "--at", time);
    put("other", "c/put", "c/back");
    put("bad", "c/back");
    await(node.request("c/sent", Payload.of("send")));
    await(node.admin().startErasure("c/emptied"));

    assertThat(rewinds(ExitCodes.LEFT_ALONE, "apply")).contains("c/put was left alone: it was written after the plan",
        "c/sent was left", "c/back was left", "c/emptied was left alone: it was erased", "rewound: 4 of 8");
    assertThat(values("c/put", "c/sent", "c/back", "c/emptied", "c/new", "c/later"))
        .containsExactly("other", "bad", "bad", "", "", "good");

    put("good", "c/later");
    await(node.admin().startErasure("c/erased"));
    await(node.admin().startErasure("c/new"));
    assertThat(rewinds(ExitCodes.LEFT_ALONE, "undo", "-o", "json")).contains("\"c/later\",\"reason\":\"written\"",
        "\"c/erased\",\"reason\":\"erased\"", "\"c/new\",\"reason\":\"erased\"", "{\"undone\":1,\"named\":3}");
    assertThat(values("c/later", "c/erased", "c/new", "c/calm")).containsExactly("good", "", "", "bad");
  }

  @Test
  void withoutTheLogAChangedOrEmptyPartitionIsLeftAlone() {
    String time = spoil("d/put", "d/emptied", "d/calm");
    await(node.partition("d/emptied").drop());
    rewinds(0, "plan", "d/*", "--at", time);
    put("other", "d/put");

    assertThat(rewinds(ExitCodes.FAILED, "apply", "--from", folder.toString())).contains("nothing was changed");
    assertThat(rewinds(ExitCodes.LEFT_ALONE, "apply", "--from", folder.toString(), "--no-log"))
        .contains("d/put was left alone", "d/emptied was left alone: it is empty");
    assertThat(values("d/put", "d/emptied", "d/calm")).containsExactly("other", "", "good");
  }

  @Test
  void withoutTheLogAWriteThatLeavesTheExportAsItWasIsKeptAndNamed() {
    rewinds(0, "plan", "l/*", "--at", spoil("l/same", "l/back", "l/later", "l/calm"));
    put("other", "l/back");
    put("bad", "l/same", "l/back");

    assertThat(rewinds(ExitCodes.LEFT_ALONE, "apply", "--no-log"))
        .contains("l/same was left alone: it was written", "l/back was left alone", "rewound: 2 of 4");
    put("good", "l/later");
    assertThat(rewinds(ExitCodes.LEFT_ALONE, "undo", "--no-log")).contains("l/later was left alone: it was written");

    assertThat(values("l/same", "l/back", "l/later", "l/calm")).containsExactly("bad", "bad", "good", "bad");
  }

  @Test
  void withoutTheLogAKilledRewindIsNotRepeatedOverALaterWrite() throws IOException {
    rewinds(0, "plan", "m/*", "--at", spoil("m/again", "m/calm"));
    rewinds(0, "apply");
    forget('R', 'r');
    Files.deleteIfExists(plan().resolve("0.rewound"));
    Files.deleteIfExists(plan().resolve("1.rewound"));
    put("bad", "m/again");

    assertThat(rewinds(ExitCodes.LEFT_ALONE, "apply", "--no-log")).contains("m/again was left alone");
    assertThat(values("m/again", "m/calm")).containsExactly("bad", "good");
    assertThat(rewinds(0, "undo", "--no-log")).contains("m/calm may have lost a write");
  }

  @Test
  void withoutTheLogAPartitionWhoseDeletedKeysReturnIsNamed() {
    await(node.partition("n/deleted").put(buffer("gone"), KEY));
    String time = spoil("n/deleted", "n/calm");
    await(node.partition("n/deleted").delete(buffer("gone")));
    rewinds(0, "plan", "n/*", "--at", time);

    assertThat(rewinds(0, "apply", "--no-log")).contains("n/deleted may have lost a write").doesNotContain("n/calm");
  }

  private static List<Integer> taskCounts(String... partitions) {
    return Stream.of(partitions).map(name -> await(node.partition(name).tasks(null, 9)).size()).toList();
  }

  @Test
  void aForcedPlanCancelsTheTasksThatBeganSinceItsTime() throws IOException {
    await(node.request("o/old", Payload.of("task")));
    String time = spoil("o/old", "o/new", "o/later");
    Stream.of("o/new", "o/only", "o/later").forEach(name -> await(node.request(name, Payload.of("task"))));
    rewinds(0, "plan", "o/*", "--at", time, "--force");
    await(node.request("o/later", Payload.of("task")));
    forget('.', 'r');

    assertThat(rewinds(ExitCodes.LEFT_ALONE, "apply")).contains("o/later was left alone");
    assertThat(taskCounts("o/old", "o/new", "o/only", "o/later")).containsExactly(1, 0, 0, 1);
    assertThat(rewinds(ExitCodes.LEFT_ALONE, "apply", "--no-log")).contains("o/later was left alone");

    assertThat(rewinds(0, "undo")).contains("o/new may wait for tasks").doesNotContain("o/old");
    assertThat(values("o/old", "o/new")).containsOnly("bad");
    assertThat(taskCounts("o/old", "o/new", "o/only", "o/later")).containsExactly(1, 0, 0, 1);
  }

  @Test
  void aPlanKeepsTasksIfItIsAskedTo() {
    String time = spoil("p");
    await(node.request("p", Payload.of("task")));
    rewinds(0, "plan", "p", "--at", time, "--force", "--keep-tasks");

    assertThat(rewinds(0, "apply") + rewinds(0, "undo")).contains("rewound: 1", "undone: 1");
    assertThat(taskCounts("p")).containsExactly(1);
  }

  @Test
  void aKillBetweenAWriteAndItsRecordWritesNothingTwice() throws IOException {
    rewinds(0, "plan", "e/*", "--at", spoil("e/calm", "e/again"));
    forget('.', 'r');
    rewinds(0, "apply");
    long rewound = revision("e/calm");
    forget('R', 'r');
    put("bad", "e/again");

    assertThat(rewinds(0, "apply")).contains("rewound: 2 of 2");
    assertThat(values("e/calm", "e/again")).containsExactly("good", "bad");
    assertThat(revision("e/calm")).isEqualTo(rewound);

    rewinds(ExitCodes.LEFT_ALONE, "undo");
    forget('U', 'u');
    put("good", "e/calm");
    assertThat(rewinds(ExitCodes.LEFT_ALONE, "undo")).contains("undone: 1 of 2", "e/again was left alone");
    assertThat(values("e/calm")).containsExactly("good");
  }

  @Test
  void whatAKilledRewindHasWrittenAfterAnErasureIsTakenBackOrNamedUntilItIsErasedAgain() throws IOException {
    List<String> names = List.of("i/calm", "i/written");
    String time = spoil(names.toArray(String[]::new));
    names.forEach(name -> await(node.partition(name).drop()));
    rewinds(0, "plan", "i/*", "--at", time);
    forget('.', 'r');
    for (String name : names) {
      await(node.admin().startErasure(name));
      Buffer past = buffer(Files.readAllBytes(plan().resolve(names.indexOf(name) + ".past")));
      await(node.partition(name).importOverErasure(new ListStream<>(List.of(past), null)));
    }
    put("later", "i/written");

    for (int run = 0; run < 2; run++) {
      assertThat(rewinds(ExitCodes.LEFT_ALONE, "undo")).contains("i/calm was erased just before its write",
          "i/written was erased, and its write may have brought data back");
      assertThat(values("i/calm", "i/written")).containsExactly("", "later");
    }
    await(node.admin().startErasure("i/calm"));
    assertThat(rewinds(ExitCodes.LEFT_ALONE, "undo")).contains("i/calm was left alone: it was erased");
  }

  private void planLargeRewind(String name) {
    IntStream.range(0, 8).forEach(i -> await(node.partition(name).put(buffer("a" + i), buffer("x".repeat(50_000)))));
    String time = spoil(name);
    await(node.partition(name).drop());
    rewinds(0, "plan", name, "--at", time);
  }

  private void killMidway(String name) throws IOException {
    String past = Files.readString(plan().resolve("0.past"));
    forget('.', 'r');
    assertThatThrownBy(() -> await(node.partition(name).importOverErasure(
        new ListStream<>(List.of(buffer(past.substring(0, 250_000))), null)))).hasMessageContaining("has stopped");
  }

  @Test
  void withoutTheLogAPartOfARewindIsLeftAlone() throws IOException {
    planLargeRewind("j");
    killMidway("j");
    for (String subcommand : List.of("apply", "undo")) {
      assertThat(rewinds(ExitCodes.LEFT_ALONE, subcommand, "--no-log")).contains("j has a part of the interrupted");
      assertThat(await(node.partition("j").timers(null, 1))).as("the flag of its import").hasSize(1);
    }
  }

  @Test
  void withoutTheLogAPartOfARewindAfterAnErasureIsLeftAlone() throws IOException {
    planLargeRewind("k");
    await(node.admin().startErasure("k"));
    killMidway("k");
    assertThat(rewinds(ExitCodes.LEFT_ALONE, "apply", "--no-log")).contains("k was erased, and its write may have");
    assertThat(await(node.partition("k").timers(null, 1))).as("the flag of its import").hasSize(1);
  }

  @Test
  void aRewindOfSeveralWritesThatWasKilledMidwayIsCompleted() throws IOException {
    planLargeRewind("f");
    killMidway("f");

    rewinds(0, "apply");
    assertThat(values("f")).containsExactly("good");
    assertThat(await(node.partition("f").timers(null, 1))).isEmpty();
    rewinds(0, "undo");
    assertThat(values("f")).containsExactly("");
  }

  @Test
  void aTimerThatHasBecomeOverdueSinceThePlanIsNotForced() throws IOException {
    Instant due = Instant.parse("2099-01-01T00:00:00Z");
    await(node.partition("g").setTimer("t", due, null));
    String time = spoil("g");
    await(node.partition("g").cancelTimer("t"));
    rewinds(0, "plan", "g", "--at", time);
    String sha256 = sha256("0.past");
    edit("0.past", "2099", "2001");
    forge(sha256, sha256("0.past"));

    assertThat(rewinds(ExitCodes.LEFT_ALONE, "apply")).contains("g was left alone: its plan lacks overdue-timer");
    folder = Files.createDirectory(folder.resolve("second"));
    rewinds(0, "plan", "g", "--at", time, "--no-timers");
    rewinds(0, "apply");
    assertThat(values("g")).containsExactly("good");
    assertThat(await(node.partition("g").timers(null, 1))).isEmpty();
  }

  private String sha256(String file) throws IOException {
    return HexFormat.of().formatHex(Digests.sha256().digest(Files.readAllBytes(plan().resolve(file))));
  }

  private void edit(String file, String text, String replacement) throws IOException {
    Files.writeString(plan().resolve(file), Files.readString(plan().resolve(file)).replace(text, replacement));
  }

  /** Changes the plan, and its checksum too. */
  private void forge(String text, String replacement) throws IOException {
    String sha256 = sha256("plan.jsonl");
    edit("plan.jsonl", text, replacement);
    edit("progress", sha256, sha256("plan.jsonl"));
  }

  @Test
  void aPlanThatCannotBeTrustedIsRefusedBeforeAnyWrite() throws IOException {
    assertThat(rewinds(ExitCodes.FAILED, "apply")).contains("is not the folder of a complete plan");
    String time = spoil("h/1", "h/2");
    rewinds(0, "plan", "h/*", "--at", time);
    assertThat(rewinds(ExitCodes.FAILED, "plan", "h/*", "--at", time)).contains("needs a new folder");
    for (String name : List.of("plan.jsonl", "progress", "1.past", "1.present")) {
      Path file = plan().resolve(name);
      String text = Files.readString(file);
      Files.writeString(file, text.substring(0, text.length() - 1));
      assertThat(rewinds(ExitCodes.FAILED, "apply")).contains("the plan cannot be used", file.toString());
      Files.writeString(file, text);
    }
    try (PlanFolder inUse = PlanFolder.open(plan(), true)) {
      assertThat(rewinds(ExitCodes.FAILED, "apply")).contains("another command is at work");
      forge("\"moment\":" + inUse.header().moment(), "\"moment\":0");
    }
    assertThat(rewinds(ExitCodes.FAILED, "apply")).contains("the plan is outdated");
    forge("\"cluster\":\"", "\"cluster\":\"other");
    assertThat(rewinds(ExitCodes.FAILED, "apply", "--no-log")).contains("the plan is of cluster other");
    assertThat(values("h/1", "h/2")).containsOnly("bad");
  }

  @Test
  void aBadListOrTimeMakesNoPlan() {
    String many = IntStream.rangeClosed(0, PlanFolder.MAX_PARTITIONS).mapToObj(Integer::toString)
        .collect(Collectors.joining("\n"));
    for (List<String> each : List.of(List.of("\n", "has no name"), List.of("a\n\"b", "line 2 of stdin"),
        List.of(".view/v", "is of a view"), List.of(many, "more than 100000 names"))) {
      stdin = each.get(0);
      assertThat(rewinds(ExitCodes.FAILED, "plan", "--list", "-", "--at", "1s")).contains(each.get(1));
    }
    assertThat(rewinds(ExitCodes.FAILED, "plan", "a*b", "--at", "1s")).contains("is no pattern");
    assertThat(rewinds(ExitCodes.FAILED, "plan", "--at", "1s")).contains("one of a pattern and --list");
    assertThat(rewinds(ExitCodes.FAILED, "plan", "a*", "--at", "2001-01-01T00:00Z")).contains("cannot reach");
    assertThat(folder).isEmptyDirectory();
  }
}
