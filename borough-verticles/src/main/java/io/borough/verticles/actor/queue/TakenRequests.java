package io.borough.verticles.actor.queue;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.async.Environment;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.admission.FailurePlaces;
import io.borough.verticles.admission.Refusals;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Ends the requests that one runner has taken: sends their failures, and frees their slots and their replies' memory.
 *
 * <p>Thread: the runner's context. {@link #fail} may be called from any for a request that has not reached the context.
 */
public final class TakenRequests {
  private final RequestSlots slots;
  private final ReplyMemory replies;
  private final Supplier<String> nodeId;
  private final Set<Inbound<?>> batches; // of triggers, without an answer
  private boolean stopped;

  public TakenRequests(RequestSlots slots, ReplyMemory replies, Environment environment, Supplier<String> nodeId) {
    this.slots = slots;
    this.replies = replies;
    this.nodeId = nodeId;
    this.batches = environment.newConcurrentSet();
  }

  public static BoroughException undeployed() {
    return ErrorCode.UNAVAILABLE.failure("the partition's actors have just been undeployed");
  }

  /** Notes a request that has reached the context. Fails it and returns false when the runner has stopped. */
  public boolean admit(TurnRequest request) {
    if (stopped) {
      fail(request, undeployed());
      return false;
    }
    assert slots.checkAdmitted(request, replies.waitingBesides(request));
    if (request.trigger() != null) {
      batches.add(request.inbound());
    }
    return true;
  }

  /** Fails a request. */
  public void fail(TurnRequest request, BoroughException failure) {
    if (request.trigger() != null) {
      if (!request.trigger().refused(failure)) {
        return; // other turns of its batch are open
      }
    } else if (Refusals.forCaller(request.message(), failure) instanceof HandlerException refusal) {
      Refusals.send(request.inbound(), request.message(), refusal, ErrorCode.TURN_FAILED);
    } else if (failure instanceof RejectedException replay && replay.storedBody().isPresent()
        && request.message().readsRefusals()) {
      request.inbound().reply(HandlerRefusal.ofStoredBody(replay.getMessage(), replay.storedBody().orElseThrow()));
    } else {
      request.inbound().fail(FailurePlaces.named(failure, nodeId));
    }
    answered(request);
  }

  /** Notes that a request has its reply or its failure. */
  public void answered(TurnRequest request) {
    replies.release(request);
    if (request.trigger() != null) {
      batches.remove(request.inbound());
    }
    slots.release(request);
  }

  /** Returns whether the runner has stopped. */
  public boolean isStopped() {
    return stopped;
  }

  /** Refuses further requests, and releases what an undeployed context may never get to answer. */
  public void stop() {
    stopped = true;
    replies.releaseAll();
    batches.forEach(batch -> batch.fail(undeployed())); // their partitions' further triggers wait for the answer
  }
}
