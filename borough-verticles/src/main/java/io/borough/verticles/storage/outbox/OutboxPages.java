package io.borough.verticles.storage.outbox;

import io.borough.impl.message.outbox.OutboxListMessages.DeadLettersPage;
import io.borough.impl.message.outbox.OutboxListMessages.DeadLettersRequest;
import io.borough.impl.message.outbox.OutboxListMessages.ListedLetter;
import io.borough.impl.message.outbox.OutboxListMessages.ListedMessage;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxPage;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxPlace;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxRequest;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.OutboxLayout.Letter;
import io.borough.verticles.storage.outbox.OutboxLayout.Queue;
import io.borough.verticles.storage.query.ReadableStore;
import io.borough.verticles.storage.rocks.OverlaidRocksDb;
import io.borough.verticles.storage.rocks.RangeIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;

/** Reads one page of a partition's messages or dead letters. Any thread, with an instance for each page. */
public final class OutboxPages {
  private static final int MAX_ITEMS = 1_000;
  private static final int PAGE_BYTES = 1 << 20;

  private final OverlaidRocksDb db;
  private final byte[] prefix;
  private final int limit;
  private int items;
  private long bytes;
  private boolean more;

  private OutboxPages(OverlaidRocksDb db, byte[] prefix, int limit) {
    this.db = db;
    this.prefix = prefix;
    this.limit = Math.min(limit, MAX_ITEMS);
  }

  public static OutboxPage messages(ReadableStore store, OutboxRequest request) {
    store.settle(JournalLayout.OUTBOXES);
    byte[] prefix = KeyLayout.prefix(request.partition());
    OutboxPage page = store.onCurrent(current -> current.use("list messages",
        db -> new OutboxPages(db, prefix, request.limit()).messages(request.after())));
    store.ensureHeld(prefix);
    return page;
  }

  public static DeadLettersPage deadLetters(ReadableStore store, DeadLettersRequest request) {
    byte[] prefix = KeyLayout.prefix(request.partition());
    DeadLettersPage page = store.onCurrent(current -> current.use("list dead letters",
        db -> new OutboxPages(db, prefix, request.limit()).deadLetters(request.after())));
    store.ensureHeld(prefix);
    return page;
  }

  private OutboxPage messages(OutboxPlace after) throws RocksDBException {
    List<ListedMessage> found = new ArrayList<>();
    Snapshot snapshot = db.getSnapshot(); // a message that is released meanwhile must be in one of the two spaces
    try {
      boolean isAmongDelayed = after != null && after.delayed();
      if (!isAmongDelayed) {
        addQueued(after, snapshot, found);
      }
      addDelayed(isAmongDelayed ? after : null, snapshot, found);
    } finally {
      db.releaseSnapshot(snapshot);
    }
    return new OutboxPage(found, more);
  }

  /** Goes from queue to queue, whose bounds keep the iterators off the records of removed messages. */
  private void addQueued(OutboxPlace after, Snapshot snapshot, List<ListedMessage> found) throws RocksDBException {
    byte[] all = KeySpace.QUEUE.key(prefix);
    byte[] first = after == null ? all : OutboxLayout.queue(prefix, after.receiver());
    read(first, KeyLayout.afterAll(all), snapshot, (key, value) -> {
      Queue queue = Queue.of(value);
      byte[] from = after != null && Arrays.equals(key, first) && after.number() >= queue.first()
          ? KeyLayout.after(OutboxLayout.message(KeySpace.MESSAGE, key, after.number()))
          : OutboxLayout.message(KeySpace.MESSAGE, key, queue.first());
      read(from, OutboxLayout.message(KeySpace.MESSAGE, key, queue.last() + 1), snapshot, (message, stored) -> {
        DeliveryFailure failure = queue.failureOf(OutboxLayout.number(message));
        if (take(stored.length + (failure == null ? 0 : value.length) + key.length)) {
          found.add(listed(message, stored, failure, failure == null ? 0 : queue.pausedUntilMs()));
        }
      });
    });
  }

  private void addDelayed(OutboxPlace after, Snapshot snapshot, List<ListedMessage> found) throws RocksDBException {
    byte[] all = KeySpace.DELAYED.key(prefix);
    byte[] first = after == null ? all : KeyLayout.after(
        OutboxLayout.message(KeySpace.DELAYED, OutboxLayout.queue(prefix, after.receiver()), after.number()));
    read(first, KeyLayout.afterAll(all), snapshot, (key, stored) -> {
      if (take(stored.length + key.length)) {
        found.add(listed(key, stored, null, 0));
      }
    });
  }

  private static ListedMessage listed(byte[] key, byte[] stored, DeliveryFailure failure, long pausedUntilMs) {
    OutboxPlace place = new OutboxPlace(key[0] == KeySpace.DELAYED.id(), OutboxLayout.queueName(key).receiver(),
        OutboxLayout.number(key));
    return new ListedMessage(place, KeyLayout.userValue(stored), KeyLayout.expiresMs(stored), failure, pausedUntilMs);
  }

  private DeadLettersPage deadLetters(long after) throws RocksDBException {
    List<ListedLetter> found = new ArrayList<>();
    byte[] end = KeyLayout.afterAll(KeySpace.DEAD_LETTER.key(prefix));
    read(KeyLayout.after(OutboxLayout.deadLetter(prefix, after)), end, null, (key, stored) -> {
      if (take(stored.length)) {
        Letter letter = Letter.of(stored);
        found.add(new ListedLetter(letter.receiver(), letter.message(), letter.refusal()));
      }
    });
    return new DeadLettersPage(found, more);
  }

  /** Counts an item and returns true, unless the page is full. */
  private boolean take(int itemBytes) {
    more = items >= limit || bytes >= PAGE_BYTES;
    items++;
    bytes += itemBytes;
    return !more;
  }

  private interface RecordReader {
    void read(byte[] key, byte[] value) throws RocksDBException;
  }

  /** Reads the records of a range, until one has not fitted into the page. */
  private void read(byte[] first, byte[] end, Snapshot snapshot, RecordReader reader) throws RocksDBException {
    if (more || Arrays.compareUnsigned(first, end) >= 0) {
      return;
    }
    try (RangeIterator range = new RangeIterator(db, first, end, snapshot)) {
      RocksIterator records = range.first();
      for (; !more && records.isValid(); records.next()) {
        reader.read(records.key(), records.value());
      }
      records.status(); // throws after a failure, which looks like the end
    }
  }
}
