package io.borough.impl.client.export;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.client.timer.StoredTimer.CronText;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.error.Failures;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.info.ExportInfo;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Reads and checks an export whose bytes arrive in parts. It holds one line, and the parts that were not read yet.
 *
 * <p>An export is complete when {@link #next} has returned null after {@link #end}, and not before: a later line may
 * still refute the earlier ones.
 */
public final class ExportReader {
  /** The largest sizes that any node's options allow, for a reader that does not know the node. */
  public static final SizeLimits LARGEST = new SizeLimits(64 * 1_024, 16 << 20, 16 << 20);

  private static final int TIMER_CHARS = 2 << 20; // a body and headers of 64 KiB each, escaped and in many pairs

  private final SizeLimits limits;
  private final TextLines lines;
  private ExportLine.Header header; // null before the first line
  private long version;
  private byte[] lastKey; // of the last line; null before the first task, the first entry and the first timer
  private long tasks;
  private long entries;
  private long timers;
  private boolean hadEnd;

  /** Creates a reader that refuses keys and values above these sizes. */
  public ExportReader(SizeLimits limits) {
    this.limits = limits;
    this.lines = new TextLines(2 * limits.maxValueBytes() + TIMER_CHARS);
  }

  /** Takes the next bytes, which must not change afterwards. */
  public void add(Buffer part) {
    lines.add(part);
  }

  /** Notes that no more bytes come. */
  public void end() {
    lines.end();
  }

  /** Returns whether {@link #end} was called. */
  public boolean isEnded() {
    return lines.isEnded();
  }

  /** Returns the number of the line that {@link #next} has reached last, from 1 and with the empty lines. */
  public long lineNumber() {
    return lines.number();
  }

  /** Returns whether the header has {@link ExportLine#EXACT_VERSION} or a later one. */
  boolean isExact() {
    return version >= ExportLine.EXACT_VERSION;
  }

  /** Returns whether the header has {@link ExportLine#TASKS_VERSION}. */
  public boolean namesTasks() {
    return version == ExportLine.TASKS_VERSION;
  }

  /** Returns what the lines so far hold; there must have been a header. */
  public ExportInfo info() {
    return header.toInfo(entries, timers);
  }

  /**
   * Returns the next line that is not blank, or null when all bytes so far are used up.
   *
   * @throws io.borough.error.RejectedException with the number of a line that is refused, or when the export is cut off
   */
  public ExportLine next() {
    try {
      for (String line = lines.next(); line != null; line = lines.next()) {
        if (!line.isBlank()) {
          return read(line);
        }
      }
    } catch (IllegalArgumentException | RejectedException e) {
      ErrorCode code = Failures.of(e).code();
      throw code.failure("line " + lines.number() + (header == null && code == ErrorCode.INVALID_ARGUMENT
          ? " is not the header of an export: " : ": ") + e.getMessage());
    }
    if (lines.isEnded() && !hadEnd) {
      throw ErrorCode.INVALID_ARGUMENT.failure(header == null ? "the export is empty: it has not even a header"
          : "the export is cut off after line " + lines.number() + ": its last line, of the type end, is missing");
    }
    return null;
  }

  private ExportLine read(String text) {
    require(!hadEnd, "there is more text after the export's last line");
    LineFields fields = new LineFields(text);
    String type = fields.text("type");
    if (header == null && !type.equals("header")) {
      throw new IllegalArgumentException("it has the type " + LineFields.shown(type));
    }
    ExportLine line = switch (type) {
      case "header" -> header(fields);
      case "task" -> task(fields);
      case "entry" -> entry(fields);
      case "lease" -> new ExportLine.Anchor(key(fields), fields.time("expires"));
      case "timer" -> timer(fields);
      case "end" -> end(fields);
      default -> throw new IllegalArgumentException("the type " + LineFields.shown(type) + " is unknown");
    };
    fields.end();
    return line;
  }

  private ExportLine header(LineFields fields) {
    require(header == null, "it is a second header; the export before it is cut off");
    require(fields.text("format").equals(ExportLine.FORMAT), "its format is not " + ExportLine.FORMAT);
    version = fields.number("version");
    require(version >= 1, "there is no version 0");
    if (version > ExportLine.TASKS_VERSION) {
      throw ErrorCode.FORMAT_TOO_NEW.failure("the export has version " + version
          + ", and this release reads those up to " + ExportLine.TASKS_VERSION);
    }
    header = new ExportLine.Header(SizeLimits.name(fields.text("partition")), fields.number("omittedMessages"),
        fields.number("omittedTasks"));
    return header;
  }

  private ExportLine task(LineFields fields) {
    require(namesTasks(), "the type \"task\" is unknown in version " + version);
    require(entries + timers == 0, "tasks must come before the entries, leases and timers");
    String key = fields.text("key");
    refuse(TaskRules.refusalOfKey(key));
    follow("key", Buffer.buffer(key));
    tasks++;
    return new ExportLine.Task(key, fields.text("id"));
  }

  private ExportLine entry(LineFields fields) {
    Buffer key = key(fields);
    Buffer value = fields.bytes("value");
    refuse(limits.ofValue(value));
    return new ExportLine.Entry(key, value, fields.has("expires") ? fields.time("expires") : 0);
  }

  private Buffer key(LineFields fields) {
    require(timers == 0, "entries and leases must come before the timers");
    Buffer key = fields.bytes("key");
    refuse(limits.ofKey(key));
    if (entries++ == 0) {
      lastKey = null;
    }
    follow("key", key);
    return key;
  }

  /** The order shows a key that occurs twice, and where the keys of an anchor end, without any memory. */
  private void follow(String what, Buffer key) {
    byte[] bytes = key.getBytes();
    int order = lastKey == null ? 1 : Arrays.compareUnsigned(bytes, lastKey);
    if (order <= 0) {
      throw new IllegalArgumentException("its " + what + (order == 0 ? " is that of the line before"
          : " is less than that of the line before; the lines must be sorted by its bytes"));
    }
    lastKey = bytes;
  }

  private ExportLine timer(LineFields fields) {
    String id = fields.text("id");
    refuse(StoredTimer.refusalOf(id));
    if (timers++ == 0) {
      lastKey = null;
    }
    follow("id", Buffer.buffer(id));
    long everyMs = fields.has("everyMs") ? StoredTimer.every(Duration.ofMillis(fields.number("everyMs"))) : 0;
    CronText cron =
        fields.has("cron") ? CronText.of(new CronText(fields.text("cron"), fields.text("zone")).parse()) : null;
    require(cron == null || everyMs == 0, "it has both \"cron\" and \"everyMs\"");
    ExportLine.Timer shown = new ExportLine.Timer(id, fields.time("due"), everyMs, payload(fields), cron);
    return isExact() && fields.has("next") ? whole(shown, fields.time("next"), fields.bytes("stored")) : shown;
  }

  /** Refuses a line that was edited, since the import would store the former timer. */
  private static ExportLine whole(ExportLine.Timer shown, long nextMs, Buffer stored) {
    require(StoredTimer.isSound(stored), "\"storedBase64\" is no timer that this release reads");
    ExportLine.Timer timer = ExportLine.Timer.of(shown.id(), nextMs, stored);
    CronText cron = timer.cron() == null ? null : CronText.of(timer.cron().parse());
    require(timer.payload().kind() >= 0 && timer.payload().kind() < ExportLine.BODY_KINDS.size()
        && Arrays.equals(ExportWriter.bytesOf(shown), ExportWriter.bytesOf(
            new ExportLine.Timer(timer.id(), timer.dueMs(), timer.everyMs(), timer.payload(), cron))),
        "its fields differ from the stored timer; to edit it, remove \"next\" and \"storedBase64\"");
    return timer;
  }

  private static PayloadParts payload(LineFields fields) {
    int kind = fields.has("kind") ? ExportLine.BODY_KINDS.indexOf(fields.text("kind")) : BodyCodec.KIND_NULL;
    require(kind >= 0, "\"kind\" is none of " + ExportLine.BODY_KINDS);
    String typeName = kind == BodyCodec.KIND_TYPED ? fields.text("class") : "";
    Buffer body = kind == BodyCodec.KIND_NULL ? Buffer.buffer() : fields.bytes("body");
    List<PayloadHeader> headers = fields.has("headers") ? fields.pairs("headers") : List.of();
    Payload trial = Payload.of(body); // a payload that no caller could set would make the list of timers fail
    trial.headers().clear();
    headers.forEach(each -> trial.headers().add(each.name(), each.value()));
    StoredTimer.of(trial, 0);
    require(typeName.length() <= StoredTimer.MAX_PAYLOAD_BYTES, "\"class\" is too long");
    if (kind != BodyCodec.KIND_TYPED) { // the application's codecs may be unknown here
      BodyCodec.decodeKeepingText((byte) kind, typeName, body);
    }
    return new PayloadParts(kind, typeName, body, headers, List.of());
  }

  private ExportLine end(LineFields fields) {
    long count = fields.number("count");
    require(count == tasks + entries + timers, "it counts " + count + (namesTasks() ? " tasks," : "")
        + " entries, leases and timers, but the export has " + (tasks + entries + timers));
    hadEnd = true;
    return new ExportLine.End(count);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  private static void refuse(BoroughException refusal) {
    if (refusal != null) {
      throw refusal;
    }
  }
}
