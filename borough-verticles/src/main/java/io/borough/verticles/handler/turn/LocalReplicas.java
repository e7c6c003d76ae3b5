package io.borough.verticles.handler.turn;

import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** Sends messages to the Raft groups and stores of this node. Throws while the node does not run. Thread: any. */
final class LocalReplicas {
  private final Supplier<Messenger> messenger; // of the node's current run

  LocalReplicas(Supplier<Messenger> messenger) {
    this.messenger = messenger;
  }

  <R extends WireMessage> Future<R> request(WireMessage message, long timeoutMs) {
    Messenger current = messenger.get();
    return current.request(current.busId(), message, timeoutMs);
  }

  void send(WireMessage message) {
    Messenger current = messenger.get();
    current.send(current.busId(), message);
  }
}
