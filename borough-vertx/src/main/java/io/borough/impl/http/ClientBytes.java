package io.borough.impl.http;

import io.borough.error.BoroughException;
import io.borough.impl.flow.PullStream;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * What a client sends in a request's body or on a WebSocket, fetched one chunk at a time. Its reader never touches the
 * connection, so the route decides what becomes of the rest.
 *
 * <p>Thread: the request's context; the reader may call from any.
 */
final class ClientBytes extends PullStream<Buffer, ClientBytes> {
  private final Runnable fetch;
  private final Promise<Void> givenUp = Promise.promise();
  private final Queue<Buffer> arrived = new ArrayDeque<>(1);
  private boolean fetching;
  private boolean complete;

  /** Creates a paused stream, which calls {@code fetch} for one more call of {@link #add} or {@link #complete}. */
  ClientBytes(Context context, Runnable fetch) {
    super(context);
    this.fetch = fetch;
    pause();
  }

  void add(Buffer chunk) {
    fetching = false;
    if (!isDone() && chunk.length() > 0) {
      arrived.add(chunk);
    }
    deliver();
  }

  void complete() {
    complete = true;
    deliver();
  }

  /** Fails the stream, unless its reader has seen the end. */
  void fail(BoroughException cause) {
    emitFailure(cause);
    aborted(cause);
  }

  /** Completes when the stream has failed, or its reader has closed it. */
  Future<Void> givenUp() {
    return givenUp.future();
  }

  @Override
  protected Buffer poll() {
    return arrived.poll();
  }

  @Override
  protected void advance() {
    if (!arrived.isEmpty() || !isWanted()) {
      return;
    }
    if (complete) {
      emitEnd();
    } else if (!fetching) {
      fetching = true;
      fetch.run();
    }
  }

  @Override
  protected void aborted(BoroughException cause) {
    arrived.clear();
    givenUp.tryComplete();
  }
}
