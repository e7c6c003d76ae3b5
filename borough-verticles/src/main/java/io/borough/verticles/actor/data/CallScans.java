package io.borough.verticles.actor.data;

import io.borough.Payload;
import io.borough.impl.flow.FedStream;
import io.vertx.core.Future;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The open scans of a turn or a read. They end with the call, unless its reply has a stream that may read them.
 *
 * <p>The application may wrap a scan in any way, so the reply does not show which scans it reads. It keeps those that
 * have given no entry yet. A scan that the call has read from and paused is kept only for a {@link FedStream}: beside a
 * subscription it was merely left, and would hold one of the node's snapshots.
 *
 * <p>Thread: any, because a deadline closes the scans beside a blocked actor.
 */
final class CallScans {
  private final Set<TurnPages> open = Collections.synchronizedSet(new LinkedHashSet<>());

  void add(TurnPages scan) {
    open.add(scan);
  }

  void remove(TurnPages scan) {
    open.remove(scan);
  }

  /** Completes when the scans of a reply have their snapshots, which the call must wait for. */
  Future<?> keepFor(Payload reply) {
    boolean fed = reply.streamNames().stream().anyMatch(name -> FedStream.originOf(reply.stream(name)) != null);
    return Future.all(List.copyOf(open).stream().filter(scan -> !scan.isOfIterator() && (fed || !scan.wasRead()))
        .map(TurnPages::keep).toList());
  }

  /** Closes the scans that no reply keeps. */
  void endCall() {
    List.copyOf(open).stream().filter(scan -> !scan.isKept()).forEach(TurnPages::close);
  }

  void closeAll() {
    List.copyOf(open).forEach(TurnPages::close);
  }
}
