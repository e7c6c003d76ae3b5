package io.borough.verticles.storage.stopped;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.erasure.ErasureStep;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.topology.FeatureLevel;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.storage.RocksStore;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.OutboxLayout;
import io.borough.verticles.storage.query.NameSearch;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.RangeIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Removes erased data from a {@link StoreSeed}. It applies commands as if the log had further entries, so that counts
 * and pointers stay right. One thread; blocks on the disk.
 */
public final class SeedEraser {
  private static final int LEVEL = FeatureLevel.LEVEL_11;
  private static final int ENTRY_COMMANDS = 64; // each may read a message of a mebibyte

  private final RocksStore store;
  private final List<CommandBatch.Item> pending = new ArrayList<>();

  public SeedEraser(StoreSeed seed) {
    store = seed.store();
    store.memory().erasures().liftBound();
  }

  /** Returns the names of the partitions at some points of the ring, if the store has anything of them. */
  public Set<String> partitionsAt(Set<Long> points) {
    return points.isEmpty() ? Set.of() : read(db -> NameSearch.at(db, points));
  }

  /** Returns the names of the partitions that begin with a text and have entries. */
  public Set<String> partitionsOf(String prefix) {
    return read(db -> NameSearch.of(db, prefix));
  }

  /** Passes on the entries of a partition in a range. */
  public void scan(String partition, KeyRange keys, Consumer<Entry> entries) {
    byte[] prefix = KeyLayout.prefix(partition);
    byte[] first = KeyLayout.key(prefix, keys.startInclusive());
    read(db -> RangeIterator.forEach(db, first, KeyLayout.end(prefix, keys.endExclusive()), each -> {
      byte[] value = each.value();
      entries.accept(new Entry(KeyLayout.userKey(each.key()), KeyLayout.userValue(value), KeyLayout.revision(value)));
    }));
  }

  /**
   * Removes the queued messages, delayed messages and dead letters between some partitions, and returns their number. A
   * queue goes as a whole, so no message is left that would wait for a removed one.
   *
   * @param isDropped takes the sender and the receiver
   */
  public long dropMessages(BiPredicate<String, String> isDropped) {
    long before = messages();
    forEach(KeySpace.DELAYED, (key, value) -> {
      QueueName queue = OutboxLayout.queueName(key);
      if (isDropped.test(queue.sender(), queue.receiver())) {
        write(queue.sender(),
            new OutboxChange.Release(queue.receiver(), OutboxLayout.number(key), KeyLayout.expiresMs(value)));
      }
    });
    forEach(KeySpace.QUEUE, (key, value) -> {
      QueueName queue = OutboxLayout.queueName(key);
      if (isDropped.test(queue.sender(), queue.receiver())) {
        write(queue.sender(), new OutboxChange.RemoveArrived(queue.receiver(), OutboxLayout.Queue.of(value).last()));
      }
    });
    forEach(KeySpace.DEAD_LETTER, (key, value) -> {
      if (isDropped.test(KeyLayout.partition(key), OutboxLayout.Letter.of(value).receiver())) {
        write(KeyLayout.partition(key), new OutboxChange.EndDeadLetter(OutboxLayout.number(key), false));
      }
    });
    return before - messages();
  }

  private long messages() {
    OutboxTotals totals = store.outboxTotals();
    return totals.queued() + totals.delayed() + totals.dead();
  }

  /** Visits the records of a space, and applies what the visitor has written. */
  private void forEach(KeySpace space, BiConsumer<byte[], byte[]> visitor) {
    read(db -> RangeIterator.forEach(db, space.prefix(), each -> visitor.accept(each.key(), each.value())));
    flush();
  }

  private <T> T read(GuardedRocksDb.Access<T> access) {
    store.settle(JournalLayout.values());
    return store.onCurrent(current -> current.use("find erased data", access));
  }

  /** Changes a partition, by {@link #finish} at the latest. */
  public void write(String partition, Mutation change) {
    pending.add(new CommandBatch.Item(null, Command.of(partition, change).toBytes()));
    if (pending.size() == ENTRY_COMMANDS) {
      flush();
    }
  }

  private void flush() {
    if (!pending.isEmpty()) {
      apply(new CommandBatch(store.timeMs(), List.copyOf(pending)).toBytes(LEVEL));
      pending.clear();
    }
  }

  private void apply(byte[] entry) {
    for (CommandResult result : store.apply(store.appliedTerm(), store.appliedIndex() + 1, entry)) {
      if (result.status() != CommandResult.Status.APPLIED) {
        throw new IllegalStateException("a removal of erased data had the result " + result.status());
      }
    }
  }

  /**
   * Sweeps for all open erasures, and frees the files of all that was removed or overwritten. Needs space for a second
   * copy of them. The replies in sessions go too, since they name no partition, and their callers belong to the former
   * cluster. The cluster that starts from the store completes the erasures.
   */
  public void finish() {
    flush();
    store.memory().replies().expireAll();
    do {
      apply(LogEntry.erasure(LEVEL, store.timeMs(), ErasureStep.SWEEP));
    } while (!store.erasures().stream().allMatch(OpenErasure::isSwept));
    store.rewriteAll();
  }
}
