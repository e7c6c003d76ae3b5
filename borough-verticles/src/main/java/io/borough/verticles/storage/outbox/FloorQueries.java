package io.borough.verticles.storage.outbox;

import io.borough.error.ErrorCode;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.outbox.MessageFloor;
import io.borough.impl.command.outbox.MessageFloor.OpenQueue;
import io.borough.impl.command.outbox.OutboxSweep.Mark;
import io.borough.impl.message.outbox.OutboxMessages.FloorPage;
import io.borough.impl.message.outbox.OutboxMessages.FloorRequest;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.message.outbox.OutboxMessages.StoredMark;
import io.borough.impl.message.outbox.OutboxMessages.StoredMarks;
import io.borough.impl.message.outbox.OutboxMessages.StoredMarksRequest;
import io.borough.impl.topology.PartitionHash;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.query.PartitionQueries;
import io.borough.verticles.storage.rocks.RangeIterator;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksIterator;

/** Reads what a sweep of marks needs: the marks of the receivers' store, and the floor of the senders'. Any thread. */
public final class FloorQueries {
  private FloorQueries() {}

  public static StoredMarks marks(OutboxStore store, StoredMarksRequest request) {
    Mark after = request.after();
    byte[] first = after == null ? KeySpace.MARK.prefix()
        : KeyLayout.after(OutboxLayout.mark(KeyLayout.prefix(after.receiver()), after.sender()));
    return store.onCurrent(current -> current.use("list marks", db -> {
      List<StoredMark> found = new ArrayList<>();
      try (RangeIterator range = RangeIterator.toEndOfSpace(db, first)) {
        RocksIterator marks = range.first();
        for (; found.size() < request.limit() && marks.isValid(); marks.next()) {
          byte[] key = marks.key();
          byte[] value = marks.value();
          found.add(new StoredMark(new Mark(KeyLayout.partition(key), KeyLayout.userKey(key).toString()),
              OutboxLayout.numberOf(value), KeyLayout.revision(value)));
        }
        marks.status(); // throws after a failure, which looks like the end
      }
      return new StoredMarks(found);
    }));
  }

  /**
   * Returns the floor of a page of queues. The revision is read first, so each message that the queues lack has either
   * arrived, or gets a higher number. That holds for delayed messages and dead letters too, which get new numbers.
   *
   * <p>The child of a split continues from the revision of the narrowing. So the arc must be whole during the read.
   */
  public static FloorPage floor(OutboxStore store, FloorRequest request) {
    QueueName after = request.after();
    byte[] first = after == null ? KeySpace.QUEUE.prefix()
        : KeyLayout.after(OutboxLayout.queue(KeyLayout.prefix(after.sender()), after.receiver()));
    return PartitionQueries.withinArc(store, request.shard(), request.point(), arc -> {
      if (arc == null || store.untrimmed() != null) {
        throw ErrorCode.UNAVAILABLE.failure("shard " + request.shard() + " does not know all its partitions yet");
      }
      long skipped = store.floors().skipped(); // first, so that the revision includes the entry that set it
      long next = (store.settledRevision(JournalLayout.OUTBOXES) + skipped + 1) * OutboxChange.MAX_MESSAGES;
      return store.onCurrent(current -> current.use("read the floor of messages", db -> {
        List<OpenQueue> open = new ArrayList<>();
        QueueName last = null;
        try (RangeIterator range = RangeIterator.toEndOfSpace(db, first)) {
          RocksIterator queues = range.first();
          for (int read = 1; last == null && queues.isValid(); read++, queues.next()) {
            QueueName name = OutboxLayout.queueName(queues.key());
            long receiver = PartitionHash.of(name.receiver());
            if (request.receivers().hasPoint(receiver)) {
              long number = OutboxLayout.Queue.of(queues.value()).first();
              open.add(new OpenQueue(PartitionHash.of(name.sender()), receiver, number));
            }
            last = read >= request.limit() ? name : null;
          }
          queues.status();
        }
        return new FloorPage(new MessageFloor(arc.first(), arc.last(), next, open).naming(request.maxNamed()), last);
      }));
    });
  }
}
