package io.borough.impl.client.export;

import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.client.timer.StoredTimer.CronText;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.info.ExportInfo;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** A line of an export. Times are milliseconds since 1970, by the time of day. */
public sealed interface ExportLine {
  /** The name of the format, in the header. */
  String FORMAT = "borough-export";

  /** The version of ordinary exports. */
  int VERSION = 1;

  /** The first version of a rewind's states. Its timers are whole, and its import writes only what differs. */
  int EXACT_VERSION = 2;

  /** The newest version. It is exact too, and names the open tasks, so that its import cancels all others. */
  int TASKS_VERSION = 3;

  /** The order of the lines behind the header. */
  Comparator<ExportLine> ORDER = Comparator.comparingInt(ExportLine::sectionOf)
      .thenComparing(line -> line.key().getBytes(), Arrays::compareUnsigned);

  /** The names of the kinds of a timer's body, at the numbers that {@code BodyCodec} gives them. */
  List<String> BODY_KINDS = List.of("none", "bytes", "text", "object", "array", "typed");

  /** Returns the key of an entry, an anchor or a task, or the id of a timer; empty for other lines. */
  Buffer key();

  private static int sectionOf(ExportLine line) {
    return switch (line) {
      case Task _ -> -1;
      case Header _, Entry _, Anchor _ -> 0;
      case Timer _ -> 1;
      case End _ -> 2;
    };
  }

  /** The first line. */
  record Header(String partition, long omittedMessages, long omittedTasks) implements ExportLine {
    @Override
    public Buffer key() {
      return Buffer.buffer();
    }

    /** Returns the description of an export with this header. */
    public ExportInfo toInfo(long entries, long timers) {
      return new ExportInfo(partition, entries, timers, omittedMessages, omittedTasks);
    }
  }

  /** An open task, which no import can start. Its id tells it from later tasks with the same key. */
  record Task(Buffer key, String id) implements ExportLine {
    public Task(String key, String id) {
      this(Buffer.buffer(key), id);
    }
  }

  /**
   * An entry, which may be a part of a blob.
   *
   * @param expiresMs 0 when it does not expire
   */
  record Entry(Buffer key, Buffer value, long expiresMs) implements ExportLine {}

  /** An empty entry whose expiry also removes the keys that begin with its key, which are the chunks of a blob. */
  record Anchor(Buffer key, long expiresMs) implements ExportLine {}

  /**
   * A timer.
   *
   * @param everyMs 0 when it runs once or by cron
   * @param cron null for other timers
   * @param nextMs when it runs next, which is after {@code dueMs} if it has failed
   * @param stored the whole {@link StoredTimer}, with its principal and its failures; null when it is not known
   */
  record Timer(String id, long dueMs, long everyMs, PayloadParts payload, CronText cron, long nextMs, Buffer stored)
      implements ExportLine {
    /** A timer as an ordinary export has it. */
    public Timer(String id, long dueMs, long everyMs, PayloadParts payload, CronText cron) {
      this(id, dueMs, everyMs, payload, cron, dueMs, null);
    }

    @Override
    public Buffer key() {
      return Buffer.buffer(id);
    }

    /** Leaves out the timer's origin: a timer that a rewind brings back is new work, which needs new ids. */
    static Timer of(String id, long nextMs, Buffer stored) {
      StoredTimer timer = StoredTimer.of(stored);
      return new Timer(id, timer.dueMs(nextMs), timer.everyMs(), timer.payload(), timer.cron(), nextMs,
          timer.origin() == null ? stored : timer.withoutOrigin().toBuffer());
    }
  }

  /**
   * The last line.
   *
   * @param count of the lines between the header and this one
   */
  record End(long count) implements ExportLine {
    @Override
    public Buffer key() {
      return Buffer.buffer();
    }
  }
}
