package io.borough.verticles.node;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RingMessages.LeaveRequest;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.Messenger;
import io.borough.info.RingInfo;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.status.LeaveProgress;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Asks the ring to let this node leave. Retries until the ring has accepted the request; {@link #done} completes when
 * the node has left and stopped.
 *
 * <p>Thread: any.
 */
public final class LeaveRequester {
  private static final Logger LOG = EscapingLogger.of(LeaveRequester.class);
  private static final long LOG_EVERY_MS = 30_000;
  private static final long ASK_TIMEOUT_MS = 5_000;
  private static final long PAUSE_MS = 200;

  private final Vertx vertx;
  private final Messenger messenger;
  private final Supplier<Future<RingInfo>> ring;
  private final Promise<Void> done = Promise.promise();

  /** Creates a requester; {@link #begin} sends the first request. */
  public LeaveRequester(Vertx vertx, Messenger messenger, Supplier<Future<RingInfo>> ring) {
    this.vertx = vertx;
    this.messenger = messenger;
    this.ring = ring;
  }

  public Future<Void> done() {
    return done.future();
  }

  /** Sends the request and returns the same future as {@link #done}. */
  public Future<Void> begin(NodeId nodeId) {
    ask(nodeId);
    logLater(nodeId);
    return done.future();
  }

  /** Logs what the leave waits for, for as long as it lasts. */
  private void logLater(NodeId nodeId) {
    vertx.timer(LOG_EVERY_MS).compose(due -> ring.get()).onSuccess(now -> {
      if (!done.future().isComplete()) {
        LOG.info("Node {} is still leaving: {}", nodeId, LeaveProgress.waitsFor(now, nodeId.text()));
        logLater(nodeId);
      }
    });
  }

  private void ask(NodeId nodeId) {
    messenger.<Ack>request(messenger.busId(), new LeaveRequest(nodeId), ASK_TIMEOUT_MS).onFailure(cause -> {
      BoroughException failure = Failures.of(cause);
      if (failure instanceof RejectedException || failure.code() == ErrorCode.STOPPED) {
        done.tryFail(failure);
      } else {
        vertx.setTimer(PAUSE_MS, now -> ask(nodeId)); // there is no leader now, or its reply was lost
      }
    });
  }

  /** Completes {@link #done} when the node has stopped; fails it when the node had not left the ring. */
  public void end(boolean left) {
    if (left) {
      done.tryComplete();
    } else {
      done.tryFail(ErrorCode.STOPPED.failure("the node was stopped before it had left; started again, it goes on"));
    }
  }
}
