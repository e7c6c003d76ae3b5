package io.borough.verticles.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A bank is backed up during its {@link Transfers}. Each complete backup is read from its files. It has the payments
 * that were acknowledged before it was asked for, and passes the bank's audit with its messages in flight. So do two
 * moments of the log.
 */
final class Backups implements Workload {

  private static final String PREFIX = "saved/";
  private static final int BEFORE_FAULTS = 2; // under dense faults few backups complete while messages flow

  private final Transfers transfers = new Transfers(PREFIX);
  private final Map<Long, Set<Long>> payments = new TreeMap<>(); // by the number of each backup that was read
  private Path folder;
  private int inFlight;

  @Override
  public void prepare(Users users) {
    folder = users.backupFolder();
    transfers.prepare(users);
  }

  @Override
  public boolean needsBackups() {
    return true;
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return transfers.deploy(node, vertx);
  }

  @Override
  public void start(Users users) {
    transfers.start(users);
    for (int made = 0; made < BEFORE_FAULTS; made++) {
      users.await(node -> backUp(users, node));
    }
    users.repeat("backup", 4_000, (node, id) -> backUp(users, node), ErrorCode.BACKUP_FAILED);
  }

  private Future<String> backUp(Users users, Borough node) {
    auditNew(users);
    transfers.payers().surge(30, 300); // so that messages cross between the shards' checkpoints
    List<Long> required = transfers.acknowledged();
    return node.admin().backup().map(backup -> {
      auditNew(users);
      assertThat(payments).as("the backups in the target").containsKey(backup.number());
      assertThat(required.stream().filter(each -> !payments.get(backup.number()).contains(each)))
          .as("the payments that backup %d lacks", backup.number()).isEmpty();
      return "number " + backup.number();
    });
  }

  private BackupTarget target() {
    return new BackupTarget(BackupStores.open("backup.to", folder.toString()));
  }

  private void auditNew(Users users) {
    try (BackupTarget target = target()) {
      for (BackupId id : Files.exists(folder) ? target.ids() : List.<BackupId>of()) {
        payments.computeIfAbsent(id.number(), unread -> audit(users, target, id, List.of()));
      }
    }
  }

  /** Returns the ids of the payments that a restore would have. */
  private Set<Long> audit(Users users, BackupTarget target, BackupId id, List<MomentId> moments) {
    users.cluster().world().trace().add("run", "audit of backup " + id.number() + ", " + moments.size() + " moments");
    SavedBank bank = new SavedBank(PREFIX, target, id, moments, users.cluster().folder().resolve("download"));
    inFlight += bank.deliverMessages();
    return bank.journals().audit().stream().map(Payment::id).collect(Collectors.toSet());
  }

  @Override
  public String verify(Users users) {
    auditNew(users);
    try (BackupTarget target = target()) {
      BackupId oldest = Collections.min(target.ids()); // the cleanup must have spared its files
      List<MomentId> moments = target.log().chain(oldest).from(oldest).moments();
      audit(users, target, oldest, moments.subList(0, users.random().nextInt(moments.size() + 1)));
      users.await(node -> node.admin().backupLog());
      Chain.Route newest = target.log().chain(oldest).toNewest();
      assertThat(audit(users, target, newest.base().id(), newest.moments())).as("the payments of the last moment")
          .containsAll(transfers.acknowledged());
    }
    return payments.size() + " backups with " + inFlight + " messages in flight, of " + transfers.verify(users);
  }
}
