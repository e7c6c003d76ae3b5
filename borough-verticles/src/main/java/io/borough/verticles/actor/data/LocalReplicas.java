package io.borough.verticles.actor.data;

import io.borough.error.BoroughException;
import io.borough.impl.message.DeadlockMessages.HeldWriteReply;
import io.borough.impl.message.DeadlockMessages.HeldWriteRequest;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** Sends messages to the Raft groups and stores of this node, for actors that may outlive it. Thread: any. */
public final class LocalReplicas {
  private static final long GATE_MS = 1_000;

  private final Supplier<Messenger> messenger; // of the node's current run

  public LocalReplicas(Supplier<Messenger> messenger) {
    this.messenger = messenger;
  }

  /** Sends a request. Its future fails while the node does not run. */
  public <R extends WireMessage> Future<R> request(WireMessage message, long timeoutMs) {
    Messenger current;
    try {
      current = messenger.get();
    } catch (BoroughException notRunning) {
      return Future.failedFuture(notRunning);
    }
    return current.request(current.busId(), message, timeoutMs);
  }

  /** Asks about a direct write that may wait for a turn. */
  public Future<HeldWriteReply> findHeld(HeldWriteRequest request) {
    return request(request, GATE_MS);
  }

  /** Sends a message. Throws while the node does not run. */
  public void send(WireMessage message) {
    Messenger current = messenger.get();
    current.send(current.busId(), message);
  }
}
