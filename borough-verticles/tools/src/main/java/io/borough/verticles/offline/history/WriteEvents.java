package io.borough.verticles.offline.history;

import io.borough.KeyRange;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.borough.impl.command.TaskCondition;
import io.borough.verticles.offline.history.Event.Kind;
import io.borough.verticles.storage.stopped.AppliedWrite;
import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;

/** Tells what a write has done. Stored replies and the leader's notes on deliveries and attempts are left out. */
public final class WriteEvents implements EncodedCommand.Visitor<RuntimeException> {
  private final AppliedWrite write;
  private final FormerValues former; // null when they are not shown
  private final Consumer<Event> events;

  private WriteEvents(AppliedWrite write, FormerValues former, Consumer<Event> events) {
    this.write = write;
    this.former = former;
    this.events = events;
  }

  /** Passes on the events of a write, in their order. */
  public static void of(AppliedWrite write, Consumer<Event> events) {
    of(write, null, events);
  }

  /** Passes on the events with the former values of declared state, which must see each write of their partition. */
  public static void of(AppliedWrite write, FormerValues former, Consumer<Event> events) {
    write.expired().forEach(expired -> events.accept(new Event(Kind.EXPIRE).key("key", expired.key())));
    if (write.command() == null) {
      return;
    }
    for (Condition condition : write.command().conditions()) {
      if (endedTask(condition) != null) {
        events.accept(new Event(Kind.END_TASK).text("key", endedTask(condition)));
      }
    }
    write.command().forEach(new WriteEvents(write, former, events));
  }

  /** Returns the key of the task whose result has run the turn with this condition, or null. */
  private static String endedTask(Condition condition) {
    return TaskCondition.isOne(condition) && TaskCondition.of(condition) instanceof TaskCondition.IsStarted task
        ? task.key() : null;
  }

  private Buffer bytes(int from, int length) {
    return Buffer.buffer(length).appendBytes(write.command().bytes(), from, length);
  }

  private void entry(Buffer key, Buffer value, long expiresMs) {
    Event event = new Event(Kind.PUT).key("key", key);
    events.accept((showsChange(key) ? event.change(former.replace(key, value)) : event.say("=").value("value", value))
        .time("expires", expiresMs));
  }

  private boolean showsChange(Buffer key) {
    return former != null && FormerValues.isDeclared(key);
  }

  private void cleared(KeyRange keys, Event event) {
    if (former != null) {
      former.clear(keys);
    }
    events.accept(event);
  }

  @Override
  public void put(int key, int keyLength, int value, int valueLength) {
    entry(bytes(key, keyLength), bytes(value, valueLength), 0);
  }

  @Override
  public void putExpiring(int key, int keyLength, int value, int valueLength, long ttlMs) {
    entry(bytes(key, keyLength), bytes(value, valueLength), write.timersMs() + ttlMs);
  }

  @Override
  public void putUntil(int key, int keyLength, int value, int valueLength, long expiresMs, boolean isAnchor) {
    putExpiring(key, keyLength, value, valueLength, expiresMs - write.logTimeMs());
  }

  @Override
  public void delete(int key, int keyLength) {
    Buffer deleted = bytes(key, keyLength);
    Event event = new Event(Kind.DELETE).key("key", deleted);
    events.accept(showsChange(deleted) ? event.change(former.replace(deleted, null)) : event);
  }

  @Override
  public void clear(int from, int fromLength, int to, int toLength) {
    Event event = new Event(Kind.CLEAR).say("from").key("gte", bytes(from, fromLength));
    KeyRange keys = KeyRange.all().gte(bytes(from, fromLength));
    if (toLength < 0) {
      cleared(keys, event);
    } else {
      cleared(keys.lt(bytes(to, toLength)), event.say("to").key("lt", bytes(to, toLength)));
    }
  }

  @Override
  public void drop() {
    cleared(KeyRange.all(), new Event(Kind.DROP));
  }

  @Override
  public void erase() {
    cleared(KeyRange.all(), new Event(Kind.ERASE));
  }

  @Override
  public void storeReply(int requestId, int requestIdLength, int reply, int replyLength, long keepMs) {}

  @Override
  public void setTimer(int id, int idLength, int timer, int timerLength, long atMs) {
    StoredTimer stored = StoredTimer.of(bytes(timer, timerLength));
    Event event = new Event(Kind.SET_TIMER).timer(new ExportLine.Timer(bytes(id, idLength).toString(),
        atMs < 0 ? write.timersMs() - atMs : atMs, stored.everyMs(), stored.payload(), stored.cron()));
    events.accept(stored.lastFailure() == null ? event : event.say("after:").text("failure", stored.lastFailure()));
  }

  @Override
  public void removeTimer(int id, int idLength, long atMs) {
    events.accept(new Event(atMs == 0 ? Kind.CANCEL_TIMER : Kind.END_TIMER).text("id", bytes(id, idLength).toString()));
  }

  @Override
  public void outbox(OutboxChange change) {
    switch (change) {
      case OutboxChange.Send send -> {
        StoredMessage message = StoredMessage.of(send.message());
        Event event = new Event(message.refusal() == null ? Kind.SEND : Kind.RETURN).say("to")
            .text("to", send.receiver()).payload(message.payload())
            .time("due", send.delayMs() == 0 ? 0 : write.timersMs() + send.delayMs());
        events.accept(message.refusal() == null ? event
            : event.say("refused as").text("reason", message.refusal().why().reason()));
      }
      case OutboxChange.SetMark mark -> events.accept(new Event(Kind.RECEIVE).say("from").text("from", mark.sender()));
      case OutboxChange.AddDeadLetter letter -> {
        events.accept(new Event(Kind.DEAD_LETTER).text("number", Long.toString(letter.number())).say("to")
            .text("to", letter.receiver()).payload(StoredMessage.of(letter.message()).payload()));
      }
      case OutboxChange.EndDeadLetter end -> {
        events.accept(new Event(end.retry() ? Kind.RETRY_LETTER : Kind.DROP_LETTER)
            .text("number", Long.toString(end.number())));
      }
      case OutboxChange.RemoveArrived _, OutboxChange.SetAside _, OutboxChange.NoteFailure _,
          OutboxChange.Release _ -> { }
    }
  }

  @Override
  public void task(TaskChange change) {
    switch (change) {
      case TaskChange.Start start -> {
        String named = former == null ? "" : start.name(); // scripts read the method also where the name has it
        events.accept(new Event(Kind.START_TASK).text("key", start.key()).say("running").text("name", start.name())
            .payload(TaskRules.partsOfInput(start.input()), named));
      }
      case TaskChange.Cancel _ -> {
        if (write.command().conditions().stream().map(WriteEvents::endedTask).noneMatch(change.key()::equals)) {
          events.accept(new Event(Kind.CANCEL_TASK).text("key", change.key()));
        }
      }
      case TaskChange.StoreOutcome _, TaskChange.NoteFailure _ -> { }
    }
  }
}
