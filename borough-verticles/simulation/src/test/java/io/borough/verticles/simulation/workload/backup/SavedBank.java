package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.codec.Codec;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.LogFile;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.backup.store.TargetLog;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.history.Journals;
import io.borough.verticles.kit.history.Ledger.Effect;
import io.borough.verticles.kit.history.Ledger.Line;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.MessageFloors;
import io.borough.verticles.storage.outbox.OutboxLayout;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadOnlyRocksDb;
import io.borough.verticles.storage.stopped.StoreSeed;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;

/** The ledgers, messages and marks of a bank, as the files of a backup have them. */
final class SavedBank {

  private static final Codec<Line> LINE = StateCodecs.of(Line.class);
  private static final Codec<Long> BALANCE = StateCodecs.of(Long.class);

  private final String prefix;
  private final Journals journals = new Journals();
  private final List<Waiting> messages = new ArrayList<>();
  private final Map<Buffer, Long> marks = new HashMap<>(); // by their keys
  private final Map<Arc, MessageFloors> floors = new LinkedHashMap<>(); // by their receivers

  /** A message in an outbox. One that is delayed has no place in its queue yet, and has the highest number. */
  private record Waiting(QueueName queue, long number, StoredMessage message) {}

  /** Reads a backup and the moments that follow it, shard by shard through a folder that does not exist. */
  SavedBank(String prefix, BackupTarget target, BackupId id, List<MomentId> moments, Path scratch) {
    this.prefix = prefix;
    try {
      Manifest backup = target.manifest(id);
      for (Manifest.Shard shard : backup.shards()) {
        Path checkpoint = Files.createDirectories(scratch.resolve(shard.shard().toString()).resolve("checkpoint"));
        for (BackupFile file : shard.files()) {
          target.download(id, file, checkpoint.resolve(file.name()));
        }
        replay(target.log(), moments, shard.shard(), backup.arcOf(shard), checkpoint);
        DurableFiles.delete(scratch);
      }
    } catch (IOException | RocksDBException e) {
      throw new AssertionError("backup " + id + " cannot be read", e);
    }
  }

  /** Reads the state that the log leads to, trimmed as by a restore, of a shard and of those that split from it. */
  private void replay(TargetLog log, List<MomentId> moments, ShardId shard, Arc first, Path base)
      throws IOException, RocksDBException {
    Arc arc = first;
    try (StoreSeed store = StoreSeed.make(shard, base.resolveSibling("store"), base)) {
      for (MomentId id : moments) {
        Moment moment = log.moment(id);
        Moment.Cut cut = moment.cut(shard);
        for (Moment.Split split : moment.splits()) {
          if (split.parent().equals(shard) && arc.hasPoint(split.point())) {
            apply(log, moment, cut, split.index(), store);
            Path seed = Files.createDirectory(base.resolveSibling(split.child().toString())).resolve("checkpoint");
            store.snapshot(seed);
            replay(log, moments.subList(moments.indexOf(id), moments.size()), split.child(),
                new Arc(split.point(), arc.last(), 0, List.of(), List.of()), seed);
            arc = new Arc(arc.first(), split.point() - 1, 0, List.of(), List.of());
          }
        }
        apply(log, moment, cut, cut.index(), store);
        assertThat(store.digest()).as("the digest of shard %s at moment %s", shard, id).isEqualTo(cut.digest());
      }
      assertThat(store.storedArc().mismatch(arc)).as("what is wrong with the arc of shard %s", shard).isNull();
      store.fit(arc);
      store.snapshot(base.resolveSibling("replayed"));
    }
    read(base.resolveSibling("replayed"));
  }

  private static void apply(TargetLog log, Moment moment, Moment.Cut cut, long lastIndex, StoreSeed store) {
    if (cut.log() != null) {
      try (LogFile.Reader entries = log.open(moment, cut)) {
        Stream.generate(entries::next).takeWhile(entry -> entry != null && entry.index() <= lastIndex)
            .filter(entry -> entry.index() > store.index())
            .forEach(entry -> store.apply(entry.term(), entry.index(), entry.commands()));
      }
    }
  }

  private void read(Path store) throws RocksDBException {
    try (Options options = new Options().setMaxFileOpeningThreads(1);
        ReadOnlyRocksDb db = ReadOnlyRocksDb.open(options, store)) {
      byte[] storedFloors = db.get(OutboxLayout.FLOORS_KEY);
      if (storedFloors != null) {
        floors.put(GuardedRocksDb.arcOf(db.get(KeyLayout.ARC_KEY), store), MessageFloors.of(storedFloors));
      }
      for (KeySpace space : List.of(KeySpace.ENTRY, KeySpace.MARK, KeySpace.MESSAGE, KeySpace.DELAYED)) {
        RangeIterator.forEach(db, space.prefix(), record -> {
          if (KeyLayout.partition(record.key()).startsWith(prefix)) {
            add(space, record.key(), record.value());
          }
        });
      }
    }
  }

  private void add(KeySpace space, byte[] key, byte[] stored) {
    Buffer value = KeyLayout.userValue(stored);
    if (space == KeySpace.MARK) {
      marks.put(Buffer.buffer(key), OutboxLayout.numberOf(stored));
    } else if (space == KeySpace.MESSAGE || space == KeySpace.DELAYED) {
      messages.add(new Waiting(OutboxLayout.queueName(key),
          space == KeySpace.DELAYED ? Long.MAX_VALUE : OutboxLayout.number(key), StoredMessage.of(value)));
    } else if (KeyLayout.userKey(key).toString().startsWith(":journal/")) {
      journals.add(LINE.decode(value));
    } else if (KeyLayout.userKey(key).toString().equals(":balance")) {
      journals.addBalance(BALANCE.decode(value));
    }
  }

  /** Books the messages that would take effect after a restore, and returns how many they are. */
  int deliverMessages() {
    messages.removeIf(each -> each.number() <= marks.getOrDefault(
        Buffer.buffer(OutboxLayout.mark(KeyLayout.prefix(each.queue().receiver()), each.queue().sender())), 0L));
    floors.forEach((receivers, stored) -> messages.removeIf(each -> receivers.contains(each.queue().receiver())
        && each.number() < stored.numberOf(each.queue().sender(), each.queue().receiver())));
    messages.sort(Comparator.comparing(each -> each.message().refusal() == null)); // refusals are on their way back
    for (Waiting each : messages) {
      Payment payment = each.message().payload().body().toJsonObject().mapTo(Payment.class);
      journals.add(new Line(payment.refused() ? Effect.UNDONE : Effect.CREDITED, payment));
      journals.addBalance(payment.cents());
    }
    return messages.size();
  }

  Journals journals() {
    return journals;
  }
}
