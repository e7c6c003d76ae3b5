package io.borough.verticles.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.impl.probe.Probes;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A {@link Bank} is backed up during its payments. Each complete backup is read from its files. It has the payments
 * that were acknowledged before it was asked for, and passes the bank's audit with its messages in flight. So does the
 * last moment of the log, and a restored cluster, whose messages rest until it is resumed.
 */
final class Backups implements Workload {
  private static final int BEFORE_FAULTS = 2; // under dense faults few backups complete while messages flow

  private final Bank bank = new Bank();
  private final Map<Long, Set<Payment>> payments = new TreeMap<>(); // by the number of each backup that was read
  private Users users;
  private Users.Activity payers;
  private int inFlight;

  @Override
  public boolean needsBackups() {
    return true;
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return bank.deploy(node);
  }

  @Override
  public void start(Users users) {
    this.users = users;
    payers = users.repeat("payment", 100, (node, id) -> bank.pay(users, node, id));
    for (int made = 0; made < BEFORE_FAULTS; made++) {
      users.await(this::backUp);
    }
    users.repeat("backup", 4_000, (node, id) -> backUp(node), ErrorCode.BACKUP_FAILED);
  }

  private Future<String> backUp(Borough node) {
    auditNew();
    payers.surge(30, 300); // so that messages cross between the shards' checkpoints
    long askedMs = users.nowMs();
    return node.admin().backup().map(backup -> {
      auditNew();
      assertThat(payments).as("the backups in the target").containsKey(backup.number());
      bank.check("backup " + backup.number(), payments.get(backup.number()), askedMs, users.nowMs());
      return "number " + backup.number();
    });
  }

  private BackupTarget target() {
    return new BackupTarget(BackupStores.open("backup.to", users.backupFolder().toString()));
  }

  private void auditNew() {
    try (BackupTarget target = target()) {
      for (BackupId id : Files.exists(users.backupFolder()) ? target.ids() : List.<BackupId>of()) {
        payments.computeIfAbsent(id.number(), unread -> audit(target, id, List.of()));
      }
    }
  }

  /** Returns the payments that a restore would have. */
  private Set<Payment> audit(BackupTarget target, BackupId id, List<MomentId> moments) {
    users.cluster().world().trace().add("run", "audit of backup " + id.number() + ", " + moments.size() + " moments");
    SavedBank saved = new SavedBank(Bank.PREFIX, target, id, moments, users.cluster().folder().resolve("download"));
    inFlight += saved.deliverMessages();
    return saved.journals().audit();
  }

  @Override
  public String verify(Users users) {
    auditNew();
    long askedMs = users.nowMs();
    users.await(node -> node.admin().backupLog());
    try (BackupTarget target = target()) {
      Chain.Route newest = target.log().chain(target.ids().get(0)).toNewest();
      bank.check("the last moment", audit(target, newest.base().id(), newest.moments()), askedMs, askedMs);
    }
    List<Payment> all = bank.audit(users);
    bank.check("the cluster", all, askedMs, askedMs);
    return payments.size() + " backups with " + inFlight + " messages in flight, of " + all.size() + " payments";
  }

  @Override
  public void verifyResting(Restored restored) {
    List<Long> balances = bank.balances(restored.users());
    restored.users().cluster().runFor(Duration.ofMillis(1_100)); // longer than any payment is delayed
    assertThat(bank.balances(restored.users())).as("the balances while messages rest").isEqualTo(balances);
    Probes.reached("a restore has messages in flight", balances.stream().mapToLong(Long::longValue).sum() != 0);
  }

  @Override
  public void verifyResumed(Restored restored) {
    bank.check("the restored cluster", bank.audit(restored.users()), restored.fromMs(), restored.toMs());
  }
}
