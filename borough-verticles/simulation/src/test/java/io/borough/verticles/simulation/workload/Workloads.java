package io.borough.verticles.simulation.workload;

import io.borough.verticles.simulation.loop.Choices;
import io.borough.verticles.simulation.workload.actor.BlockingCounts;
import io.borough.verticles.simulation.workload.actor.Circles;
import io.borough.verticles.simulation.workload.actor.Counts;
import io.borough.verticles.simulation.workload.actor.Crowds;
import io.borough.verticles.simulation.workload.actor.Duplexes;
import io.borough.verticles.simulation.workload.actor.Floods;
import io.borough.verticles.simulation.workload.actor.Lifecycles;
import io.borough.verticles.simulation.workload.actor.Repeats;
import io.borough.verticles.simulation.workload.actor.Sleepers;
import io.borough.verticles.simulation.workload.actor.Subscriptions;
import io.borough.verticles.simulation.workload.backup.Backups;
import io.borough.verticles.simulation.workload.erasure.Erasures;
import io.borough.verticles.simulation.workload.feed.Feeds;
import io.borough.verticles.simulation.workload.feed.Views;
import io.borough.verticles.simulation.workload.history.Histories;
import io.borough.verticles.simulation.workload.history.Rewinds;
import io.borough.verticles.simulation.workload.lock.Locks;
import io.borough.verticles.simulation.workload.migration.MigrationSteps;
import io.borough.verticles.simulation.workload.migration.Migrations;
import io.borough.verticles.simulation.workload.script.Scripts;
import io.borough.verticles.simulation.workload.state.Blobs;
import io.borough.verticles.simulation.workload.state.Bursts;
import io.borough.verticles.simulation.workload.state.Expiries;
import io.borough.verticles.simulation.workload.state.KeyValues;
import io.borough.verticles.simulation.workload.state.LateWrites;
import io.borough.verticles.simulation.workload.state.Programs;
import io.borough.verticles.simulation.workload.state.RawWrites;
import io.borough.verticles.simulation.workload.state.Rivals;
import io.borough.verticles.simulation.workload.stream.BulkStreams;
import io.borough.verticles.simulation.workload.stream.Downloads;
import io.borough.verticles.simulation.workload.stream.Exchanges;
import io.borough.verticles.simulation.workload.stream.IdempotentSends;
import io.borough.verticles.simulation.workload.stream.LiveChannels;
import io.borough.verticles.simulation.workload.work.Jobs;
import io.borough.verticles.simulation.workload.work.Messages;
import io.borough.verticles.simulation.workload.work.Pauses;
import io.borough.verticles.simulation.workload.work.Quotas;
import io.borough.verticles.simulation.workload.work.Schedules;
import io.borough.verticles.simulation.workload.work.Tasks;
import io.borough.verticles.simulation.workload.work.Timers;
import io.borough.verticles.simulation.workload.work.Transfers;
import io.borough.verticles.simulation.workload.workflow.Checkouts;
import io.borough.verticles.simulation.workload.workflow.Families;
import java.util.List;

/** The list of all workloads. */
public final class Workloads {
  private static final String ONLY = System.getProperty("borough.workloads");

  private Workloads() {}

  /** Returns a new instance of each. */
  public static List<Workload> all() {
    return List.of(
        new Backups(),
        new Blobs(),
        new BlockingCounts(),
        new BulkStreams(),
        new Bursts(),
        new Checkouts(),
        new Circles(),
        new Counts(),
        new Crowds(),
        new Downloads(),
        new Duplexes(),
        new Erasures(),
        new Exchanges(),
        new Expiries(),
        new Families(),
        new Feeds(),
        new Floods(),
        new Histories(),
        new IdempotentSends(),
        new Jobs(),
        new KeyValues(),
        new LateWrites(),
        new Lifecycles(),
        new LiveChannels(),
        new Locks(),
        new Messages(),
        new MigrationSteps(),
        new Migrations(),
        new Programs(),
        new Quotas(),
        new RawWrites(),
        new Repeats(),
        new Rewinds(),
        new Rivals(),
        new Schedules(),
        new Scripts(),
        new Sleepers(),
        new Subscriptions(),
        new Tasks(),
        new Pauses(),
        new Timers(),
        new Transfers("ledger/"),
        new Views());
  }

  /**
   * Returns the workloads that a seed turns on, or those that {@code -Dborough.workloads} names. Most runs have few,
   * so that some shards are idle, and no common event hides a rare one. {@link Families} keeps all shards busy and
   * always needs a restore, so it has the negative seeds and no others. Only some of those have
   * {@link BlockingCounts}, whose threads cost real time.
   */
  public static List<Workload> choose(Choices choices, List<Workload> offered) {
    if (ONLY != null) {
      return named(offered, List.of(ONLY.split(",")));
    }
    double share = choices.oneOf("the share of workloads", List.of(0.15, 0.25, 0.25, 0.5));
    return offered.stream()
        .filter(each -> each instanceof Families ? choices.seed() < 0 : choices.isOn("workload " + each.name(), share))
        .filter(each -> !(each instanceof BlockingCounts) || choices.seed() < 0).toList();
  }

  /** Returns the workloads that have some names. */
  static List<Workload> named(List<Workload> offered, List<String> names) {
    return names.stream().map(name -> offered.stream().filter(each -> each.name().equals(name)).findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no workload is called " + name))).toList();
  }
}
