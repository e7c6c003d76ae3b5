package io.borough.verticles.storage.task;

import io.borough.impl.command.Cause;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.TaskPosition;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.verticles.statemachine.task.TaskTotals;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.OutboxLayout;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The records of durable tasks, byte by byte; since feature level 10. NAME and the two forms of a value are those of
 * {@link KeyLayout}. QUEUE stands for int8 length and name of the task's function, which is empty once the task's
 * outcome is stored. Texts have an int32 length, -1 for none. Times are those of timers.
 *
 * <pre>
 * 0B | NAME        -> 01 | int64 revision | int64 how many tasks the partition has
 * 0B | NAME | key  -> 02 | int64 revision | int64 when it is due | int64 number of its last change | name of its
 *                     function | int64 number of its start | int64 time of its start | int8 whether it has ended
 *                     | int32 failures | text of the last one | its {@link Cause}, if it has one
 * 0C | NAME | key  -> 01 | int64 revision | the input, or once it has ended the outcome
 * 16 | QUEUE | int64 when it is due | int64 number of its last change -> 0B | NAME | key
 * 17 | QUEUE       -> int64 tasks | int64 stuck ones
 * </pre>
 *
 * <p>Each task has exactly one pointer in 16, and no pointer is stale. A count is absent instead of 0. The input lies
 * apart, so that a failure, a list and a drop do not read it. Thread: any.
 */
public final class TaskLayout {
  private static final int STUCK_FAILURES = 10; // as Timer has it; part of the format, since the totals are stored

  private TaskLayout() {}

  /** Returns the key of a partition's count, with which the keys of its tasks begin. */
  public static byte[] count(byte[] prefix) {
    return KeySpace.TASK.key(prefix);
  }

  public static byte[] task(byte[] prefix, String key) {
    return KeySpace.TASK.key(KeyLayout.key(prefix, Buffer.buffer(key)));
  }

  /** Returns the key of the input or outcome of the task with this stored key. */
  public static byte[] content(byte[] task) {
    return KeySpace.TASK_CONTENT.key(task);
  }

  /** Returns what the pointers of a queue begin with. */
  public static byte[] queue(String queue) {
    byte[] name = queue.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(2 + name.length).put(KeySpace.TASK_POINTER.id()).put((byte) name.length).put(name)
        .array();
  }

  public static byte[] pointer(String queue, TaskPosition position) {
    byte[] start = queue(queue);
    return ByteBuffer.allocate(start.length + 2 * Long.BYTES).put(start).putLong(position.atMs())
        .putLong(position.number()).array();
  }

  public static TaskPosition positionOf(byte[] pointer) {
    ByteBuffer end = ByteBuffer.wrap(pointer, pointer.length - 2 * Long.BYTES, 2 * Long.BYTES);
    return new TaskPosition(end.getLong(), end.getLong());
  }

  public static byte[] totals(String queue) {
    return KeySpace.TASK_TOTALS.key(queue(queue));
  }

  /** Returns the queue in the key of its totals. */
  public static String queueOf(byte[] totals) {
    return new String(totals, 2, totals.length - 2, StandardCharsets.UTF_8);
  }

  public static byte[] totalsValue(TaskTotals totals) {
    return new WireWriter().int64(totals.tasks()).int64(totals.stuck()).toBytes();
  }

  public static TaskTotals totalsOf(byte[] value) {
    WireReader wire = new WireReader(value);
    return new TaskTotals(wire.int64(), wire.int64());
  }

  /** Returns what a task adds to the totals of its queue, so many times. */
  public static TaskTotals totalsOf(StoredTask task, int times) {
    return new TaskTotals(times, task.failures() >= STUCK_FAILURES ? times : 0);
  }

  public static byte[] taskValue(long revision, StoredTask task) {
    WireWriter wire = new WireWriter().int64(task.position().number()).text(task.name()).int64(task.started())
        .int64(task.startedMs()).bool(task.ended()).int32(task.failures()).nullableText(task.lastFailure());
    return OutboxLayout.value(revision, task.position().atMs(),
        (task.cause() == null ? wire : task.cause().write(wire)).toBuffer());
  }

  /** Returns the task of a stored key and its value; null when the value is. */
  public static StoredTask taskOf(byte[] key, byte[] value) {
    if (value == null) {
      return null;
    }
    WireReader wire = new WireReader(KeyLayout.userValue(value));
    TaskPosition position = new TaskPosition(KeyLayout.expiresMs(value), wire.int64());
    return new StoredTask(KeyLayout.partition(key), KeyLayout.userKey(key).toString(), wire.text(), wire.int64(),
        wire.int64(), wire.bool(), wire.int32(), wire.nullableText(), position, Cause.readIfPresent(wire));
  }

  public static byte[] contentValue(long revision, Buffer content) {
    byte[] value = new byte[KeyLayout.VALUE_HEADER_BYTES + content.length()];
    KeyLayout.valueHeader(revision, value, 0);
    content.getBytes(value, KeyLayout.VALUE_HEADER_BYTES);
    return value;
  }
}
