package io.borough.verticles.handler;

import io.borough.Channel;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Strands;
import io.borough.impl.client.exchange.ExchangeHeader;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.intercept.ServedCall;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.transport.Inbound;
import io.borough.options.RequestOptions;
import io.borough.verticles.admission.CallScheduler;
import io.borough.verticles.admission.ReplyForecast;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * A request that was assigned to a handler, until the reply or until its deadline and the grace period have passed.
 *
 * <p>Thread: the handler's context owns the streams until it calls the handler; after that, the thread that ends the
 * request owns them.
 */
final class OpenRequest implements InstanceStreams.Call {
  /** 1,000 ms: enough for the reply of a handler that applies the deadline itself, even after a pause of the JVM. */
  static final long GRACE_MS = 1_000;

  private static final int MAX_CHANNELS = 64; // as many as a payload has streams
  private static final int PATIENCE_SHARES = 10; // uploads yield for one of these shares of the request's time

  private final HandlerPool.Instance instance;
  private final ReplyForecast forecast;
  private final Inbound<HandlerRequest> inbound;
  private final PayloadStreams streams;
  private final long beganNanos;
  private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
  private volatile CallScheduler.Call scheduled; // null until the call begins
  private volatile RequestStrand strand; // null unless the handler runs on virtual threads
  private volatile ServedCall served; // null without a tracer and interceptors
  private volatile List<RequestChannel> channels = List.of();
  private boolean orphaned; // belongs to the dispatcher

  private enum State {
    /** Waits for the handler's context. */
    WAITING,
    CALLED,
    ENDED
  }

  /** The state of a request at the end of its grace period. */
  enum Overdue {
    /** It has ended. */
    ENDED,
    /** The handler's context was busy, and the handler was not called. */
    WAITING,
    /** The handler was called and has not replied. */
    CALLED
  }

  OpenRequest(HandlerPool.Instance instance, ReplyForecast forecast, Inbound<HandlerRequest> inbound,
      PayloadStreams streams, long beganNanos) {
    this.instance = instance;
    this.forecast = forecast;
    this.inbound = inbound;
    this.streams = streams;
    this.beganNanos = beganNanos;
  }

  long beganNanos() {
    return beganNanos;
  }

  /** Returns how long the caller may yet wait. With an idle timeout, its streams move the deadline. */
  long remainingNanos() {
    return TimeUnit.MILLISECONDS.toNanos(
        message().idleTimeoutMs() > 0 ? RequestOptions.MAX_TIMEOUT_MS : inbound.remainingMs());
  }

  /** Returns the moment at which all uploads of the request cease to yield, or null if its deadline moves. */
  Deadline patience() {
    return message().idleTimeoutMs() > 0 ? null
        : new Deadline(inbound.ticker(), beganNanos + (inbound.deadlineNanos() - beganNanos) / PATIENCE_SHARES);
  }

  /** Sets what counts this request in its handler's scheduler, until the request ends. Thread: the handler's. */
  void schedule(CallScheduler.Call call) {
    scheduled = call;
    if (isEnded()) {
      call.end();
    }
  }

  /** Tells the scheduler that the handler is called. Thread: the request's context. */
  void enter() {
    if (strand == null) {
      scheduled.enter(true);
    } else {
      Strands.runOnMain(instance.strands().main(), () -> scheduled.enter(true));
    }
  }

  /** Tells the scheduler that the handler has returned. Thread: the request's context. */
  void exit() {
    if (strand == null) {
      scheduled.exit();
    } else {
      Strands.runOnMain(instance.strands().main(), scheduled::exit);
    }
  }

  void setStrand(RequestStrand own) {
    strand = own;
  }

  /** Returns the request's strand, or null unless its handler runs on virtual threads. */
  RequestStrand strand() {
    return strand;
  }

  HandlerPool.Instance instance() {
    return instance;
  }

  ReplyForecast forecast() {
    return forecast;
  }

  Inbound<HandlerRequest> inbound() {
    return inbound;
  }

  @Override
  public PayloadStreams streams() {
    return streams;
  }

  HandlerRequest message() {
    return inbound.message();
  }

  /** Returns whether the caller sends a request again after a break. */
  static boolean isResent(HandlerRequest request) {
    return request.repeat() != null || ExchangeHeader.marks(request.payload());
  }

  String partition() {
    return message().partition();
  }

  /** Sets the call that is told the request's outcome. */
  void observe(ServedCall call) {
    served = call;
  }

  /** Tells the tracer and the interceptors the outcome: a failure, or null. */
  void report(BoroughException failure) {
    if (served != null) {
      served.end(failure);
    }
  }

  @Override
  public boolean isEnded() {
    return state.get() == State.ENDED;
  }

  /** Notes that the request's handler is gone, and returns whether that was noted before. Thread: the dispatcher's. */
  boolean markOrphaned() {
    boolean before = orphaned;
    orphaned = true;
    return before;
  }

  /** Makes a new channel one of this request's. Thread: any. */
  RequestChannel adopt(Channel<?> channel) {
    RequestChannel own;
    synchronized (this) {
      if (channels.size() == MAX_CHANNELS) {
        throw new IllegalStateException("a request has at most " + MAX_CHANNELS + " channels");
      }
      own = new RequestChannel(channel, instance.newContext());
      channels = Stream.concat(channels.stream(), Stream.of(own)).toList();
    }
    if (isEnded()) { // the handler is too late, and has not noticed it
      own.revoke();
    }
    return own;
  }

  @Override
  public List<RequestChannel> channels() {
    return channels;
  }

  /** Fails the channels that were not read to their ends. To be called when the request and its streams are over. */
  void revokeChannels() {
    channels.forEach(RequestChannel::revoke);
  }

  /** Returns the payload for the handler, or null when the request has ended. */
  Payload receive() {
    Payload payload = streams.receive(message(), inbound);
    if (state.compareAndSet(State.WAITING, State.CALLED)) {
      instance.begun();
      return payload;
    }
    streams.abandon();
    return null;
  }

  /** Ends the request; returns false when it had ended before. */
  boolean end() {
    return setEnded() != State.ENDED;
  }

  /** Ends the request; if its handler was called, its streams fail and its strand is interrupted. */
  Overdue endOverdue(BoroughException late) {
    State before = setEnded();
    if (before == State.CALLED) {
      streams.abandon(late);
      revokeChannels();
      if (strand != null) {
        strand.giveUp();
      }
    }
    return before == State.ENDED ? Overdue.ENDED : before == State.CALLED ? Overdue.CALLED : Overdue.WAITING;
  }

  private State setEnded() {
    State before = state.getAndSet(State.ENDED);
    if (before == State.WAITING) {
      instance.begun();
    }
    if (before != State.ENDED && scheduled != null) {
      instance.run(scheduled::end);
    }
    return before;
  }
}
