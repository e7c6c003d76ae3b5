package io.borough.verticles.storage.outbox;

import io.borough.error.ErrorCode;
import io.borough.impl.message.outbox.OutboxListMessages.DeadLettersRequest;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxRequest;
import io.borough.impl.message.outbox.OutboxListMessages.OutboxesRequest;
import io.borough.impl.message.outbox.OutboxListMessages.QueueAgesRequest;
import io.borough.impl.message.outbox.OutboxMessages.Batch;
import io.borough.impl.message.outbox.OutboxMessages.Batches;
import io.borough.impl.message.outbox.OutboxMessages.BatchesRequest;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.DueMessage;
import io.borough.impl.message.outbox.OutboxMessages.DueMessages;
import io.borough.impl.message.outbox.OutboxMessages.DueMessagesRequest;
import io.borough.impl.message.outbox.OutboxMessages.FloorRequest;
import io.borough.impl.message.outbox.OutboxMessages.Marks;
import io.borough.impl.message.outbox.OutboxMessages.MarksRequest;
import io.borough.impl.message.outbox.OutboxMessages.QueueCursor;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.message.outbox.OutboxMessages.QueuePage;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.message.outbox.OutboxMessages.Queues;
import io.borough.impl.message.outbox.OutboxMessages.QueuesRequest;
import io.borough.impl.message.outbox.OutboxMessages.ReceiverCursors;
import io.borough.impl.message.outbox.OutboxMessages.StoredMarksRequest;
import io.borough.impl.message.outbox.OutboxMessages.WaitingQueue;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.OutboxLayout.Queue;
import io.borough.verticles.storage.query.QueryTable;
import io.borough.verticles.storage.query.QueryTable.Effort;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Reads what the delivery of messages needs of a store: queues, their next messages, and marks. Any thread. */
public final class OutboxQueries {
  /** After so many pointers of the shard, the records of one sender are the shorter way to its due messages. */
  private static final int MAX_POINTERS = 512;
  /** The bytes at which a page of due messages ends: the replicas copy each message when it is released. */
  private static final int DUE_BYTES = 8 << 20;

  private OutboxQueries() {}

  /** Adds the queries that deliver messages, those that sweep marks, and those that list outboxes. */
  public static void addTo(QueryTable<? extends OutboxStore> table) {
    table.add(MarksRequest.class, MarksRequest::shard, Effort.GATHERED, OutboxQueries::marks);
    table.add(BatchesRequest.class, BatchesRequest::shard, Effort.LOOKUP, OutboxQueries::batches);
    table.add(QueuesRequest.class, QueuesRequest::shard, Effort.LOOKUP, OutboxQueries::queues);
    table.add(DueMessagesRequest.class, DueMessagesRequest::shard, Effort.LOOKUP, OutboxQueries::due);
    table.add(StoredMarksRequest.class, StoredMarksRequest::shard, Effort.WALK, FloorQueries::marks);
    table.add(FloorRequest.class, FloorRequest::shard, Effort.WALK, FloorQueries::floor);
    table.add(OutboxRequest.class, OutboxRequest::shard, Effort.PAGE, OutboxPages::messages);
    table.add(DeadLettersRequest.class, DeadLettersRequest::shard, Effort.PAGE, OutboxPages::deadLetters);
    table.add(QueueAgesRequest.class, QueueAgesRequest::shard, Effort.WALK, OutboxSummaries::ages);
    table.add(OutboxesRequest.class, OutboxesRequest::shard, Effort.WALK,
        (store, request) -> OutboxSummaries.list(store, request, table.ticker()));
  }

  /** Reads marks for the turn of a message, which does not begin while its write would be refused. */
  public static Marks marks(OutboxStore store, MarksRequest request) {
    if (store.holdsMessages()) {
      throw ErrorCode.UNAVAILABLE.failure("a backup holds the messages of shard " + request.shard() + " for a moment");
    }
    byte[] prefix = KeyLayout.prefix(request.receiver());
    Marks marks = store.onCurrent(current -> current.use("read marks", db -> {
      List<Long> numbers = new ArrayList<>();
      List<Long> floors = new ArrayList<>();
      for (String sender : request.senders()) {
        long mark = OutboxLayout.numberOf(db.get(OutboxLayout.mark(prefix, sender))); // before the floor is read
        long floor = store.floors().floors().numberOf(sender, request.receiver());
        numbers.add(Math.max(mark, floor - 1));
        floors.add(floor);
      }
      return new Marks(numbers, floors);
    }));
    store.ensureHeld(prefix);
    return marks;
  }

  public static Batches batches(OutboxStore store, BatchesRequest request) {
    store.settle(JournalLayout.OUTBOXES);
    return store.onCurrent(current -> current.use("read messages", db -> {
      List<Batch> batches = new ArrayList<>();
      long bytes = 0;
      for (ReceiverCursors receiver : request.receivers()) {
        long maxBytes = Math.min(request.maxBatchBytes(), request.maxBytes() - bytes);
        BatchReader reader = new BatchReader(db, request, maxBytes);
        batches.add(reader.read(receiver));
        bytes += reader.bytes;
      }
      return new Batches(batches);
    }));
  }

  static Queues queues(OutboxStore store, QueuesRequest request) {
    store.settle(JournalLayout.OUTBOXES);
    QueueName after = request.after();
    byte[] first = after == null ? KeySpace.QUEUE.prefix()
        : KeyLayout.after(OutboxLayout.queue(KeyLayout.prefix(after.sender()), after.receiver()));
    return store.onCurrent(current -> current.use("read the queues of messages", db -> {
      List<WaitingQueue> found = new ArrayList<>();
      try (RangeIterator range = RangeIterator.toEndOfSpace(db, first)) {
        RocksIterator queues = range.first();
        for (; found.size() < request.limit() && queues.isValid(); queues.next()) {
          found.add(new WaitingQueue(OutboxLayout.queueName(queues.key()), KeyLayout.expiresMs(queues.value())));
        }
        queues.status(); // throws after a failure, which looks like the end
      }
      return new Queues(found);
    }));
  }

  static DueMessages due(OutboxStore store, DueMessagesRequest request) {
    byte[] first = store.delayedMessages().from();
    byte[] end = Expiring.MESSAGES.pointersFrom(request.upToMs() + 1);
    if (Arrays.compareUnsigned(first, end) >= 0) {
      return new DueMessages(List.of());
    }
    return store.onCurrent(current -> current.use("read due messages", db -> {
      List<DueMessage> due = new ArrayList<>();
      try (RangeIterator range = new RangeIterator(db, first, end, null)) {
        RocksIterator pointers = range.first();
        long bytes = 0;
        for (int passed = 0; due.size() < request.limit() && bytes < DUE_BYTES && pointers.isValid(); pointers.next()) {
          byte[] pointer = pointers.key();
          byte[] key = Expiring.MESSAGES.pointedTo(pointer);
          if (request.sender() == null || request.sender().equals(OutboxLayout.queueName(key).sender())) {
            int length = Math.max(0, db.get(key, new byte[0])); // of the whole value
            due.add(dueMessage(key, Expiring.MESSAGES.pointerMs(pointer), length));
            bytes += request.sender() == null ? length : 0;
          } else if (++passed == MAX_POINTERS) {
            return dueOfSender(db, request);
          }
        }
        pointers.status();
      }
      return new DueMessages(due);
    }));
  }

  private static DueMessages dueOfSender(ReadableDb db, DueMessagesRequest request) throws RocksDBException {
    byte[] prefix = KeySpace.DELAYED.key(KeyLayout.prefix(request.sender()));
    TreeSet<DueMessage> oldest =
        new TreeSet<>(Comparator.comparingLong(DueMessage::dueMs).thenComparingLong(DueMessage::number));
    try (RangeIterator range = new RangeIterator(db, prefix, KeyLayout.afterAll(prefix), null)) {
      RocksIterator delayed = range.first();
      for (; delayed.isValid(); delayed.next()) {
        byte[] value = delayed.value();
        long dueMs = KeyLayout.expiresMs(value);
        if (dueMs <= request.upToMs()) {
          oldest.add(dueMessage(delayed.key(), dueMs, value.length));
        }
        if (oldest.size() > request.limit()) {
          oldest.pollLast();
        }
      }
      delayed.status();
    }
    return new DueMessages(List.copyOf(oldest));
  }

  private static DueMessage dueMessage(byte[] key, long dueMs, int bytes) {
    return new DueMessage(OutboxLayout.queueName(key), OutboxLayout.number(key), dueMs, bytes);
  }

  /** Reads one receiver's batch. It needs no snapshot: a queue grows at its end, and loses only what has arrived. */
  private static final class BatchReader {
    private final ReadableDb db;
    private final BatchesRequest request;
    private final long maxBytes;
    private int messages;
    private long bytes;

    BatchReader(ReadableDb db, BatchesRequest request, long maxBytes) {
      this.db = db;
      this.request = request;
      this.maxBytes = maxBytes;
    }

    Batch read(ReceiverCursors receiver) throws RocksDBException {
      List<QueuePage> pages = new ArrayList<>();
      int share = Math.max(1, request.maxMessages() / receiver.queues().size());
      for (int i = 0; i < receiver.queues().size() && !isFull(); i++) {
        pages.add(read(receiver.queues().get(i), receiver.receiver(), share));
      }
      return new Batch(pages);
    }

    private boolean isFull() {
      return messages >= request.maxMessages() || bytes >= maxBytes;
    }

    private QueuePage read(QueueCursor cursor, String receiver, int limit) throws RocksDBException {
      byte[] key = OutboxLayout.queue(KeyLayout.prefix(cursor.sender()), receiver);
      byte[] stored = db.get(key);
      Queue queue = stored == null ? null : Queue.of(stored);
      if (queue == null || cursor.after() >= queue.last()) {
        return new QueuePage(List.of(), false, 0);
      } else if (queue.pausedUntilMs() > request.nowMs()) {
        return new QueuePage(List.of(), false, queue.pausedUntilMs());
      }
      DeliveryFailure failure = queue.failure().length() == 0 ? null : DeliveryFailure.of(queue.failure());
      long first = Math.max(queue.first(), cursor.after() + 1);
      byte[] from = OutboxLayout.message(KeySpace.MESSAGE, key, first);
      List<QueuedMessage> found = new ArrayList<>();
      if (first == queue.last()) { // most queues have one message, for which an iterator costs too much
        byte[] only = db.get(from);
        if (only != null) {
          found.add(counted(cursor.sender(), first, only, failure));
        }
        return new QueuePage(found, false, 0);
      }
      byte[] end = OutboxLayout.message(KeySpace.MESSAGE, key, queue.last() + 1);
      try (RangeIterator range = new RangeIterator(db, from, end, null)) {
        RocksIterator each = range.first();
        for (; each.isValid() && found.size() < limit && !isFull(); each.next()) {
          found.add(counted(cursor.sender(), OutboxLayout.number(each.key()), each.value(), failure));
        }
        each.status();
        return new QueuePage(found, each.isValid(), 0);
      }
    }

    private QueuedMessage counted(String sender, long number, byte[] stored, DeliveryFailure failure) {
      QueuedMessage message = new QueuedMessage(sender, number, KeyLayout.userValue(stored),
          failure != null && failure.number() == number ? failure : null);
      messages++;
      bytes += message.bytes();
      return message;
    }
  }
}
