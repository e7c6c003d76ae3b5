package io.borough.verticles.actor.version;

import io.borough.KeyRange;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.write.Overlay;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** What one or two runs of a migration leave behind, in a form that does not show where a step ended. One thread. */
final class StepEffects {
  private final Map<Buffer, Mutation> entries = new TreeMap<>(Overlay.ORDER); // the last write of each key
  private final Set<Mutation.Clear> clears = new LinkedHashSet<>(); // before these writes
  private final Map<String, Mutation> timers = new TreeMap<>(); // the last change of each
  private final Map<String, Map<Mutation, Integer>> outgoing = new TreeMap<>(); // counted, by subject
  private int outgoingCount;

  StepEffects(List<Mutation> first, List<Mutation> second) {
    first.forEach(this::add);
    second.forEach(this::add);
  }

  private void add(Mutation write) {
    if (keyOf(write) != null) {
      entries.put(keyOf(write), write);
    } else if (write instanceof Mutation.Clear clear) {
      entries.keySet().removeIf(rangeOf(clear)::contains);
      clears.add(clear);
    } else if (write instanceof Mutation.SetTimer set) {
      timers.put(set.id().toString(), set);
    } else if (write instanceof Mutation.RemoveTimer remove) {
      timers.put(remove.id().toString(), remove);
    } else {
      outgoing.computeIfAbsent(subjectOf(write), first -> new HashMap<>()).merge(uncaused(write), 1, Integer::sum);
      outgoingCount++;
    }
  }

  /** Removes the cause from a message, because it shows the message's place in its step. */
  private static Mutation uncaused(Mutation write) {
    return write instanceof OutboxChange.Send send ? new OutboxChange.Send(send.receiver(),
        StoredMessage.of(send.message()).causedBy(null).toBuffer(), send.delayMs()) : write;
  }

  /** Returns the messages and tasks that are left when each of the others has cancelled one that equals it. */
  static List<Mutation> without(List<Mutation> outgoing, List<Mutation> others) {
    Map<Mutation, Integer> counts = new HashMap<>();
    others.forEach(write -> counts.merge(uncaused(write), 1, Integer::sum));
    List<Mutation> left = new ArrayList<>();
    for (Mutation write : outgoing) {
      if (counts.merge(uncaused(write), -1, Integer::sum) < 0) {
        left.add(write);
      }
    }
    return left;
  }

  /** Returns the key of a put or a deletion, or null. */
  static Buffer keyOf(Mutation write) {
    return write instanceof Mutation.Put put ? put.key() : write instanceof Mutation.PutExpiring put ? put.key()
        : write instanceof Mutation.Delete delete ? delete.key() : null;
  }

  /** Returns the receiver of a message or the key of a task, in words; empty for other writes. */
  static String subjectOf(Mutation write) {
    return write instanceof OutboxChange.Send send ? "the messages to " + send.receiver()
        : write instanceof TaskChange task ? "the task " + task.key() : "";
  }

  /** Returns whether a write may change a key of a range that has an end. */
  static boolean changes(Mutation write, KeyRange range) {
    if (write instanceof Mutation.Clear clear) {
      return !rangeOf(clear).isEmpty() && Overlay.ORDER.compare(clear.from(), range.endExclusive()) < 0
          && (clear.to() == null || Overlay.ORDER.compare(range.startInclusive(), clear.to()) < 0);
    }
    return keyOf(write) != null && range.contains(keyOf(write));
  }

  /** Returns whether a write clears all of a range that has an end. */
  static boolean clears(Mutation write, KeyRange range) {
    return write instanceof Mutation.Clear clear && rangeOf(clear).contains(range.startInclusive())
        && (clear.to() == null || Overlay.ORDER.compare(range.endExclusive(), clear.to()) <= 0);
  }

  private static KeyRange rangeOf(Mutation.Clear clear) {
    return KeyRange.all().gte(clear.from()).lt(clear.to());
  }

  /** Returns the write that decides about a key, or null when the key stays as it is stored. */
  Mutation lastWrite(Buffer key) {
    Mutation last = entries.get(key);
    return last == null && clears.stream().anyMatch(clear -> rangeOf(clear).contains(key))
        ? new Mutation.Delete(key) : last;
  }

  /** Returns whether these effects have a message or a change of a task. */
  boolean has(Mutation write) {
    return outgoing.getOrDefault(subjectOf(write), Map.of()).containsKey(uncaused(write));
  }

  /** Returns whether these effects have a message to the same receiver, or a change of the same task. */
  boolean hasSubjectOf(Mutation write) {
    return outgoing.containsKey(subjectOf(write));
  }

  /** Returns whether these and other effects have the same messages or task of a {@link #subjectOf subject}. */
  boolean agreesOn(String subject, StepEffects other) {
    return Objects.equals(outgoing.get(subject), other.outgoing.get(subject));
  }

  /**
   * Finds where other effects differ from these.
   *
   * @param stored reads a key as it is without either
   * @return the first difference in words, for each value, table and kind of other write that has one
   */
  Future<Map<String, String>> differencesTo(StepEffects other, Function<Buffer, Future<Buffer>> stored) {
    Map<String, String> found = new LinkedHashMap<>();
    keysOf(outgoing, other.outgoing).filter(subject -> !agreesOn(subject, other)).findFirst()
        .ifPresent(subject -> found.put("messages and tasks", subject));
    if (outgoingCount != other.outgoingCount) { // which also shows when their contents are random
      found.put("count", "the number of messages and tasks");
    }
    keysOf(timers, other.timers).filter(id -> !Objects.equals(timers.get(id), other.timers.get(id))).findFirst()
        .ifPresent(id -> found.put("timers", "the timer " + id));
    if (!clears.equals(other.clears)) {
      found.put("clears", "what is cleared");
    }
    Set<Buffer> keys = new TreeSet<>(Overlay.ORDER);
    keysOf(entries, other.entries).forEach(keys::add);
    return compareEntries(keys.iterator(), other, stored, found);
  }

  private static <K> Stream<K> keysOf(Map<K, ?> one, Map<K, ?> other) {
    return Stream.concat(one.keySet().stream(), other.keySet().stream());
  }

  private Future<Map<String, String>> compareEntries(Iterator<Buffer> keys, StepEffects other,
      Function<Buffer, Future<Buffer>> stored, Map<String, String> found) {
    while (keys.hasNext()) {
      Buffer key = keys.next();
      Mutation own = lastWrite(key);
      Mutation others = other.lastWrite(key);
      if (Objects.equals(own, others) || found.containsKey(stateOf(key))) {
        continue;
      } else if (own != null && others != null) {
        found.put(stateOf(key), describe(key));
        continue;
      }
      return stored.apply(key).compose(value -> { // the only write may leave the key as it is
        Mutation unchanged = value == null ? new Mutation.Delete(key) : new Mutation.Put(key, value);
        if (!unchanged.equals(own != null ? own : others)) {
          found.put(stateOf(key), describe(key));
        }
        return compareEntries(keys, other, stored, found);
      });
    }
    return Future.succeededFuture(found);
  }

  /** Returns the value or table of a key. All other keys count as one table. */
  private static String stateOf(Buffer key) {
    String text = key.toString();
    return !text.startsWith(":") ? "keys" : text.contains("/") ? text.substring(0, text.indexOf('/') + 1) : text;
  }

  static String describe(Buffer key) {
    StringBuilder text = new StringBuilder("the key ");
    for (byte each : key.getBytes()) {
      text.append(each >= ' ' && each <= '~' ? Character.toString(each) : "%%%02X".formatted(each));
    }
    return text.toString();
  }
}
