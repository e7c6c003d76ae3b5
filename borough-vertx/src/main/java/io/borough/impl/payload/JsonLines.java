package io.borough.impl.payload;

import io.borough.ItemStream;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.encoding.JsonDepth;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.FedStream;
import io.borough.impl.flow.QueuedStream;
import io.borough.impl.flow.Releasable;
import io.borough.impl.flow.Sources;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.lang.reflect.Type;
import java.util.function.Consumer;

/**
 * A stream of objects as bytes: each object is a line of JSON, of at most {@link #MAX_BYTES} with its line
 * end. So HTTP clients can read it, and a service whose interface had a stream of bytes with such lines before.
 */
public final class JsonLines {
  /** 1 MiB: what the reader keeps of a line whose end has not arrived. No version of a node sends a longer line. */
  static final int MAX_BYTES = 1_048_576;

  public static final String CONTENT_TYPE = "application/x-ndjson";

  /** A stream of objects that makes its own lines, so that many readers can share the encoding of an item. */
  public interface LineSource {
    /** Returns this stream, which has lines of JSON from now on. */
    ReadStream<Buffer> lines(Type type);
  }

  private JsonLines() {}

  /**
   * Returns an object as a line.
   *
   * @param type as which the reader reads it
   * @throws IllegalArgumentException when it is null, too long or has no JSON form
   */
  public static Buffer line(Object item, Type type) {
    if (item == null) {
      throw new IllegalArgumentException("a stream has no nulls");
    }
    Buffer line = item instanceof RawLine raw
        ? Buffer.buffer(raw.bytes().length() + 1).appendBuffer(raw.bytes()).appendByte((byte) '\n')
        : JsonValues.toLine(item, type);
    if (line.length() > MAX_BYTES) {
      throw new IllegalArgumentException("an item of " + line.length() + " bytes as JSON; at most " + MAX_BYTES);
    }
    return line;
  }

  /** Returns the object of a line that has no line end, or throws why the line is none of that type. */
  @SuppressWarnings("unchecked") // the type is that of T
  public static <T> T item(Buffer line, Type type, JsonReading reading) {
    if (type == RawLine.class) {
      return (T) new RawLine(line);
    } else if (reading == JsonReading.REQUEST) {
      JsonDepth.require("it", line, 0);
    }
    return (T) JsonValues.fromLine(line, type, reading);
  }

  /** Returns what the reader of a stream is told whose next item cannot be sent. Asking again would not help. */
  public static HandlerException unsendable(Throwable cause) {
    return new HandlerException(500, "UNSENDABLE_ITEM",
        "an item of the stream cannot be sent: " + Failures.messageOf(cause));
  }

  /** Returns the failure of a request whose item with that number, from 1, cannot be decoded. */
  static HandlerException unreadable(String stream, long number, Throwable cause) {
    return new HandlerException(400, "UNREADABLE_ITEM",
        "item " + number + " of the stream " + stream + " cannot be read: " + Failures.messageOfDecoding(cause));
  }

  /** Returns a stream's lines. It takes the stream over. */
  public static ReadStream<Buffer> write(ReadStream<?> items, Type type) {
    return items instanceof LineSource source ? source.lines(type) : new Writer<>(items, type);
  }

  /**
   * Returns the objects of a stream of lines. It takes the stream over, and is paused until a handler is set.
   *
   * @param name of the stream, for messages
   */
  public static ReadStream<Object> read(ReadStream<Buffer> lines, Type type, String name) {
    return new Reader<>(lines, type, name, Origin.RESULT, null);
  }

  /**
   * Returns the objects of a payload's stream of lines, as {@link #read(ReadStream, Type, String)} does.
   *
   * @param unhandled gets a refusal for which the reader has no exception handler; may be null
   */
  static <T> ItemStream<T> read(ReadStream<Buffer> lines, Class<T> type, String name, Origin origin,
      Consumer<HandlerException> unhandled) {
    return new Reader<>(ItemStream.of(lines), type, name, origin, unhandled);
  }

  /** Where lines come from, which decides how a bad one is reported. */
  enum Origin {
    REQUEST(JsonReading.REQUEST),
    REPLY(JsonReading.SENT_UNSEEN),
    /** The reply of a service's method. */
    RESULT(JsonReading.SENT);

    private final JsonReading reading;

    Origin(JsonReading reading) {
      this.reading = reading;
    }

    /** A request's failure is an answer and no rejection, because the items before may have taken effect. */
    BoroughException failure(int status, String reason, String message, Throwable cause) {
      return this == REQUEST ? new HandlerException(status, reason, message)
          : ErrorCode.UNREADABLE_REPLY.failure(message, cause);
    }
  }

  /** Runs on the thread of its items, and passes the demand on to them. */
  private static final class Writer<T> implements ItemStream<Buffer>, Releasable, FedStream {
    private final ReadStream<T> items;
    private final Type type;
    private Handler<Throwable> exceptionHandler; // guarded by this, as the next two
    private boolean failed;
    private Throwable unreported; // the failure, until there is a handler for it

    Writer(ReadStream<T> items, Type type) {
      this.items = items;
      this.type = type;
    }

    @Override
    public ReadStream<Buffer> handler(Handler<Buffer> next) {
      items.handler(next == null ? null : item -> {
        Buffer line;
        try {
          line = line(item, type);
        } catch (Throwable e) { // whatever Jackson or the item's methods throw
          fail(e);
          return;
        }
        next.handle(line);
      });
      return this;
    }

    private void fail(Throwable cause) {
      HandlerException failure = unsendable(cause);
      synchronized (this) {
        unreported = failed ? unreported : failure;
        failed = true;
      }
      items.exceptionHandler(ignored -> { }); // an abandoned source may report that it was abandoned
      release(failure);
      reportFailure();
    }

    @Override
    public void release(Throwable cause) {
      Sources.release(items, cause);
    }

    @Override
    public Future<Void> close() {
      return ItemStream.of(items).close();
    }

    @Override
    public ReadStream<?> wrapped() {
      return items;
    }

    @Override
    public FedStream origin() {
      return FedStream.originOf(items);
    }

    private synchronized boolean hasFailed() {
      return failed;
    }

    private void reportFailure() {
      Handler<Throwable> listener;
      Throwable failure;
      synchronized (this) {
        listener = exceptionHandler;
        failure = unreported;
        if (listener == null || failure == null) {
          return;
        }
        unreported = null;
      }
      listener.handle(failure);
    }

    @Override
    public ReadStream<Buffer> exceptionHandler(Handler<Throwable> next) {
      synchronized (this) {
        exceptionHandler = next;
      }
      if (!hasFailed()) { // an abandoned source would report that it was abandoned
        items.exceptionHandler(next);
      }
      reportFailure();
      return this;
    }

    @Override
    public ReadStream<Buffer> endHandler(Handler<Void> next) {
      items.endHandler(next == null ? null : end -> {
        if (!hasFailed()) { // an abandoned source may run to its end
          next.handle(null);
        }
      });
      return this;
    }

    @Override
    public ReadStream<Buffer> pause() {
      items.pause();
      return this;
    }

    @Override
    public ReadStream<Buffer> resume() {
      items.resume();
      return this;
    }

    @Override
    public ReadStream<Buffer> fetch(long amount) {
      items.fetch(amount);
      return this;
    }
  }

  /** Cuts one line ahead of its reader, and asks for the next bytes when all lines of the last ones were read. */
  private static final class Reader<T> extends QueuedStream<Buffer, T> {
    private final ReadStream<Buffer> source;
    private final Type type;
    private final String name;
    private final Origin origin;
    private final Consumer<HandlerException> unhandled; // or null
    private Buffer chunk; // the last bytes of the source, until they are cut to their end
    private int offset; // within the chunk
    private Buffer begun; // the beginning of a line, or null
    private long itemCount;
    private boolean asked;
    private boolean sourceEnded;
    private BoroughException sourceFailure;

    Reader(ReadStream<Buffer> source, Type type, String name, Origin origin, Consumer<HandlerException> unhandled) {
      super(contextFor(source));
      this.source = source;
      this.type = type;
      this.name = name;
      this.origin = origin;
      this.unhandled = unhandled;
      source.pause().exceptionHandler(cause -> post(() -> takeEnd(Failures.of(cause))));
      source.endHandler(Sources.atEnd(source, () -> post(() -> takeEnd(null))))
          .handler(bytes -> post(() -> take(bytes)));
    }

    @Override
    protected boolean isResult() {
      return origin == Origin.RESULT;
    }

    @Override
    protected void reportUnhandled(Throwable cause) {
      if (unhandled != null && cause instanceof HandlerException refusal) {
        unhandled.accept(refusal);
      } else {
        super.reportUnhandled(cause);
      }
    }

    private void take(Buffer bytes) {
      asked = false;
      chunk = bytes;
      offset = 0;
      deliver();
    }

    private void takeEnd(BoroughException cause) {
      sourceEnded = true;
      sourceFailure = cause;
      deliver();
    }

    @Override
    protected void refill() {
      if (chunk != null) {
        cut();
        deliver();
      } else if (sourceEnded) {
        if (begun != null && sourceFailure == null) { // the last line end may be missing
          addLine(Buffer.buffer());
        }
        end(sourceFailure);
      } else if (!asked && isWanted()) {
        asked = true;
        source.fetch(1);
      }
    }

    private void cut() {
      int end = offset;
      while (end < chunk.length() && chunk.getByte(end) != '\n') {
        end++;
      }
      Buffer part = chunk.slice(offset, end);
      boolean whole = end < chunk.length();
      offset = end + 1;
      chunk = offset < chunk.length() ? chunk : null;
      if (part.length() > MAX_BYTES - (begun == null ? 0 : begun.length())) {
        fail(unreadable(413, "ITEM_TOO_LARGE", "a line has more than " + MAX_BYTES + " bytes", null));
      } else if (whole) {
        addLine(part);
      } else {
        begun = (begun == null ? Buffer.buffer() : begun).appendBuffer(part);
      }
    }

    private void addLine(Buffer rest) {
      Buffer line = begun == null ? rest : begun.appendBuffer(rest);
      begun = null;
      for (int i = 0; i < line.length(); i++) {
        if (" \t\r".indexOf(line.getByte(i)) < 0) { // a blank line is no item
          add(line);
          return;
        }
      }
    }

    @Override
    protected T open(Buffer line) {
      try {
        T item = item(line, type, origin.reading);
        itemCount++;
        reportProgress(source); // one buffer may have thousands of items
        return item;
      } catch (RuntimeException e) { // also whatever the constructor of the item's class throws
        throw unreadable(400, "UNREADABLE_ITEM",
            origin == Origin.REQUEST ? Failures.messageOfDecoding(e) : Failures.messageOf(e), e);
      }
    }

    private BoroughException unreadable(int status, String reason, String why, RuntimeException cause) {
      String item = isResult() ? "an item of the stream of " : "item " + (itemCount + 1) + " of the stream ";
      return origin.failure(status, reason, item + name + " cannot be read: " + why, cause);
    }

    @Override
    protected void released(Throwable cause) {
      chunk = null;
      begun = null;
      Sources.release(source, cause);
    }
  }

  /**
   * An item that {@link JsonLines} neither encodes nor decodes.
   *
   * @param bytes one line that is not blank, without its line end
   */
  public record RawLine(Buffer bytes) {}
}
