package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.impl.probe.Probes;
import io.borough.info.BackupInfo;
import io.borough.info.BackupSpan;
import io.borough.info.BackupStatus;
import io.borough.options.BackupOptions;
import io.borough.options.BoroughOptions;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.borough.verticles.simulation.loop.Choices;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.erasure.OpenErasures;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A {@link Bank} is backed up during its payments. Each complete backup is read from its files. It has the payments
 * that were acknowledged before it was asked for, and passes the bank's audit with its messages in flight. So do
 * moments of the log, and a restored cluster, whose messages rest until it is resumed. The status and the lists agree
 * with the {@link BackupHistory}.
 */
public final class Backups implements Workload {
  private final Bank bank = new Bank();
  private final Map<Long, Set<Payment>> payments = new TreeMap<>(); // by the number of each backup that was read
  private BackupOptions options;
  private Users users;
  private BackupHistory history;
  private Users.Activity payers;
  private int inFlight;

  @Override
  public boolean needsBackups() {
    return true;
  }

  @Override
  public void configure(BoroughOptions all) {
    options = all.getBackup();
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return bank.deploy(node);
  }

  @Override
  public void start(Users users) {
    this.users = users;
    Choices choices = users.cluster().world().choices();
    history = new BackupHistory(users, options.getKeep(),
        backup -> payments.put(backup.number(), audit(Chain.Route.of(backup))));
    users.cluster().target().observe(history::update);
    history.update();
    payers = users.repeat("payment", choices.oneOf("the pause between saved payments", List.of(100, 100, 900)),
        (node, id) -> bank.pay(users, node, id));
    // Under dense faults few backups complete while messages flow.
    users.await(node -> backUp(node).compose(first -> backUp(node)));
    users.repeat("backup", choices.oneOf("the pause between backups", List.of(2_000, 4_000)),
        (node, id) -> backUp(node)).allow(failure -> isExplained(failure.code(), failure.getMessage()));
    users.repeat("status", 700, (node, id) -> node.admin().backupStatus().map(this::check));
    users.repeat("list", 1_000, (node, id) -> list(node), ErrorCode.BACKUP_FAILED);
    if (options.getLogEveryMs() > 0 && choices.isOn("moments on request", 0.6)) {
      users.repeat("moment", 1_500, (node, id) -> backUpLog(node), ErrorCode.BACKUP_FAILED);
    }
  }

  private Future<String> backUp(Borough node) {
    payers.surge(25, 500); // so that messages cross between the shards' checkpoints
    long askedMs = users.nowMs();
    return node.admin().backup().map(backup -> {
      assertThat(payments).as("the backups in the target").containsKey(backup.number());
      bank.check("backup " + backup.number(), payments.get(backup.number()), askedMs, users.nowMs());
      return "number " + backup.number();
    });
  }

  private Future<String> backUpLog(Borough node) {
    long askedMs = users.nowMs();
    return node.admin().backupLog().map(time -> {
      Moment moment = history.everMoments.descendingMap().values().stream()
          .filter(each -> each.id().untilMs() == time.toEpochMilli()).findFirst()
          .orElseThrow(() -> new AssertionError("the target has no moment of " + time));
      moment.cuts().forEach(cut -> assertThat(users.cluster().logs().commitMs(cut.shard(), cut.index()))
          .as("the cut of shard %s at moment %s", cut.shard(), moment.id()).isGreaterThanOrEqualTo(askedMs));
      if (history.areClocksRight() && history.backups.lastKey() < moment.number()) {
        assertThat(history.target.log().chain(history.any).reaches(time.toEpochMilli()))
            .as("whether the log reaches %s", time).isTrue();
      }
      return "number " + moment.number();
    });
  }

  /** A backup fails with the code of a disk that has stopped a replica during its last attempt. */
  private boolean isExplained(ErrorCode code, String message) {
    return code == ErrorCode.BACKUP_FAILED || users.cluster().logs().disks().explains(code, message);
  }

  private String check(BackupStatus status) {
    users.cluster().running().forEach(node -> BackupUpkeep.checkMetrics(node, false));
    assertThat(status.doneBytes()).isBetween(0L, status.running() == 0 ? 0 : status.totalBytes());
    if (status.complete() > 0) {
      assertThat(status.completeTime()).isEqualTo(history.everBackups.get(status.complete()).info().time());
    }
    if (status.failure() != null) {
      assertThat(status.failure()).matches(failure -> isExplained(failure.code(), failure.message()), "explained");
    }
    return "complete " + status.complete() + ", running " + status.running();
  }

  /** A list has the backups that the target had throughout the call, and none that it had deleted before. */
  private Future<Integer> list(Borough node) {
    Set<Long> before = history.backups.keySet();
    Set<Long> deleted = new TreeSet<>(history.everBackups.keySet());
    deleted.removeAll(before);
    return node.admin().backups().map(listed -> {
      listed.forEach(each -> assertThat(each).isEqualTo(history.everBackups.get(each.number()).info()));
      assertThat(listed.stream().map(BackupInfo::number).toList()).as("the listed backups").isSorted()
          .noneMatch(deleted::contains).containsAll(before.stream().filter(history.backups::containsKey).toList());
      return listed.size();
    });
  }

  /** Returns the payments that a restore would have, and checks them against the times of its cuts. */
  private Set<Payment> audit(Chain.Route route) {
    String state = "backup " + route.base().number() + " with " + route.moments().size() + " moments";
    users.cluster().world().trace().add("run", "audit of " + state);
    SavedBank saved = new SavedBank(Bank.PREFIX, history.target, route.base().id(), route.moments(),
        users.cluster().folder().resolve("download"));
    inFlight += saved.deliverMessages();
    Set<Payment> found = saved.journals().audit();
    RestorePoint point = RestorePoint.of(users.cluster(), history.target, route);
    bank.check(state, found, point.fromMs(), point.toMs());
    if (history.areClocksRight()) {
      bank.check(state, found, BackupHistory.worldMs(route.timeMs()) - BackupHistory.DRIFT_MS, point.toMs());
    }
    return found;
  }

  @Override
  public String verify(Users users) {
    Random random = users.cluster().world().choices().of("the checks of backups");
    checkChain(random); // before the next cleanup takes the moments of the faulty time
    if (random.nextBoolean()) {
      new TargetDrills(users, history, options).run(random);
    }
    BackupUpkeep upkeep = new BackupUpkeep(users, history, options);
    users.eventually(() -> assertThat(new OpenErasures(users.cluster()).all()).isEmpty()); // they ask for moments
    upkeep.checkBackup();
    upkeep.checkSchedules();
    if (options.getLogEveryMs() > 0) {
      checkSingleWrite();
    }
    checkChain(random);
    new TargetWalk(users.cluster().world().choices().of("the walk of a target")).run();
    new DamagedCopies(history, users.cluster().folder(), random).check();
    if (options.getLogEveryMs() == 0) {
      assertThatThrownBy(() -> users.await(node -> node.admin().backupLog())).hasMessageContaining("logEveryMs");
    }
    List<Payment> all = bank.audit(users);
    bank.check("the cluster", all, users.nowMs(), users.nowMs());
    return payments.size() + " backups with " + inFlight + " messages in flight, of " + all.size() + " payments";
  }

  /** The next moment may spare idle shards, but none that has one write. */
  private void checkSingleWrite() {
    users.await(node -> bank.pay(users, node, 0));
    long paidMs = users.nowMs();
    long begun = users.cluster().ring().lastAttempt();
    users.cluster().runUntil("the next moment", () -> history.moments.lastKey() > begun
        && !users.cluster().ring().backups().isWanted());
    bank.check("the newest state", audit(history.target.log().chain(history.any).toNewest()), paidMs + 1, paidMs);
  }

  private void checkChain(Random random) {
    List<BackupSpan> before = new ChainModel(history.backups.keySet(), history.momentIds()).spans();
    List<BackupSpan> listed = users.await(node -> node.admin().backupSpans());
    ChainModel model = new ChainModel(history.backups.keySet(), history.momentIds());
    if (before.equals(model.spans())) {
      assertThat(listed).as("the listed spans").isEqualTo(before);
    }
    Chain chain = history.target.log().chain(history.any);
    model.check(chain, random);
    List<Long> numbers = List.copyOf(history.backups.keySet());
    Chain.Route whole = chain.from(history.backups.get(numbers.get(random.nextInt(numbers.size()))).id());
    List<MomentId> moments = whole.moments().subList(0, Math.min(whole.moments().size(), 1 + random.nextInt(12)));
    if (!moments.isEmpty()) {
      audit(new Chain.Route(whole.base(), moments, moments.get(moments.size() - 1).timeMs()));
    }
    if (chain.isWhole()) {
      Chain.Route newest = chain.toNewest();
      assertThat(newest.base()).isEqualTo(history.backups.lastEntry().getValue());
      assertThat(newest.timeMs()).as("the newest time").isEqualTo(history.moments.lastEntry().getValue().timeMs());
    }
  }

  @Override
  public void verifyResting(Restored restored) {
    BackupUpkeep.checkMetrics(restored.users().cluster().node(0), true);
    List<Long> balances = bank.balances(restored.users());
    restored.users().cluster().runFor(Duration.ofMillis(1_100)); // longer than any payment is delayed
    assertThat(bank.balances(restored.users())).as("the balances while messages rest").isEqualTo(balances);
    Probes.reached("a restore has messages in flight", balances.stream().mapToLong(Long::longValue).sum() != 0);
  }

  @Override
  public void verifyResumed(Restored restored) {
    Users its = restored.users();
    bank.check("the restored cluster", bank.audit(its), restored.fromMs(), restored.toMs());
    if (its.random().nextBoolean()) {
      new BackupUpkeep(its, new BackupHistory(its, options.getKeep(), backup -> { }), options).checkLosses();
    }
  }
}
