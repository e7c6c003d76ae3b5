package io.borough.verticles;

import io.borough.error.BoroughException;
import io.borough.impl.async.Ticker;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Promise;

/** A message whose answer completes a promise. */
public record TestInbound<M extends WireMessage>(M message, BusId from, long deadlineNanos,
    Promise<WireMessage> answer, Ticker ticker) implements Inbound<M> {
  /** Creates a message whose deadline is one of the system's ticker. */
  public TestInbound(M message, BusId from, long deadlineNanos, Promise<WireMessage> answer) {
    this(message, from, deadlineNanos, answer, Ticker.SYSTEM);
  }

  @Override
  public void reply(WireMessage reply) {
    answer.tryComplete(reply);
  }

  @Override
  public void fail(BoroughException failure) {
    answer.tryFail(failure);
  }
}
