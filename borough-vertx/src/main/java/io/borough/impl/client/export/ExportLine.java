package io.borough.impl.client.export;

import io.borough.impl.client.request.StoredTimer.CronText;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.info.ExportInfo;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** A line of an export. Times are milliseconds since 1970, by the time of day. */
public sealed interface ExportLine {
  /** The name of the format, in the header. */
  String FORMAT = "borough-export";

  /** The version that is written, and the newest that is read. */
  int VERSION = 1;

  /** The names of the kinds of a timer's body, at the numbers that {@link io.borough.codec.BodyCodec} gives them. */
  List<String> BODY_KINDS = List.of("none", "bytes", "text", "object", "array", "typed");

  /** The first line. */
  record Header(String partition, long omittedMessages, long omittedTasks) implements ExportLine {
    /** Returns the description of an export with this header. */
    public ExportInfo toInfo(long entries, long timers) {
      return new ExportInfo(partition, entries, timers, omittedMessages, omittedTasks);
    }
  }

  /**
   * An entry, which may be a part of a blob.
   *
   * @param expiresMs 0 when it does not expire
   */
  record Entry(Buffer key, Buffer value, long expiresMs) implements ExportLine {}

  /** An empty entry whose expiry also removes the keys that begin with its key, which are the chunks of a blob. */
  record Lease(Buffer key, long expiresMs) implements ExportLine {}

  /**
   * A timer.
   *
   * @param everyMs 0 when it runs once or by cron
   * @param cron null for other timers
   */
  record Timer(String id, long dueMs, long everyMs, PayloadParts payload, CronText cron) implements ExportLine {}

  /**
   * The last line.
   *
   * @param count of the lines between the header and this one
   */
  record End(long count) implements ExportLine {}
}
