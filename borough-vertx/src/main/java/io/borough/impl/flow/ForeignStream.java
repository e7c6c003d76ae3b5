package io.borough.impl.flow;

import io.borough.ItemStream;
import io.vertx.core.streams.ReadStream;

/** A read stream of another library as an {@link ItemStream}. It fetches one item at a time. Thread: any. */
public final class ForeignStream<T> extends QueuedStream<T, T> {
  private final ReadStream<T> source;
  private boolean listens;
  private boolean begun;
  private boolean asked;

  public ForeignStream(ReadStream<T> source) {
    super(contextFor(source));
    this.source = source;
    SourceClaim.unlessRead(source, () -> callSource(this::listen));
  }

  private void listen() {
    listens = true;
    source.pause();
    source.exceptionHandler(cause -> post(() -> sourceFailed(cause)));
    source.endHandler(Sources.atEnd(source, () -> post(() -> end(null))));
  }

  @Override
  public ReadStream<?> wrapped() {
    return source;
  }

  @Override
  protected T open(T next) {
    return next;
  }

  @Override
  protected void refill() {
    if (!asked && isWanted()) {
      asked = true;
      callSource(this::ask);
    }
  }

  private void ask() {
    if (!begun) { // not before, because a handler makes some sources read ahead
      begun = true;
      if (!listens || SourceClaim.isRead(source)) { // another wrapper or call may have set its handlers since
        listen();
      }
      source.handler(item -> {
        T kept = Sources.keep(source, item);
        post(() -> take(kept));
      });
    }
    source.fetch(1);
  }

  private void take(T item) {
    asked = false;
    if (item == null) {
      sourceFailed(new NullPointerException("a stream has no nulls"));
    } else {
      add(item);
    }
  }

  private void sourceFailed(Throwable cause) {
    if (!hasEnded()) {
      end(cause);
      released(cause); // some sources go on after a failure
    }
  }

  private void callSource(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) { // as a closed file throws, and a request that was read
      post(() -> end(e));
    }
  }

  @Override
  protected void released(Throwable cause) {
    Sources.release(source, cause);
  }
}
