package io.borough.cluster.impl.members;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.List;
import java.util.function.Consumer;

/**
 * Holds the list of members, and tells a listener of its changes: in order, and on a worker, because the listener of
 * Vert.x's high availability blocks.
 *
 * <p>Thread: any, but {@link #update} and {@link #drained} are called on the context.
 */
public final class MemberList {
  private static final long MAX_DRAIN_MS = 10_000;

  private volatile List<String> members = List.of();
  private volatile NodeListener listener;
  private Future<?> delivered = Future.succeededFuture();

  /** Returns the members, which are ahead of the events that wait. */
  public List<String> members() {
    return members;
  }

  /** Sets the listener of later changes; null also discards the events that wait. */
  public void listener(NodeListener newListener) {
    listener = newListener;
  }

  /** Takes the present members. */
  public void update(Context context, List<String> present) {
    List<String> former = members;
    if (!present.equals(former)) {
      members = present;
      present.stream().filter(node -> !former.contains(node)).forEach(node -> tell(context, to -> to.nodeAdded(node)));
      former.stream().filter(node -> !present.contains(node)).forEach(node -> tell(context, to -> to.nodeLeft(node)));
    }
  }

  /** Completes when the events so far have been handled, or after ten seconds: a listener may never return. */
  public Future<Void> drained(Context context) {
    Promise<Void> drained = Promise.promise();
    long timer = context.owner().setTimer(MAX_DRAIN_MS, fired -> drained.tryComplete());
    delivered.onComplete(handled -> {
      context.owner().cancelTimer(timer);
      drained.tryComplete();
    });
    return drained.future();
  }

  private void tell(Context context, Consumer<NodeListener> event) {
    if (listener == null) {
      return;
    }
    // not the context's own order, which the application's blocking code may share
    delivered = delivered.transform(before -> context.executeBlocking(() -> {
      NodeListener current = listener;
      if (current != null) {
        event.accept(current);
      }
      return null;
    }, false).onFailure(thrown -> context.runOnContext(reported -> {
      throw new IllegalStateException("a listener of the cluster's members has failed", thrown);
    })));
  }
}
