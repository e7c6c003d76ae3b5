package io.borough.verticles.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A bank is backed up during its {@link Transfers}. Each complete backup is read from its files. It has the payments
 * that were acknowledged before it was asked for, and passes the bank's audit with its messages in flight.
 */
final class Backups implements Workload {

  private static final String PREFIX = "saved/";

  private final Transfers transfers = new Transfers(PREFIX);
  private final Path folder;
  private final Map<Long, Set<Long>> payments = new TreeMap<>(); // by the number of each backup that was read
  private int inFlight;

  Backups(Path folder) {
    this.folder = folder;
  }

  @Override
  public void configure(BoroughOptions options) {
    if (options.getRole() != Role.CLIENT) {
      options.getBackup().setTo(folder.toString()).setKeep(3);
    }
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return transfers.deploy(node, vertx);
  }

  @Override
  public void start(Users users) {
    transfers.start(users);
    users.repeat("backup", 4_000, (node, id) -> {
      auditNew(users);
      transfers.payers().surge(20, 100); // so that messages cross between the shards' checkpoints
      List<Long> required = transfers.acknowledged();
      return node.admin().backup().map(backup -> {
        auditNew(users);
        assertThat(payments).as("the backups in the target").containsKey(backup.number());
        assertThat(required.stream().filter(each -> !payments.get(backup.number()).contains(each)))
            .as("the payments that backup %d lacks", backup.number()).isEmpty();
        return "number " + backup.number();
      });
    }, ErrorCode.BACKUP_FAILED);
  }

  private void auditNew(Users users) {
    try (BackupTarget target = new BackupTarget(BackupStores.open("backup.to", folder.toString()))) {
      for (BackupId id : Files.exists(folder) ? target.ids() : List.<BackupId>of()) {
        payments.computeIfAbsent(id.number(), unread -> {
          users.cluster().world().trace().add("users", "audit backup " + id.number());
          SavedBank bank = new SavedBank(PREFIX, target, id, users.cluster().folder().resolve("download"));
          inFlight += bank.deliverMessages();
          return bank.journals().audit().stream().map(Payment::id).collect(Collectors.toSet());
        });
      }
    }
  }

  @Override
  public String verify(Users users) {
    auditNew(users);
    return payments.size() + " backups with " + inFlight + " messages in flight, of " + transfers.verify(users);
  }
}
