package io.borough.verticles.raft;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.Service;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The messenger of node a, whose requests the test answers. They time out by a {@link ManualLoop}. */
public final class ManualMessenger implements Messenger {
  private final ManualLoop loop;
  private final List<Call> calls = new ArrayList<>();
  private final List<String> disconnected = new ArrayList<>();
  private Consumer<Call> receiver = call -> { };

  /** A request to the node with a bus id. */
  public record Call(String to, WireMessage message, Promise<WireMessage> answer) {
    public void reply(WireMessage reply) {
      answer.tryComplete(reply);
    }

    public void fail(ErrorCode code) {
      answer.tryFail(code.failure("by the test"));
    }
  }

  public ManualMessenger(ManualLoop loop) {
    this.loop = loop;
  }

  /** Passes each later request to a receiver while it is being sent. The receiver need not answer. */
  public void onCall(Consumer<Call> next) {
    receiver = next;
  }

  /** Returns all requests of a class, in their order. */
  public List<Call> calls(Class<? extends WireMessage> type) {
    return calls.stream().filter(call -> type.isInstance(call.message())).toList();
  }

  /** Returns the bus ids of the nodes that were disconnected. */
  public List<String> disconnected() {
    return disconnected;
  }

  @Override
  public BusId busId() {
    return new BusId("a");
  }

  @Override
  public Ticker ticker() {
    return loop.ticker();
  }

  @Override
  @SuppressWarnings("unchecked") // the caller names the class of the reply, as with every messenger
  public <R extends WireMessage> Future<R> request(BusId to, WireMessage message, long timeoutMs) {
    Call call = new Call(to.text(), message, Promise.promise());
    calls.add(call);
    loop.after(timeoutMs, () -> call.fail(ErrorCode.TIMEOUT));
    receiver.accept(call);
    return call.answer().future().map(reply -> (R) reply);
  }

  @Override
  public void disconnect(BusId busId, String reason) {
    disconnected.add(busId.text());
  }

  @Override
  public void send(BusId to, WireMessage message) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<Void> handle(MessageDispatcher dispatcher) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void forward(Service service, List<? extends Inbound<?>> messages) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void onPeerLost(Handler<BusId> handler) {
    throw new UnsupportedOperationException();
  }
}
