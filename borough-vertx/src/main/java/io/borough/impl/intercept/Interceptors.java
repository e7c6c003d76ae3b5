package io.borough.impl.intercept;

import io.borough.Interceptor;
import io.borough.Invocation;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The interceptors of a node, in the order in which they were added. They outlive a restart. Thread: any. */
public final class Interceptors {
  private volatile List<Interceptor<? super Invocation>> outgoing = List.of();
  private volatile List<Interceptor<? super Invocation.Incoming>> incoming = List.of();
  private Set<Addition> shared; // guarded by this; null unless the node is shared

  /**
   * The call by which each instance of a verticle adds one interceptor.
   *
   * @param number counts the instance's interceptors of this class and side, which may differ in what they capture
   */
  private record Addition(String deploymentId, Origin origin, int number) {}

  private record Origin(Interceptors node, String side, Class<?> code) {}

  /** Lets the instances of one deployment add the same interceptors, of which only the first ones count. */
  public synchronized void share() {
    shared = new HashSet<>();
  }

  public synchronized void addOutgoing(Interceptor<Invocation> interceptor) {
    outgoing = with(outgoing, "outgoing", interceptor);
  }

  public synchronized void addIncoming(Interceptor<? super Invocation.Incoming> interceptor) {
    incoming = with(incoming, "incoming", interceptor);
  }

  private <I> List<I> with(List<I> former, String side, I added) {
    if (added == null) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure("the interceptor is null"));
    } else if (isRepeated(new Origin(this, side, added.getClass()))) {
      return former;
    }
    List<I> all = new ArrayList<>(former);
    all.add(added);
    return List.copyOf(all);
  }

  private boolean isRepeated(Origin origin) {
    Context instance = Vertx.currentContext();
    if (shared == null || instance == null || !Contexts.isDeployment(instance)) {
      return false;
    }
    Integer before = instance.get(origin);
    int number = before == null ? 1 : before + 1;
    instance.put(origin, number);
    return !shared.add(new Addition(instance.deploymentID(), origin, number));
  }

  List<Interceptor<? super Invocation>> outgoing() {
    return outgoing;
  }

  List<Interceptor<? super Invocation.Incoming>> incoming() {
    return incoming;
  }
}
