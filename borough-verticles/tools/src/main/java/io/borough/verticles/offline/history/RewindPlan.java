package io.borough.verticles.offline.history;

import io.borough.KeyRange;
import io.borough.error.ErrorCode;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.export.ExportWriter;
import io.borough.impl.command.ImportFlag;
import io.borough.verticles.offline.PartitionReplay;
import io.borough.verticles.offline.history.Event.Kind;
import io.borough.verticles.storage.stopped.AppliedWrite;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** What a rewind would change, leave out, and fail to undo. Its memory does not grow with the partition or the log. */
public final class RewindPlan {
  private final boolean exact;
  private final int version;
  private final EventList changes;
  private final EventList omitted;
  private final EventList notUndone;
  private boolean lacksTasks;
  private boolean changesWhatHasNoRevision;

  /**
   * Begins a plan that lists so many events of each kind.
   *
   * @param exact whether the exports have {@link ExportLine#EXACT_VERSION}, so that only the changes are written
   */
  public RewindPlan(int limit, boolean exact) {
    this.exact = exact;
    version = exact ? ExportLine.EXACT_VERSION : ExportLine.VERSION;
    changes = new EventList(limit);
    omitted = new EventList(limit);
    notUndone = new EventList(limit);
  }

  /** Writes the past state to a file. */
  public void save(PartitionReplay replay, Path past) throws IOException {
    save(replay::export, past);
  }

  /** Writes the lines that an export passes on to a file. */
  void save(Consumer<Consumer<ExportLine>> export, Path file) throws IOException {
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
      export.accept(line -> {
        try {
          out.write(ExportWriter.bytesOf(line, version));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /** Notes a write that the rewind takes back. */
  public void add(AppliedWrite write) {
    WriteEvents.of(write, event -> {
      if (event.kind().reachesOutside()) {
        notUndone.add(event.time("at", write.timeMs()));
      }
    });
  }

  /** Notes that later writes could not be read. */
  public void addUnknown(long sinceMs, String cause) {
    notUndone.add(new Event(Kind.UNKNOWN).say("messages and tasks").time("since", sinceMs).say("because")
        .text("cause", cause));
  }

  /**
   * Writes the export that the rewind imports: the past state without what has expired since.
   *
   * @param timers whether it has the timers
   * @throws io.borough.error.RejectedException when the past state is a part of an import
   */
  public void select(Path past, Path selected, boolean timers, long nowMs) throws IOException {
    try (ExportFile in = new ExportFile(past);
        OutputStream out = new BufferedOutputStream(Files.newOutputStream(selected))) {
      ExportLine header = in.next();
      out.write(ExportWriter.bytesOf(header, in.namesTasks() ? ExportLine.TASKS_VERSION : version));
      long count = 0;
      KeyRange anchored = null; // by the last anchor that has expired
      for (ExportLine line = in.next(); !(line instanceof ExportLine.End); line = in.next()) {
        if (line instanceof ExportLine.Timer timer) {
          requireNoImport(timer);
          if (!timers) {
            omitted.add(new Event(Kind.OMITTED_TIMER).timer(timer));
            continue;
          }
        } else if (anchored != null && anchored.contains(line.key())) {
          continue;
        } else if (expiryOf(line) != 0 && expiryOf(line) <= nowMs) {
          omitted.add(new Event(Kind.EXPIRED_ENTRY).key("key", line.key()).time("at", expiryOf(line)));
          anchored = line instanceof ExportLine.Anchor ? KeyRange.prefix(line.key()) : null;
          continue;
        }
        out.write(ExportWriter.bytesOf(line, version));
        count++;
      }
      out.write(ExportWriter.bytesOf(new ExportLine.End(count)));
    }
  }

  static boolean isImportFlag(ExportLine.Timer timer) {
    return timer.id().equals(ImportFlag.ID) && timer.dueMs() == ImportFlag.AT_MS;
  }

  private static void requireNoImport(ExportLine.Timer timer) {
    if (isImportFlag(timer)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("at that time the partition had only a part of an import or a rewind");
    }
  }

  /** Notes how the selected export differs from the present one, and its tasks and overdue timers. */
  public void compare(Path selected, Path present, long nowMs) throws IOException {
    try (ExportFile wanted = new ExportFile(selected); ExportFile found = new ExportFile(present)) {
      addTasks(Kind.LOST_TASKS, wanted.next(), "open at that time, which would not "
          + (exact ? "run again if they have ended" : "run again"));
      addTasks(Kind.OPEN_TASKS, found.next(), "open now, " + fateOfOpenTasks(wanted)
          + "; 'borough tasks' lists them");
      ExportLine then = wanted.next();
      ExportLine now = found.next();
      while (!(then instanceof ExportLine.End && now instanceof ExportLine.End)) {
        int order = ExportLine.ORDER.compare(then, now);
        if (then instanceof ExportLine.Task || now instanceof ExportLine.Task) {
          if (wanted.namesTasks() && !then.equals(now)) {
            addDifferentTask(order <= 0, order >= 0 ? now : null);
          }
        } else if (order > 0) {
          changesWhatHasNoRevision |= !hasRevision(now);
          changes.add(now instanceof ExportLine.Timer timer ? new Event(Kind.CANCEL_TIMER).timer(timer)
              : withPresent(new Event(Kind.DELETE).key("key", now.key()), now, null));
        } else {
          addWanted(then, order == 0 ? now : null, nowMs);
        }
        then = order <= 0 ? wanted.next() : then;
        now = order >= 0 ? found.next() : now;
      }
    }
  }

  private static boolean hasRevision(ExportLine line) {
    return line instanceof ExportLine.Entry || line instanceof ExportLine.Anchor;
  }

  private String fateOfOpenTasks(ExportFile wanted) {
    if (wanted.namesTasks()) {
      return "of which those that began since would be cancelled for good, unless you give --keep-tasks";
    }
    return exact ? "which stay open, so that the earlier state would get their results"
        : "which would be cancelled, and which the undo file lacks";
  }

  /** Notes a key whose earlier task has ended, or that has a task which began since, or both. */
  private void addDifferentTask(boolean hasEnded, ExportLine begun) {
    lacksTasks |= hasEnded;
    if (begun != null) {
      changes.add(new Event(Kind.CANCEL_TASK).text("key", begun.key().toString()));
    }
  }

  private void addTasks(Kind kind, ExportLine first, String fate) {
    if (first instanceof ExportLine.Header header && header.omittedTasks() > 0) {
      notUndone.add(new Event(kind).number("count", header.omittedTasks()).say(fate));
    }
  }

  private void addWanted(ExportLine then, ExportLine now, long nowMs) {
    if (then instanceof ExportLine.Timer timer && timer.dueMs() <= nowMs && !(exact && then.equals(now))) {
      notUndone.add(new Event(Kind.OVERDUE_TIMER).timer(timer).say("would run at once"));
    }
    if (!then.equals(now)) {
      changesWhatHasNoRevision |= !hasRevision(now);
      changes.add(then instanceof ExportLine.Timer timer ? new Event(Kind.SET_TIMER).timer(timer)
          : withPresent(new Event(Kind.PUT).key("key", then.key()).say("=").text("value", shown(then, now))
              .time("expires", expiryOf(then)), now, then));
    }
  }

  private static Event withPresent(Event event, ExportLine now, ExportLine then) {
    return now == null ? event : event.say("which is now").text("now", shown(now, then));
  }

  /** Returns the shortened value, since the plan holds many. The line that it is compared with may be null. */
  private static String shown(ExportLine line, ExportLine other) {
    return ShownBytes.value(valueOf(line), valueOf(other));
  }

  private static Buffer valueOf(ExportLine line) {
    return line instanceof ExportLine.Entry entry ? entry.value() : Buffer.buffer();
  }

  private static long expiryOf(ExportLine line) {
    return line instanceof ExportLine.Entry entry ? entry.expiresMs()
        : line instanceof ExportLine.Anchor anchor ? anchor.expiresMs() : 0;
  }

  public boolean hasChanges() {
    return !changes.isEmpty();
  }

  public boolean needsForce() {
    return !notUndone.isEmpty();
  }

  /** Returns whether the selected export names a task that has ended since. */
  public boolean lacksTasks() {
    return lacksTasks;
  }

  /** Returns whether a timer or an absent key would change, whose last write no scan can date. */
  public boolean changesWhatHasNoRevision() {
    return changesWhatHasNoRevision;
  }

  Set<Kind> kindsNotUndone() {
    return notUndone.kinds();
  }

  public JsonObject toJson() {
    return JsonObject.of("changes", changes.toJson(), "omitted", omitted.toJson(), "notUndone", notUndone.toJson());
  }

  /** Returns the lines for people. */
  public String toText() {
    return changes.toText("changes") + omitted.toText("leaves out") + notUndone.toText("cannot undo");
  }

  /** Counts events, and keeps the first of each kind, so that a thousand messages do not hide one task. */
  private static final class EventList {
    private final int limit;
    private final List<Event> first = new ArrayList<>();
    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

    EventList(int limit) {
      this.limit = limit;
    }

    void add(Event event) {
      if (counts.merge(event.kind(), 1L, Long::sum) <= limit) {
        first.add(event);
      }
    }

    boolean isEmpty() {
      return counts.isEmpty();
    }

    Set<Kind> kinds() {
      return counts.keySet();
    }

    JsonObject toJson() {
      JsonObject byKind = new JsonObject();
      counts.forEach((kind, count) -> byKind.put(kind.word(), count));
      return JsonObject.of("counts", byKind, "first", new JsonArray(first.stream().map(Event::toJson).toList()));
    }

    /** Returns the heading and the indented events, or nothing when there are none. */
    String toText(String heading) {
      StringBuilder text = new StringBuilder(isEmpty() ? "" : heading + ":\n");
      first.forEach(event -> text.append("  ").append(event).append('\n'));
      counts.forEach((kind, count) ->
          text.append(count <= limit ? "" : "  and " + (count - limit) + " more of the kind " + kind.word() + "\n"));
      return text.toString();
    }
  }
}
