package io.borough.junit5;

import io.borough.impl.async.Contexts;
import io.borough.verticles.ControlledNode;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Holds the event loops and the Raft groups of a node until it is released. Thread: any. */
final class Freeze {
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  /** Completes when the node stands still. */
  Future<Void> begin(ControlledNode node) {
    List<Future<Void>> loops = new ArrayList<>();
    // Netty's own tasks, which Vert.x does not report as blocked
    for (EventExecutor loop : Contexts.eventLoop(node.borough().messenger().context()).parent()) {
      Promise<Void> held = Promise.promise();
      loops.add(held.future());
      loop.execute(() -> hold(held));
    }
    Promise<Void> frozen = Promise.promise();
    Future.all(loops).onSuccess(held -> { // only now, because an event loop may need a group's monitor to get here
      Thread holder = new Thread(() -> node.raft().whileFrozen(() -> hold(frozen)), "borough-test-pause");
      holder.setDaemon(true);
      holder.start();
    });
    return frozen.future();
  }

  private void hold(Promise<Void> held) {
    held.complete();
    released.join();
  }

  void release() {
    released.complete(null);
  }
}
