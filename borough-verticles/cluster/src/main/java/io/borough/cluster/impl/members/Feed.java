package io.borough.cluster.impl.members;

import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Partition;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import java.util.concurrent.CompletableFuture;

/**
 * A partition's snapshot and changes, handled on a context but not tied to it. A feed that is made on a context ends
 * when its Vert.x begins to close, while the verticles may still use the event bus in their {@code stop()}. So this one
 * is made on a thread without a context.
 */
final class Feed {
  /** At most twice as many changes wait for the context. */
  private static final int CREDIT = 512;

  private final Context context;
  private final CompletableFuture<ChangeStream> stream;
  private boolean closed;
  private int handled;

  Feed(Context context, Partition partition, Handler<Change> handler, Handler<Throwable> exceptionHandler) {
    this.context = context;
    stream = CompletableFuture.supplyAsync(
        () -> partition.changes(new ChangeOptions().setSnapshot(true).setInterleaved(true).setStartOver(true)));
    stream.thenAccept(changes -> changes.pause()
        .exceptionHandler(failure -> deliver(() -> exceptionHandler.handle(failure)))
        .handler(change -> deliver(() -> {
          if (++handled % CREDIT == 0) {
            changes.fetch(CREDIT);
          }
          handler.handle(change);
        })).fetch(2 * CREDIT));
  }

  /** Ends the feed; no handler is called afterwards. */
  void close() {
    closed = true;
    stream.thenAccept(ChangeStream::close);
  }

  private void deliver(Runnable call) {
    context.runOnContext(begun -> {
      if (!closed) {
        call.run();
      }
    });
  }
}
