package io.borough.impl.http.memory;

import io.borough.error.BoroughException;
import io.borough.impl.flow.PullStream;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntConsumer;

/**
 * What a client sends in a request's body or on a WebSocket, fetched one chunk at a time. Its reader never touches the
 * connection, so the route decides what becomes of the rest.
 *
 * <p>Thread: the request's context; the reader may call from any.
 */
public final class ClientBytes extends PullStream<Buffer, ClientBytes> {
  private final IntConsumer fetch;
  private final Promise<Void> givenUp = Promise.promise();
  private final Queue<Chunk> arrived = new ArrayDeque<>(1);
  private int added; // since the last fetch
  private boolean fetching;
  private boolean complete;
  private BoroughException cutOff; // takes the place of the end; null for none

  private record Chunk(Buffer bytes, Future<Void> allowed) {}

  /**
   * Creates a paused stream.
   *
   * @param fetch asks for one more call of {@link #add} or {@link #complete}, and is given the number of chunks that
   *     the reader has taken since its last call
   */
  public ClientBytes(Context context, IntConsumer fetch) {
    super(context);
    this.fetch = fetch;
    pause();
  }

  public void add(Buffer chunk) {
    add(chunk, Future.succeededFuture());
  }

  /** Keeps a chunk and the later ones from the reader until a future has completed, on any thread. */
  public void add(Buffer chunk, Future<Void> allowed) {
    fetching = false;
    added++;
    if (!isDone() && chunk.length() > 0) {
      arrived.add(new Chunk(chunk, allowed));
    }
    if (!allowed.isComplete()) {
      allowed.onComplete(now -> runLater(this::deliver));
    }
    deliver();
  }

  public void complete() {
    complete = true;
    deliver();
  }

  /** Fails the stream when its reader has taken all that has arrived. */
  public void failAtEnd(BoroughException cause) {
    cutOff = cause;
    complete();
  }

  /** Fails the stream, unless its reader has seen the end. */
  public void fail(BoroughException cause) {
    emitFailure(cause);
    aborted(cause);
  }

  /** Returns whether the reader wants a chunk that the client has not sent yet. */
  public boolean waitsForClient() {
    return fetching;
  }

  /** Completes when the stream has failed, or its reader has closed it. */
  public Future<Void> givenUp() {
    return givenUp.future();
  }

  @Override
  protected Buffer poll() {
    return arrived.isEmpty() || !arrived.peek().allowed().isComplete() ? null : arrived.remove().bytes();
  }

  @Override
  protected void advance() {
    if (!arrived.isEmpty() || !isWanted()) {
      return;
    }
    if (cutOff != null) {
      fail(cutOff);
    } else if (complete) {
      emitEnd();
    } else if (!fetching) {
      fetching = true;
      int taken = added;
      added = 0;
      fetch.accept(taken);
    }
  }

  @Override
  protected void aborted(BoroughException cause) {
    arrived.clear();
    givenUp.tryComplete();
  }
}
