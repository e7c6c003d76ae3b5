package io.borough.verticles.storage.outbox;

import static io.borough.verticles.storage.format.KeySpace.DEAD_LETTER;

import io.borough.OutboxMessage;
import io.borough.OutboxSummary;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.outbox.OutboxListMessages.ListedOutbox;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxesPage;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxesRequest;
import io.borough.impl.message.outbox.OutboxListMessages.QueueAges;
import io.borough.impl.message.outbox.OutboxListMessages.QueueAgesRequest;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.topology.Arc;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.OutboxLayout.Queue;
import io.borough.verticles.storage.query.PartitionQueries;
import io.borough.verticles.storage.query.PartitionWalk;
import io.borough.verticles.storage.query.ReadableStore;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Finds the outboxes of a store, and measures how long their queues have waited. Any thread. */
public final class OutboxSummaries {
  private static final int MAX_LISTED = 1_000;
  private static final long MAX_NANOS = 100_000_000; // for one page: its caller waits 1.5 s at most

  private OutboxSummaries() {}

  /** The ages of the first messages of some queues. */
  private static final class Ages {
    private final long nowMs;
    private final long longestWaitMs;
    private final Set<String> withStuck = new LinkedHashSet<>(); // the first few senders
    private int stuck;
    private long oldestMs;
    private long unstuckMs;

    Ages(long nowMs, long longestWaitMs) {
      this.nowMs = nowMs;
      this.longestWaitMs = longestWaitMs;
    }

    void add(ReadableDb db, byte[] key, Queue queue) throws RocksDBException {
      try (RangeIterator range = new RangeIterator(db, OutboxLayout.message(KeySpace.MESSAGE, key, queue.first()),
          OutboxLayout.message(KeySpace.MESSAGE, key, queue.last() + 1), null)) {
        RocksIterator first = range.first();
        first.status(); // throws after a failure, which looks like the end
        if (first.isValid()) { // otherwise the queue's messages have arrived meanwhile
          long ageMs = Math.min(longestWaitMs, nowMs - KeyLayout.expiresMs(first.value()));
          DeliveryFailure failure = queue.failureOf(OutboxLayout.number(first.key()));
          oldestMs = Math.max(oldestMs, ageMs);
          if (ageMs >= OutboxMessage.STUCK_AGE.toMillis()
              || failure != null && failure.failures() >= OutboxMessage.STUCK_FAILURES) {
            stuck++;
            if (withStuck.size() < Affected.MAX_NAMED) {
              withStuck.add(OutboxLayout.queueName(key).sender());
            }
          } else {
            unstuckMs = Math.max(unstuckMs, ageMs);
          }
        }
      }
    }
  }

  /** Returns the ages of the next queues of the shard's partitions. */
  public static QueueAges ages(ReadableStore store, QueueAgesRequest request) {
    store.settle(JournalLayout.OUTBOXES);
    QueueName after = request.after();
    Arc arc = store.arc();
    byte[] first = after == null ? startOf(KeySpace.QUEUE, arc)
        : KeyLayout.after(OutboxLayout.queue(KeyLayout.prefix(after.sender()), after.receiver()));
    return store.onCurrent(current -> current.use("read the ages of messages", db -> {
      Ages ages = new Ages(request.nowMs(), request.longestWaitMs());
      List<String> withLetters = after == null ? withDeadLetters(db, arc) : List.of();
      try (RangeIterator range = RangeIterator.toEndOfSpace(db, first)) {
        RocksIterator queues = range.first();
        for (int read = 1; queues.isValid() && !KeyLayout.isBehind(arc, queues.key()); read++, queues.next()) {
          ages.add(db, queues.key(), Queue.of(queues.value()));
          if (read >= request.limit()) {
            return new QueueAges(ages.stuck, ages.oldestMs, ages.unstuckMs, OutboxLayout.queueName(queues.key()),
                List.copyOf(ages.withStuck), withLetters);
          }
        }
        queues.status();
      }
      return new QueueAges(ages.stuck, ages.oldestMs, ages.unstuckMs, null, List.copyOf(ages.withStuck), withLetters);
    }));
  }

  /** Returns the key before an arc's records. A store has others too until a split has ended. */
  private static byte[] startOf(KeySpace space, Arc arc) {
    return arc == null ? space.prefix() : space.key(KeyLayout.from(arc.first()));
  }

  /** Returns the first few partitions that have dead letters, with one seek for each. */
  private static List<String> withDeadLetters(ReadableDb db, Arc arc) throws RocksDBException {
    List<String> names = new ArrayList<>();
    try (RangeIterator range = RangeIterator.toEndOfSpace(db, startOf(DEAD_LETTER, arc))) {
      RocksIterator letters = range.first();
      while (letters.isValid() && !KeyLayout.isBehind(arc, letters.key()) && names.size() < Affected.MAX_NAMED) {
        String partition = KeyLayout.partition(letters.key());
        names.add(partition);
        letters.seek(KeyLayout.afterAll(DEAD_LETTER.key(KeyLayout.prefix(partition))));
      }
      letters.status();
    }
    return names;
  }

  /** Returns the next outboxes; perhaps none, although there are more. */
  public static OutboxesPage list(ReadableStore store, OutboxesRequest request, Ticker ticker) {
    store.settle(JournalLayout.OUTBOXES);
    long untilNanos = ticker.nanos() + MAX_NANOS;
    return PartitionQueries.withinArc(store, request.shard(), request.point(), arc -> store.onCurrent(current ->
        current.use("list outboxes", db -> list(db, arc, request, () -> ticker.nanos() - untilNanos >= 0))));
  }

  private static OutboxesPage list(ReadableDb db, Arc arc, OutboxesRequest request, BooleanSupplier isLate)
      throws RocksDBException {
    Long end = arc == null ? null : arc.last();
    List<KeySpace> spaces = List.of(request.all() ? KeySpace.OUTBOX_COUNT : KeySpace.QUEUE, DEAD_LETTER);
    List<ListedOutbox> found = new ArrayList<>();
    String last;
    try (PartitionWalk partitions = new PartitionWalk(db, spaces, request.point(), request.after())) {
      do {
        byte[] next = partitions.next();
        if (next == null || KeyLayout.isBehind(arc, next)) {
          return new OutboxesPage(request.shard(), found, null, end);
        }
        last = KeyLayout.partition(next);
        if (last.startsWith(request.prefix()) && (arc == null || KeyLayout.isWithin(arc, next))) {
          ListedOutbox outbox = summary(db, last, request);
          if (request.all() || outbox.deadLetters() > 0 || outbox.stuckQueues() > 0) {
            found.add(outbox);
          }
        }
      } while (found.size() < Math.min(request.limit(), MAX_LISTED) && !isLate.getAsBoolean());
    }
    return new OutboxesPage(request.shard(), found, last, end);
  }

  private static ListedOutbox summary(ReadableDb db, String partition, OutboxesRequest request)
      throws RocksDBException {
    byte[] prefix = KeyLayout.prefix(partition);
    Ages ages = new Ages(request.nowMs(), Objects.requireNonNullElse(request.longestWaitMs(), Long.MAX_VALUE));
    int dead = 0;
    RangeIterator.forEach(db, KeySpace.QUEUE.key(prefix), queue -> ages.add(db, queue.key(), Queue.of(queue.value())));
    byte[] first = DEAD_LETTER.key(prefix);
    try (RangeIterator ofLetters = new RangeIterator(db, first, KeyLayout.afterAll(first), null)) {
      RocksIterator letters = ofLetters.first();
      for (; letters.isValid() && dead < OutboxSummary.MAX_COUNTED; letters.next()) {
        dead++;
      }
      letters.status();
    }
    long size = OutboxLayout.numberOf(db.get(OutboxLayout.count(prefix)));
    return new ListedOutbox(partition, size, dead, ages.stuck, ages.oldestMs);
  }
}
