package io.borough.verticles.simulation.run;

import static java.util.Map.entry;

import io.borough.verticles.simulation.drill.Drills;
import io.borough.verticles.simulation.loop.Choices;
import io.borough.verticles.simulation.workload.Workloads;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Finds the seeds that are likely to reach a probe, a workload or a fault. A seed's choices follow from their names
 * alone, so they are known without a run, and no change of the product changes them.
 */
final class Aims {
  private static final double LEAST_SHARE = 0.15; // a choice that is on at this share is on at any larger one
  private static final int OTHER_WORKLOADS = 1; // more would only make the run slower
  private static final long MAX_CANDIDATES = 100_000_000;

  private static final String DRILLS = "drills";
  private static final String SPLITS = "whether to split";
  private static final String AIMED = "faults aimed at steps";
  private static final String QUIET = "a quiet spell";
  private static final String BACKUPS = "workload Backups";
  private static final String ERASURES = "workload Erasures";
  private static final String MESSAGES = "workload Messages";
  private static final String FEEDS = "workload Feeds";
  private static final List<String> ABANDONS = List.of(MESSAGES, SPLITS, AIMED, "fault ELECTION");
  private static final List<String> FAILING_RECEIVER =
      List.of(MESSAGES, "a receiver fails for a while", "limit the failures that pause a receiver");
  private static final List<String> GAP = List.of("workload Histories", "a gap in the log");
  private static final List<String> REWINDS = List.of("workload Rewinds", "calm rewinds with sequels");
  private static final List<String> HELD_BUILD = List.of("workload Views", "a stop of all nodes within a build");
  private static final List<String> FAILING_BACKUPS =
      List.of(BACKUPS, "fault FAILING_TARGET", "fault ELECTION", "limit the attempts at a backup");

  /** The names of the {@link Choices} that make each rare probe likely when they are on. */
  static final Map<String, List<String>> NEEDS = Map.<String, List<String>>ofEntries(
      entry("a backup fails for good", FAILING_BACKUPS),
      entry("a backup is deleted", List.of(BACKUPS)),
      entry("a backup is interrupted", FAILING_BACKUPS),
      entry("a batch leaves a timer for the next one", List.of("workload Timers")),
      entry("a blob is read in a large page",
          List.of("workload Downloads", "limit the pages of a blob before those ahead")),
      entry("a bundle falls apart", List.of("workload Bursts", "fault ELECTION")),
      entry("a bundled write waits for a turn", List.of("workload Bursts")),
      entry("a call is withdrawn from a deadlock", List.of("workload Circles")),
      entry("a commit handler runs after its actor was deactivated",
          List.of("workload Subscriptions", "an election under a room alone", "failing turns of a room")),
      entry("a damaged replica stays closed", List.of("fault DAMAGED_REPLICA")),
      entry("a dead letter is retried", List.of(MESSAGES)),
      entry("a deposed leader's turn calls another partition",
          List.of("workload Circles", "fault ISOLATION", "fault LOG_CUT", "fault ELECTION")),
      entry("a due retry waits for its failing receiver", FAILING_RECEIVER),
      entry("a feed reads the history that a split's child has inherited", List.of(FEEDS, "a split under feeds alone")),
      entry("a feed's reader loses its position", List.of(FEEDS, "fault OUTAGE")),
      entry("a fence refuses a former holder", List.of("workload Locks", "fault PAUSE")),
      entry("a history lists an expiry", List.of("workload Histories")),
      entry("a history meets a gap in the log", GAP),
      entry("a leader hands over to a voter that reaches more nodes", List.of(DRILLS)),
      entry("a leader that only Raft reaches hands over", List.of("fault BUS_CUT")),
      entry("a listed range is written in the log entry of its transaction", List.of("workload Programs")),
      entry("a message would overtake its predecessor", List.of(MESSAGES, "fault REFUSALS", "fault SLOW_SUBMIT")),
      entry("a moment fails for good", FAILING_BACKUPS),
      entry("a part of an upload waits for small writes", List.of("workload Downloads",
          "limit the chunks of a blob's part", "limit the open bytes of uploads that yield")),
      entry("a partition is rewound", REWINDS),
      entry("a partition passes the front of the timers", List.of("workload Timers",
          "limit the partitions with due timers", "limit the open batches of timers")),
      entry("a plan of many rewinds is applied and undone", List.of("workload Rewinds", "calm rewinds of many")),
      entry("a repeated request finds its reply erased", List.of(ERASURES, "customers name all requests")),
      entry("a request takes the slot of one in a longer queue", List.of("workload Crowds", "workload Floods")),
      entry("a restore has messages in flight", List.of(BACKUPS, "undeleted backups", QUIET)),
      entry("a retry ends the pause of a failing receiver", FAILING_RECEIVER),
      entry("a rewind is refused for what it cannot undo", REWINDS),
      entry("a shard takes its arc back after an abandoned split", ABANDONS),
      entry("a singleton takes over from another", List.of("workload Locks", "fault CRASH")),
      entry("a split is abandoned", ABANDONS),
      entry("a split is abandoned with messages under way", ABANDONS),
      entry("a split is committed with messages under way", List.of(MESSAGES, SPLITS, QUIET)),
      entry("a step of a migration is repeated with fewer rows",
          List.of("workload MigrationSteps", "limit the bytes of a migration's step")),
      entry("a step of a migration leaves a repeated message to the last step",
          List.of("workload MigrationSteps")),
      entry("a sweep of erasures takes several steps", List.of(ERASURES, "limit the work of a sweep's step")),
      entry("a trim takes several entries", List.of(MESSAGES, SPLITS, QUIET, "limit the records of a trim's entry")),
      entry("a turn releases its delayed messages in its own command", List.of(MESSAGES)),
      entry("a turn waits for the release of its delayed messages",
          List.of(MESSAGES, "limit the delayed messages that a turn releases")),
      entry("a view's build continues under another follower", HELD_BUILD),
      entry("a view's totals are compared between writes after a split",
          List.of("workload Views", "the view has totals", SPLITS, QUIET)),
      entry("a write comes from an evicted session",
          List.of("workload KeyValues", "fault CRASH", "limit the sessions of a shard")),
      entry("a write does not fit into a feed's page", List.of(FEEDS, "limit the bytes of a feed's page")),
      entry("a write stops a rewind", REWINDS),
      entry("all drills have passed", List.of(DRILLS)),
      entry("an erasure is open across a move", List.of(ERASURES, "fault JOIN", "fault OUTAGE")),
      entry("an erasure is open across a split", List.of(ERASURES, SPLITS, QUIET)),
      entry("an erasure is refused", List.of(ERASURES, "limit the open erasures of a shard")),
      entry("an erasure waits for the purge of a split", List.of(ERASURES, SPLITS, QUIET)),
      entry("an id is refused for its stream alone", List.of("workload Repeats")),
      entry("an interleaved snapshot continues within an arc", HELD_BUILD),
      entry("an upload has several parts in flight",
          List.of("workload Downloads", "limit the chunks of a blob's part")),
      entry("fault OUTAGE", List.of(ERASURES, "fault OUTAGE")), // it crashes only a node that erases
      entry("one run of a periodic timer makes up for several", List.of("workload Timers", "fault OUTAGE")),
      entry("the backup of the log begins anew", List.of(BACKUPS, "workload Histories", "a gap in the log")));

  private Aims() {}

  /** Returns the next seed that has what a name of {@link Reach} needs. Any seed suits a probe without needs. */
  static long seedAfter(long former, String name) {
    List<String> needs = NEEDS.getOrDefault(name, name.matches("(workload|fault) \\w+") ? List.of(name) : List.of());
    return LongStream.range(former + 1, former + MAX_CANDIDATES).filter(seed -> suits(new Choices(seed), needs))
        .findFirst().orElseThrow(() -> new AssertionError("no seed has " + needs));
  }

  private static boolean suits(Choices choices, List<String> needs) {
    if (needs.contains(DRILLS) || needs.isEmpty()) {
      return Drills.areChosen(choices) == needs.contains(DRILLS);
    }
    return needs.stream().allMatch(need -> choices.isOn(need, LEAST_SHARE)) && !Drills.areChosen(choices)
        && Workloads.choose(choices, Workloads.all()).stream()
            .filter(each -> !needs.contains("workload " + each.name())).count() <= OTHER_WORKLOADS;
  }
}
