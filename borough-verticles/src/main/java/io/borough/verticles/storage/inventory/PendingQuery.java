package io.borough.verticles.storage.inventory;

import io.borough.ServiceActor;
import io.borough.Timer;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.task.TaskCallbacks;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.PendingMessages.PendingCount;
import io.borough.impl.message.PendingMessages.PendingGroup;
import io.borough.impl.message.PendingMessages.PendingPage;
import io.borough.impl.message.PendingMessages.PendingRequest;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.OwnPartitions;
import io.borough.info.PendingWork.Kind;
import io.borough.verticles.statemachine.task.TaskOutcome;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.OutboxLayout;
import io.borough.verticles.storage.outbox.OutboxLayout.Letter;
import io.borough.verticles.storage.query.PartitionQueries;
import io.borough.verticles.storage.query.QueryTable;
import io.borough.verticles.storage.query.QueryTable.Effort;
import io.borough.verticles.storage.query.ReadableStore;
import io.borough.verticles.storage.rocks.OverlaidRocksDb;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.task.TaskLayout;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Counts one page of a store's timers, messages and tasks. Any thread, with an instance for each page. */
public final class PendingQuery {

  /** In the order in which a message moves through them, so that the count does not miss one that becomes due. */
  private static final List<KeySpace> SPACES =
      List.of(KeySpace.TIMER, KeySpace.DELAYED, KeySpace.MESSAGE, KeySpace.DEAD_LETTER, KeySpace.TASK);

  private static final long PAGE_MS = 10;
  private static final int PAGE_GROUPS = 100;

  private final PendingRequest request;
  private final Arc arc; // null while the store has none
  private final Deadline pageEnd;
  private final Map<PendingGroup, PendingCount> counts = new LinkedHashMap<>();

  private PendingQuery(PendingRequest request, Arc arc, Ticker ticker) {
    this.request = request;
    this.arc = arc;
    this.pageEnd = Deadline.after(ticker, PAGE_MS);
  }

  /** Adds the query of pending work. */
  public static void addTo(QueryTable<?> table) {
    table.add(PendingRequest.class, PendingRequest::shard, Effort.WALK,
        (store, request) -> page(store, request, table.ticker()));
  }

  /** Returns the counts of the next records, of which it reads at least one. */
  public static PendingPage page(ReadableStore store, PendingRequest request, Ticker ticker) {
    store.settle(JournalLayout.values());
    Buffer from = request.from();
    if (from != null && (from.length() == 0 || SPACES.stream().noneMatch(space -> space.id() == from.getByte(0)))) {
      throw ErrorCode.INVALID_ARGUMENT.failure("no page of pending work begins at this key");
    }
    return PartitionQueries.withinArc(store, request.shard(), request.point(), arc -> store.onCurrent(
        current -> current.use("count pending work", db -> new PendingQuery(request, arc, ticker).read(db))));
  }

  private PendingPage read(OverlaidRocksDb db) throws RocksDBException {
    byte[] from = request.from() == null ? startOf(SPACES.get(0)) : request.from().getBytes();
    for (KeySpace space : SPACES.stream().dropWhile(each -> each.id() != from[0]).toList()) {
      try (RangeIterator range = RangeIterator.toEndOfSpace(db, space.id() == from[0] ? from : startOf(space))) {
        RocksIterator records = range.first();
        for (; records.isValid(); records.next()) {
          byte[] key = records.key();
          if (KeyLayout.isBehind(arc, key)) {
            break;
          } else if (arc == null || KeyLayout.isWithin(arc, key)) {
            addRecord(db, space, key, records.value());
          }
          if (counts.size() >= PAGE_GROUPS || pageEnd.hasPassed()) {
            return pageBefore(Buffer.buffer(KeyLayout.after(key)));
          }
        }
        records.status(); // throws after a failure, which looks like the end
      }
    }
    return pageBefore(null);
  }

  private byte[] startOf(KeySpace space) {
    return space.key(KeyLayout.from(request.point()));
  }

  private PendingPage pageBefore(Buffer next) {
    return new PendingPage(request.shard(), List.copyOf(counts.values()), next, arc == null ? null : arc.last());
  }

  private void addRecord(OverlaidRocksDb db, KeySpace space, byte[] key, byte[] value) throws RocksDBException {
    String holder = KeyLayout.partition(key);
    switch (space) {
      case TIMER -> {
        if (KeyLayout.expiresMs(value) != ImportFlag.AT_MS) {
          PayloadParts payload = StoredTimer.of(KeyLayout.userValue(value)).payload();
          add(Kind.TIMER, holder, header(payload, Timer.CALLS_METHOD) == null ? null : methodOf(payload), holder);
        }
      }
      case TASK -> {
        if (KeyLayout.userKey(key).length() > 0) { // the record without a key is the partition's number of tasks
          StoredTask task = TaskLayout.taskOf(key, value);
          add(task.ended() ? Kind.TASK_RESULT : Kind.TASK, holder, task.name(), holder);
          if (task.name().contains(".")) { // as each task of an interface has
            callbacksOf(db, key).methods().forEach(method -> add(Kind.CALLBACK, holder, method, holder));
          }
        }
      }
      case DEAD_LETTER -> {
        Letter letter = Letter.of(value);
        addMessage(Kind.DEAD_LETTER, holder, letter.receiver(), letter.message());
      }
      default -> addMessage(Kind.MESSAGE, holder, OutboxLayout.queueName(key).receiver(), KeyLayout.userValue(value));
    }
  }

  /** Reads a task again, together with its content: that may have become an outcome since the iterator was made. */
  private static TaskCallbacks callbacksOf(OverlaidRocksDb db, byte[] key) throws RocksDBException {
    List<byte[]> both = db.multiGetAsList(List.of(key, TaskLayout.content(key))); // of one moment
    if (both.get(0) == null || both.get(1) == null) {
      return TaskCallbacks.NONE;
    }
    Buffer content = KeyLayout.userValue(both.get(1));
    return Objects.requireNonNullElse(TaskLayout.taskOf(key, both.get(0)).ended() ? TaskOutcome.of(content).callbacks()
        : TaskRules.callbacksOf(content), TaskCallbacks.NONE);
  }

  private void addMessage(Kind kind, String holder, String receiver, Buffer encoded) {
    StoredMessage message = StoredMessage.of(encoded);
    PayloadParts undo = message.onRefusal();
    if (message.question() != null) {
      boolean returns = message.isResult() || message.refusal() != null;
      message.question().callbacks().methods()
          .forEach(method -> add(Kind.CALLBACK, returns ? receiver : holder, method, holder));
      if (returns && message.question().callback() != null) {
        return;
      } else if (message.isResult()) {
        add(kind, receiver, methodOf(undo), holder);
        return;
      }
    }
    if (message.refusal() != null) { // on its way back, so the receiver is the partition that has sent it
      add(Kind.REFUSAL, receiver, undo == null ? null : methodOf(undo), holder);
      return;
    }
    add(kind, receiver, methodOf(message.payload()), holder);
    if (undo != null) {
      add(Kind.REFUSAL, holder, methodOf(undo), holder);
    }
  }

  private void add(Kind kind, String called, String name, String holder) {
    String asked = request.pattern();
    if (NamePattern.longest(List.of(asked), called) != null && OwnPartitions.isSwept(asked, called)) {
      String deployed = NamePattern.longest(request.patterns(), called);
      PendingGroup group =
          new PendingGroup(deployed != null && NamePattern.isLonger(deployed, asked) ? deployed : asked, kind, name);
      counts.merge(group, new PendingCount(group, 1, holder), PendingCount::plus);
    }
  }

  private static String methodOf(PayloadParts payload) {
    String method = header(payload, ServiceActor.METHOD);
    return method == null ? null : StoredTimer.shortened(method); // an application may set the header to any text
  }

  private static String header(PayloadParts payload, String name) {
    for (PayloadHeader header : payload.headers()) {
      if (header.name().equalsIgnoreCase(name)) {
        return header.value();
      }
    }
    return null;
  }
}
