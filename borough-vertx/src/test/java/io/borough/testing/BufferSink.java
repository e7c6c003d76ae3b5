package io.borough.testing;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.WriteStream;
import java.util.function.Function;

/** A stream that keeps what is written to it. It can be full after each write, and fail a write. Thread: any. */
public final class BufferSink implements WriteStream<Buffer> {
  private final Buffer written = Buffer.buffer();
  private Function<Buffer, Future<Void>> outcome = chunk -> Future.succeededFuture();
  private Handler<Void> drainHandler;
  private boolean stalls;
  private boolean ended;

  /** Makes the stream full from its first write until {@link #drain}. */
  public synchronized BufferSink stalling() {
    stalls = true;
    return this;
  }

  /** Sets what becomes of each write. */
  public synchronized BufferSink answering(Function<Buffer, Future<Void>> next) {
    outcome = next;
    return this;
  }

  public void drain() {
    Handler<Void> waiting;
    synchronized (this) {
      stalls = false;
      waiting = drainHandler;
    }
    if (waiting != null) {
      waiting.handle(null);
    }
  }

  public synchronized String text() {
    return written.toString();
  }

  public synchronized boolean isEnded() {
    return ended;
  }

  @Override
  public synchronized Future<Void> write(Buffer chunk) {
    written.appendBuffer(chunk);
    return outcome.apply(chunk);
  }

  @Override
  public synchronized Future<Void> end() {
    ended = true;
    return Future.succeededFuture();
  }

  @Override
  public synchronized boolean writeQueueFull() {
    return stalls && written.length() > 0;
  }

  @Override
  public synchronized WriteStream<Buffer> drainHandler(Handler<Void> handler) {
    drainHandler = handler;
    return this;
  }

  @Override
  public WriteStream<Buffer> exceptionHandler(Handler<Throwable> handler) {
    return this;
  }

  @Override
  public WriteStream<Buffer> setWriteQueueMaxSize(int maxSize) {
    return this;
  }
}
