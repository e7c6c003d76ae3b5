package io.borough.verticles.node.figures;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.Service;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.message.StatusMessages.StatusRequest;
import io.borough.impl.message.StatusMessages.UnreachedNode;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Answers the gateways that ask for this node's figures. Requests that come during a measurement share its result.
 * It also fetches the figures of another node for a gateway that cannot reach that node.
 *
 * <p>Thread: one event loop; the figures are measured on a worker. Bounds: one measurement, and {@link #MAX_WAITING}.
 */
public final class StatusVerticle extends VerticleBase {
  private static final int MAX_WAITING = 1_024;
  /** 1,500 ms: a gateway takes a node for unreachable after twice this time, and the workers may merely be busy. */
  private static final long LATE_MS = 1_500;
  /** 700 ms: a gateway waits for a second, and has more to read after that. */
  private static final long FETCH_MS = 700;

  private final Messenger messenger;
  private final Membership membership;
  private final Supplier<StatusReply> figures;
  private final BiConsumer<NodeId, UnreachedNode> unreachedBy;
  private final List<Inbound<StatusRequest>> waiting = new ArrayList<>();
  private boolean late; // the present measurement has taken too long, and requests are refused until it ends

  /**
   * Creates the verticle.
   *
   * @param figures measures the node; may wait for locks
   * @param unreachedBy gets another node, and the ports of this node that it cannot reach
   */
  public StatusVerticle(Messenger messenger, Membership membership, Supplier<StatusReply> figures,
      BiConsumer<NodeId, UnreachedNode> unreachedBy) {
    this.messenger = messenger;
    this.membership = membership;
    this.figures = figures;
    this.unreachedBy = unreachedBy;
  }

  @Override
  public Future<?> start() {
    return messenger.handle(new MessageDispatcher(Service.STATUS).on(StatusRequest.class, this::asked));
  }

  private void asked(Inbound<StatusRequest> request) {
    NodeAnnouncement sender = membership.byBusId(request.from());
    if (request.message().unreached() != null && sender != null) {
      unreachedBy.accept(sender.node().nodeId(), request.message().unreached());
    }
    if (request.message().about() == null) {
      measure(request);
    } else {
      fetch(request);
    }
  }

  /** The messenger bounds the open requests. */
  private void fetch(Inbound<StatusRequest> request) {
    NodeAnnouncement other = membership.byNodeId(request.message().about());
    if (other == null) {
      request.fail(ErrorCode.NODE_UNREACHABLE.failure("this node gets no figures of " + request.message().about()));
      return;
    }
    messenger.<StatusReply>request(other.busId(), new StatusRequest(), FETCH_MS)
        .onSuccess(request::reply).onFailure(cause -> request.fail(Failures.of(cause)));
  }

  private void measure(Inbound<StatusRequest> request) {
    if (late || waiting.size() >= MAX_WAITING) {
      request.fail(overloaded());
      return;
    }
    waiting.add(request);
    if (waiting.size() == 1) {
      long timer = vertx.setTimer(LATE_MS, now -> {
        late = true;
        answer(Future.failedFuture(overloaded()));
      });
      vertx.executeBlocking(figures::get, false).onComplete(measured -> {
        vertx.cancelTimer(timer);
        late = false;
        answer(measured);
      });
    }
  }

  private static BoroughException overloaded() {
    return ErrorCode.OVERLOADED.failure("the measurement of this node does not end");
  }

  private void answer(AsyncResult<StatusReply> measured) {
    List<Inbound<StatusRequest>> requests = List.copyOf(waiting);
    waiting.clear();
    for (Inbound<StatusRequest> request : requests) {
      if (measured.succeeded()) {
        request.reply(measured.result());
      } else {
        request.fail(Failures.of(measured.cause()));
      }
    }
  }
}
