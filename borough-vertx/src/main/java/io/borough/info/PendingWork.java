package io.borough.info;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * The stored timers, messages and tasks that will call the code of some partitions, from {@link
 * io.borough.Admin#pending}.
 *
 * @param rows at most {@value #MAX_ROWS}, ordered by pattern, kind and name
 * @param omitted how many items belong to further rows. Unless it is 0, a name without a row may be pending too
 */
public record PendingWork(List<Row> rows, long omitted) {

  /** The most rows. */
  public static final int MAX_ROWS = 1_000;

  /** What is pending. */
  public enum Kind {
    /** A timer of the partition. */
    TIMER,
    /** A queued or delayed message to the partition, from any sender. */
    MESSAGE,
    /** The {@code onRefusal} call of a message or dead letter that the partition has sent, or a refusal on its way. */
    REFUSAL,
    /** A dead letter that a retry would send to the partition. */
    DEAD_LETTER,
    /** A task of the partition that needs its function. */
    TASK,
    /** A task that has ended, and whose result the partition's actor has not taken yet. */
    TASK_RESULT,
    /** A method that a task of the partition may call at its end. */
    CALLBACK
  }

  /**
   * The items of one pattern, kind and name.
   *
   * @param pattern the longest one that matches the called partitions, of those deployed and the one asked for
   * @param kind what the items are
   * @param name the stored name of the method or task; null for payloads that call no method
   * @param count 1 or more
   * @param example a partition that stores one of the items; for a message or a dead letter, that is its sender
   */
  public record Row(String pattern, Kind kind, String name, long count, String example) {}

  /**
   * Copies the rows.
   *
   * @param rows see {@link #rows()}
   * @param omitted see {@link #omitted()}
   */
  public PendingWork {
    rows = List.copyOf(rows);
  }

  /**
   * Counts the items of all kinds that have a name.
   *
   * @param name the stored name of a method or task
   * @return the sum of its rows
   */
  public long count(String name) {
    return rows.stream().filter(row -> name.equals(row.name())).mapToLong(Row::count).sum();
  }

  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"rows":[{"pattern","kind","name","count","example"}],"omitted"}}
   */
  public JsonObject toJson() {
    JsonArray shown = new JsonArray();
    rows.forEach(row -> shown.add(JsonObject.of("pattern", row.pattern(), "kind", row.kind().name(),
        "name", row.name(), "count", row.count(), "example", row.example())));
    return JsonObject.of("rows", shown, "omitted", omitted);
  }
}
