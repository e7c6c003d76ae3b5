package io.borough;

import io.borough.codec.JsonValues;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.HandlerException;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.lang.reflect.Type;

/**
 * A service's stream of objects as bytes: each object is a line of JSON, of at most {@link #MAX_BYTES} with its line
 * end. So HTTP clients can read it, and a service whose interface had a stream of bytes with such lines before.
 */
final class JsonLines {
  /** 1 MiB: what the reader keeps of a line whose end has not arrived. No version of a node sends a longer line. */
  static final int MAX_BYTES = 1_048_576;

  static final String CONTENT_TYPE = "application/x-ndjson";

  private JsonLines() {}

  /**
   * Returns an object as a line.
   *
   * @param type as which the reader reads it
   * @throws IllegalArgumentException when it is null, too long or has no JSON form
   */
  static Buffer line(Object item, Type type) {
    if (item == null) {
      throw new IllegalArgumentException("a stream has no nulls");
    }
    Buffer line = JsonValues.toLine(item, type);
    if (line.length() > MAX_BYTES) {
      throw new IllegalArgumentException("an item of " + line.length() + " bytes as JSON; at most " + MAX_BYTES);
    }
    return line;
  }

  /** Returns what the reader of a stream is told whose next item cannot be sent. Asking again would not help. */
  static HandlerException unsendable(Throwable cause) {
    return new HandlerException(500, "UNSENDABLE_ITEM",
        "an item of the stream cannot be sent: " + Failures.messageOf(cause));
  }

  /** Returns a stream's lines. It takes the stream over. */
  static ReadStream<Buffer> write(ReadStream<?> items, Type type) {
    return items instanceof Subscribers<?>.Source source ? source.lines(type) : new Writer<>(items, type);
  }

  /**
   * Returns the objects of a stream of lines. It takes the stream over, and is paused until a handler is set.
   *
   * @param name of the stream, for messages
   */
  static ReadStream<Object> read(ReadStream<Buffer> lines, Type type, String name) {
    return new Reader(lines, type, name);
  }

  private static void letGo(ReadStream<?> stream) {
    stream.endHandler(null).exceptionHandler(null);
    stream.handler(null).resume(); // abandons one that another node sends
  }

  /** Runs on the thread of its items, and passes the demand on to them. */
  private static final class Writer<T> implements ReadStream<Buffer> {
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
      synchronized (this) {
        unreported = failed ? unreported : unsendable(cause);
        failed = true;
      }
      letGo(items);
      reportFailure();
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

  /** Asks for the next bytes when all lines of the last ones were read. */
  private static final class Reader extends QueuedStream<Buffer, Object> {
    private final ReadStream<Buffer> source;
    private final Type type;
    private final String name;
    private Buffer begun; // the beginning of a line, or null
    private boolean asked;

    Reader(ReadStream<Buffer> source, Type type, String name) {
      super(Vertx.currentContext()); // that of the reply, on which the source calls its handlers too
      this.source = source;
      this.type = type;
      this.name = name;
      source.pause().exceptionHandler(cause -> run(() -> end(Failures.of(cause))));
      source.endHandler(done -> run(this::finish)).handler(bytes -> run(() -> split(bytes)));
    }

    @Override
    void wanted() {
      if (!asked) {
        asked = true;
        source.fetch(1);
      }
    }

    private void split(Buffer bytes) {
      int start = 0;
      for (int i = 0; i < bytes.length(); i++) {
        if (bytes.getByte(i) == '\n') {
          line(bytes.slice(start, i));
          start = i + 1;
        }
      }
      if (start < bytes.length()) {
        begun = (begun == null ? Buffer.buffer() : begun).appendBuffer(bytes.slice(start, bytes.length()));
        if (begun.length() > MAX_BYTES) {
          fail(unreadable("a line has more than " + MAX_BYTES + " bytes", null));
        }
      }
      asked = false;
      deliver();
    }

    private void line(Buffer rest) {
      Buffer line = begun == null ? rest : begun.appendBuffer(rest);
      begun = null;
      if (line.length() > 0) {
        add(line);
      }
    }

    private void finish() {
      line(Buffer.buffer()); // perhaps one without a line end
      end(null);
    }

    @Override
    Object open(Buffer line) {
      try {
        return JsonValues.fromLine(line, type);
      } catch (RuntimeException e) { // also whatever the constructor of the item's class throws
        throw unreadable(Failures.messageOf(e), e);
      }
    }

    private BoroughException unreadable(String why, RuntimeException cause) {
      return ErrorCode.UNREADABLE_REPLY.failure("an item of the stream of " + name + " cannot be read: " + why, cause);
    }

    @Override
    void released() {
      begun = null;
      letGo(source);
    }
  }
}
