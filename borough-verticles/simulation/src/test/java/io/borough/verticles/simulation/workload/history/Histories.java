package io.borough.verticles.simulation.workload.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.probe.Probes;
import io.borough.info.BackupSpan;
import io.borough.options.RequestOptions;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.cli.data.ExportCommands;
import io.borough.verticles.cli.data.HistoryCommand;
import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.offline.BackupChoice;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.backup.BackupHistory;
import io.borough.verticles.simulation.workload.history.Diaries.Step;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Two partitions are written by turns and batches. Each write also puts a marker that stays, so the markers' revisions
 * tell which writes took effect, in which order. {@code borough history} lists exactly those of a span of the log, with
 * their events and their times. {@code borough export --at} gives the state after the writes
 * that the history lists up to that millisecond. A history fails across a gap.
 */
public final class Histories implements Workload {
  private static final String PREFIX = "history";
  private static final List<String> PARTITIONS = List.of(PREFIX + "/a", PREFIX + "/b");
  private static final String MARKER = "mark/";
  private static final String BRIEF = "brief/"; // of keys that expire
  private static final long CLOCK_ERROR_MS = 1_000;
  private static final long UNKNOWN_MS = Long.MAX_VALUE / 2;

  private final Map<String, Write> writes = new HashMap<>(); // by marker
  private final Map<String, Long> acknowledgedMs = new TreeMap<>(); // by marker
  private Users users;

  /** A write that may take effect. Its steps include the put of its marker. */
  private record Write(String marker, List<Step> steps, long sentMs) {}

  /** A line of a history. */
  private record Listed(long timeMs, long revision, List<Step> steps) {
    static Listed of(JsonObject line) {
      return new Listed(line.getInstant("time").toEpochMilli(), line.getLong("revision"),
          line.getJsonArray("events").stream().map(event -> Step.of((JsonObject) event)).toList());
    }

    boolean isExpiry() {
      return steps.get(0).kind().equals("expire");
    }

    /** Each timer's turn here puts a marker, so without one the leader has found the due timer gone. */
    boolean isOfGoneTimers() {
      return steps.stream().allMatch(step -> step.kind().equals("end-timer"));
    }
  }

  @Override
  public void prepare(Users given) {
    users = given;
  }

  @Override
  public boolean needsBackups() {
    return true;
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return Diaries.deploy(node, vertx, PREFIX, users, partition -> false);
  }

  @Override
  public void start(Users same) {
    Diaries.backUpLog(users);
    users.repeat("diary", 300, (node, id) -> write(node, pick(PARTITIONS), MARKER + id));
    users.repeat("refused batch", 2_000, (node, id) -> node.partition(pick(PARTITIONS)).batch()
        .expect(Buffer.buffer("absent"), 1).put(Buffer.buffer(MARKER + id), Buffer.buffer()).write()
        .recover(cause -> Failures.of(cause).code() == ErrorCode.REVISION_MISMATCH ? Future.succeededFuture()
            : Future.failedFuture(cause)));
  }

  private <T> T pick(List<T> all) {
    return all.get(users.random().nextInt(all.size()));
  }

  private long nowMs() {
    return Life.EPOCH.toEpochMilli() + users.nowMs();
  }

  private Future<?> write(Borough node, String partition, String marker) {
    String key = "key/" + users.random().nextInt(4);
    String next = marker + "/next"; // the marker of the turn that this one causes
    int ms = 1 + users.random().nextInt(1_500);
    Step step = switch (users.random().nextInt(10)) {
      case 0 -> Step.of("delete", key, "");
      case 1 -> Step.of("clear", key, pick(List.of(key + "0", "key/9")));
      case 2 -> new Step("put", BRIEF + marker, marker, ms);
      case 3 -> pick(List.of(new Step("set-timer", "far", next, Diaries.FAR_MS), Step.of("cancel-timer", "far", "")));
      case 4 -> causing(new Step("set-timer", marker, next, ms), Step.of("end-timer", marker, ""));
      case 5 -> causing(new Step("start-task", marker, next, ms), Step.of("end-task", marker, ""));
      case 6 -> causing(Step.of("send", pick(PARTITIONS), next), Step.of("receive", partition, ""));
      default -> Step.of("put", key, marker);
    };
    List<Step> steps = expect(marker, step);
    Future<?> written = step.subject().equals(key) && step.kind().equals("put") && users.random().nextBoolean()
        ? node.partition(partition).batch().put(Buffer.buffer(key), Buffer.buffer(marker))
            .put(Buffer.buffer(marker), Buffer.buffer(Diaries.NOBODY)).write()
        : Diaries.request(node, partition, steps, users.deadline());
    return written.onSuccess(done -> acknowledgedMs.put(marker, nowMs())).map(step.kind() + " in " + partition);
  }

  private Step causing(Step cause, Step effect) {
    expect(cause.value(), effect);
    return cause;
  }

  private List<Step> expect(String marker, Step step) {
    List<Step> steps = List.of(step, Step.of("put", marker, Diaries.NOBODY));
    writes.put(marker, new Write(marker, steps, nowMs()));
    return steps;
  }

  @Override
  public String verify(Users same) {
    List<Step> last = expect(MARKER + "last", Step.of("cancel-timer", "far", ""));
    PARTITIONS.forEach(partition -> users.await(node -> Diaries.request(node, partition, last,
        new RequestOptions().setRequestId("last").setTimeoutMs(60_000))));
    users.awaitIdle(PREFIX + "/*");
    users.awaitIdle(PREFIX + "/*"); // one count may miss work that is begun meanwhile
    String partition = pick(PARTITIONS);
    users.eventually(() -> assertThat(list(partition, BRIEF)).as("entries that must expire").isEmpty());
    NavigableMap<Long, Write> truth = new TreeMap<>(); // by revision
    list(partition, MARKER).forEach(entry -> truth.put(entry.revision(), writes.get(entry.key().toString())));
    assertThat(truth.values()).as("the writes that took effect").doesNotContainNull();
    Diaries.backUpLog(users);

    List<BackupSpan> spans = spans();
    BackupSpan newest = spans.get(spans.size() - 1);
    BackupSpan longest = spans.stream().max(Comparator.comparingLong(span -> span.toMs() - span.fromMs())).get();
    List<Listed> listed = check(partition, truth, newest.fromMs(), UNKNOWN_MS);
    if (longest != newest) {
      listed = check(partition, truth, longest.fromMs(), longest.toMs());
    }
    spans.subList(0, spans.size() - 1).forEach(span -> checkGap(partition, span));
    if (!listed.isEmpty()) {
      checkExport(partition, truth, listed);
      checkBounds(partition, listed);
    }
    if (users.cluster().world().choices().isOn("a gap in the log", 0.3)) {
      makeGap();
      List<BackupSpan> parted = spans();
      checkGap(partition, parted.get(parted.size() - 2));
    }
    return listed.size() + " listed of " + truth.size() + " writes, in " + spans.size() + " spans";
  }

  private List<Entry> list(String partition, String prefix) {
    return users.await(node -> node.partition(partition).scan(new ScanOptions().setPrefix(Buffer.buffer(prefix)))
        .collect(Collectors.toList()));
  }

  /** Reads the target itself, since a cleanup might come between a call and the commands. */
  private List<BackupSpan> spans() {
    try (BackupTarget target = new BackupChoice(users.backupFolder().toString(), null, null).open()) {
      return target.log().chain(target.ids().get(0)).spans();
    }
  }

  private Terminal history(String partition, long sinceMs, long untilMs, String... more) {
    List<String> flags = new ArrayList<>(List.of(partition, "--since", TimeFlag.text(sinceMs)));
    flags.addAll(List.of(more));
    if (untilMs != UNKNOWN_MS) {
      flags.addAll(List.of("--until", TimeFlag.text(untilMs)));
    }
    return Terminal.run(users, new HistoryCommand(), ClientCommand::call, flags);
  }

  private static List<Listed> linesOf(Terminal history) {
    assertThat(history.failure()).as("the failure of a history within a span").isEmpty();
    return history.lines().stream().map(Listed::of).toList();
  }

  /** Compares the history of a span with the writes that took effect, and returns it. */
  private List<Listed> check(String partition, NavigableMap<Long, Write> truth, long sinceMs, long untilMs) {
    List<Listed> all = linesOf(history(partition, sinceMs, untilMs));
    assertThat(all).as("the times of a history").map(Listed::timeMs).isSorted()
        .allMatch(timeMs -> timeMs > sinceMs && timeMs <= untilMs);
    assertThat(all).as("the revisions of a history").map(Listed::revision).isSorted();
    Set<Long> required = new TreeSet<>();
    truth.forEach((revision, write) -> {
      if (earliestMs(write) > sinceMs && (untilMs == UNKNOWN_MS || latestMs(write) <= untilMs)) {
        required.add(revision);
      }
    });
    List<Listed> listed = all.stream().filter(each -> !each.isExpiry() && !each.isOfGoneTimers()).toList();
    if (!listed.isEmpty()) {
      required.addAll(truth.subMap(listed.get(0).revision(), true,
          untilMs == UNKNOWN_MS ? Long.MAX_VALUE : listed.get(listed.size() - 1).revision(), true).keySet());
    }
    assertThat(listed).as("the revisions of the listed writes").map(Listed::revision)
        .containsExactlyElementsOf(required);
    for (Listed each : listed) {
      Write write = truth.get(each.revision());
      assertThat(each.steps()).as("the events of %s", write.marker())
          .containsExactlyInAnyOrderElementsOf(write.steps().stream().map(Step::withoutTime).toList());
      assertThat(each.timeMs()).as("the time of %s", write.marker())
          .isBetween(earliestMs(write), latestMs(write));
    }
    List<String> expired = keysOf(all, "expire");
    Probes.reached("a history lists an expiry", !expired.isEmpty());
    assertThat(expired).as("the expiries").doesNotHaveDuplicates().allMatch(key -> key.startsWith(BRIEF)).containsAll(
        untilMs == UNKNOWN_MS ? keysOf(all, "put").stream().filter(key -> key.startsWith(BRIEF)).toList() : List.of());
    return all;
  }

  private long earliestMs(Write write) {
    return write.sentMs() - BackupHistory.earlyMs(users.cluster(), BackupHistory.worldMs(write.sentMs()),
        BackupHistory.worldMs(acknowledgedMs.getOrDefault(write.marker(), nowMs())));
  }

  /** The times of a history do not go back within a log backup, so one late date makes the next writes late. */
  private long latestMs(Write write) {
    long endMs = acknowledgedMs.getOrDefault(write.marker(), nowMs());
    return users.cluster().logs().hasMisdatedEntry(0, BackupHistory.worldMs(endMs)) ? Long.MAX_VALUE
        : endMs + CLOCK_ERROR_MS;
  }

  private static List<String> keysOf(List<Listed> history, String kind) {
    return history.stream().flatMap(each -> each.steps().stream()).filter(step -> step.kind().equals(kind))
        .map(Step::subject).toList();
  }

  /** Faults rarely take an entry from all replicas before the backup of the log has it. */
  private void makeGap() {
    SimulatedCluster cluster = users.cluster();
    long first = cluster.ring().moments().first();
    cluster.logs().setLacksEntries(true);
    users.await(node -> node.partition(PREFIX + "/gap").put(Buffer.buffer("lost"), Buffer.buffer()));
    cluster.runUntil("a gap in the log", () -> cluster.ring().moments().first() != first);
    cluster.logs().setLacksEntries(false);
    Diaries.backUpLog(users);
  }

  private void checkGap(String partition, BackupSpan before) {
    Terminal history = history(partition, before.fromMs(), UNKNOWN_MS);
    Probes.reached("a history meets a gap in the log");
    assertThat(history.failure()).as("the failure of a history across a gap").contains("the log has a gap");
    assertThat(history.failure()).as("the cause of a gap").doesNotContain("a shard was split");
  }

  /** Checks that {@code --since} leaves out its own millisecond, that {@code --until} includes it, and a search. */
  private void checkBounds(String partition, List<Listed> listed) {
    List<Long> times = Stream.generate(() -> pick(listed).timeMs()).limit(2).sorted().toList();
    List<Listed> between =
        listed.stream().filter(each -> each.timeMs() > times.get(0) && each.timeMs() <= times.get(1)).toList();
    assertThat(linesOf(history(partition, times.get(0), times.get(1)))).as("the history between %s", times)
        .isEqualTo(between);
    Terminal search = history(partition + "*", times.get(0), times.get(1), "--names");
    assertThat(search.failure()).as("the failure of a search within a span").isEmpty();
    assertThat(search.lines()).as("the writes that a search counts between %s", times)
        .map(line -> line.getInteger("writes")).isEqualTo(between.isEmpty() ? List.of() : List.of(between.size()));
  }

  /** Exports the state at the time of a write, or a millisecond before it. */
  private void checkExport(String partition, NavigableMap<Long, Write> truth, List<Listed> listed) {
    long atMs = pick(listed).timeMs() - users.random().nextInt(2);
    long firstLater = listed.stream().filter(each -> each.timeMs() > atMs).map(Listed::revision).findFirst()
        .orElse(listed.get(listed.size() - 1).revision() + 1);
    NavigableMap<String, String> expected = new TreeMap<>();
    truth.headMap(firstLater).values().forEach(write -> write.steps().forEach(step -> apply(step, expected)));

    Terminal export = Terminal.run(users, new ExportCommands.Export(), ClientCommand::call,
        List.of(partition, "--at", TimeFlag.text(atMs)));
    assertThat(export.failure()).as("the failure of an export within a span").isEmpty();
    Map<String, String> found = new TreeMap<>();
    for (JsonObject line : export.lines()) {
      if (line.containsKey("key") && !line.containsKey("expires")) {
        found.put(line.getString("key"), line.getString("value"));
      } else if (line.containsKey("id")) {
        found.put("timer " + line.getString("id"), line.getString("body"));
      }
    }
    assertThat(found).as("%s at %s", partition, TimeFlag.text(atMs)).isEqualTo(expected);
  }

  /** Applies a step to the timers and to the entries that do not expire. */
  private static void apply(Step step, NavigableMap<String, String> state) {
    switch (step.kind()) {
      case "put" -> state.compute(step.subject(), (key, former) -> step.ms() == 0 ? step.value() : null);
      case "delete" -> state.remove(step.subject());
      case "clear" -> state.subMap(step.subject(), step.value()).clear();
      case "set-timer" -> state.put("timer " + step.subject(), step.value());
      case "cancel-timer", "end-timer" -> state.remove("timer " + step.subject());
      default -> { } // an export has no messages and no tasks
    }
  }
}
