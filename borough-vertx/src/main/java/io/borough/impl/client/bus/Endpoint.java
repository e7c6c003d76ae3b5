package io.borough.impl.client.bus;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.error.Failures;
import io.borough.impl.transport.bus.MessageInternals;
import io.borough.impl.transport.bus.PlainReplies;
import io.borough.impl.transport.bus.SharedConsumers;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Serves one exposed address for one node. Each message that it takes ends once: a request with a reply or a failure,
 * and a send with its effect or in the {@link SendFailures}.
 *
 * <p>Thread: the context of the shared consumers. The methods that return a future may be called on any thread.
 */
final class Endpoint implements SharedConsumers.Receiver {
  /** How long a stop waits for other processes to send elsewhere, and again for open requests. */
  static final long FINISH_MS = 2_000;
  /** A request's deadline ends so long before its sender gives up, who then gets the failure's code. */
  private static final long REPLY_MS = 500;

  private final BusHost host;
  private final ExposedDialect dialect;
  private final BusOptions options;
  private final SendFailures failures;
  private final SharedConsumers consumers;
  private final Context context;
  private final PlainReplies replies;
  private final SendQueue queue;
  private final Map<Message<?>, Promise<Void>> open = new LinkedHashMap<>(); // the queue and the router bound it
  private final Map<Future<Boolean>, String> openSends = new LinkedHashMap<>(); // with their partitions
  private final Set<Message<?>> sentOnce = new HashSet<>(); // open sends to handlers, unless they are repeated
  private String address; // null unless it is served
  private Future<Void> withdrawn; // null while the endpoint wants messages
  private boolean refusing;
  private volatile int queuedSends; // the size of openSends, for other threads

  Endpoint(Vertx vertx, BusHost host, String pattern, BusOptions options, SendMemory sends, SendFailures failures) {
    this.host = host;
    this.dialect = new ExposedDialect(host, vertx.eventBus(), pattern, options);
    this.options = options;
    this.failures = failures;
    this.consumers = SharedConsumers.of(vertx);
    this.context = consumers.context();
    this.replies = new PlainReplies(vertx, host.budget(), host.refusals());
    this.queue = new SendQueue(context, host, options, sends);
  }

  /** Serves the address. Called once. */
  Future<Void> listen(String name) {
    return onContext(() -> {
      if (withdrawn != null || refusing) {
        return Future.failedFuture(stopped());
      }
      Future<Void> added = consumers.add(name, this);
      address = name;
      return added;
    });
  }

  /** Directs further messages elsewhere, and waits until no more come. The endpoint still serves. */
  Future<Void> withdraw() {
    return onContext(() -> {
      if (withdrawn == null) {
        withdrawn = within(FINISH_MS, address == null ? Future.succeededFuture() : consumers.withdraw(address, this));
      }
      return withdrawn;
    });
  }

  /** Returns the unfinished sends to some partitions. Each completes with whether its handler has answered. */
  Future<List<Future<Boolean>>> sendsTo(Predicate<String> partitions) {
    return onContext(() -> Future.succeededFuture(
        openSends.keySet().stream().filter(send -> partitions.test(openSends.get(send))).toList()));
  }

  /** Waits until no more messages come and the open ones have ended, and closes the endpoint. */
  Future<Void> finish() {
    return withdraw().compose(quiet -> onContext(() -> {
      refusing = true;
      return within(FINISH_MS, Future.join(open.values().stream().map(Promise::future).toList()));
    })).transform(finished -> close());
  }

  /** Fails the open messages, and unregisters the address. */
  Future<Void> close() {
    return onContext(() -> {
      refusing = true;
      queue.close(stopped());
      BoroughException lost = ErrorCode.CONNECTION_LOST.failure("the address was closed before the outcome was known");
      List.copyOf(open.keySet()).forEach(message -> end(message, Future.failedFuture(lost)));
      Future<Void> removed = address == null ? Future.succeededFuture() : consumers.remove(address, this);
      address = null;
      return within(FINISH_MS, removed);
    }).otherwiseEmpty(); // a closed Vert.x has no consumers
  }

  private Future<Void> within(long limitMs, Future<?> work) {
    Promise<Void> ended = Contexts.promise(context);
    long timer = Contexts.setTimer(context, limitMs, late -> ended.tryComplete());
    work.onComplete(done -> {
      context.owner().cancelTimer(timer);
      ended.tryComplete();
    });
    return ended.future();
  }

  /** Runs a step after the messages that have been sent to the context. */
  private <T> Future<T> onContext(Supplier<Future<T>> step) {
    Promise<T> done = Promise.promise();
    if (!CallerContext.runLater(context, () -> Future.succeededFuture().compose(now -> step.get()).onComplete(done))) {
      done.fail(stopped());
    }
    return done.future();
  }

  private static BoroughException stopped() {
    return ErrorCode.STOPPED.failure("the address is closed, because its node or its verticle stops");
  }

  @Override
  public String serves() {
    return dialect.serves();
  }

  @Override
  public boolean wants(Message<?> message) {
    String wanted = message.headers().get(BusRequest.CLUSTER);
    return wanted == null || wanted.equals(host.membership().clusterId());
  }

  @Override
  public void receive(Message<?> message) {
    if (replies.admit(message)) {
      open.put(message, Promise.promise());
      Future.succeededFuture().compose(now -> take(message)).onComplete(outcome -> end(message, outcome));
    }
  }

  private Future<Payload> take(Message<?> message) {
    if (refusing) {
      throw stopped();
    } else if (!wants(message)) {
      throw ErrorCode.WRONG_CLUSTER.failure("the request is for cluster " + message.headers().get(BusRequest.CLUSTER)
          + ", but this node belongs to " + host.membership().clusterId());
    }
    boolean isSend = message.replyAddress() == null;
    long timeoutMs = isSend ? options.getTimeoutMs() : timeoutOf(message);
    BusRequest request;
    try {
      request = dialect.read(message,
          new RequestOptions().setTimeoutMs(timeoutMs).setPrincipal(null).setIdempotent(options.isIdempotent()));
    } catch (BoroughException e) {
      throw e;
    } catch (RuntimeException e) { // whatever the body's codec throws
      throw ErrorCode.INVALID_ARGUMENT.failure(Failures.messageOf(e), e);
    } catch (StackOverflowError e) { // Vert.x copies or decodes a body when it is first asked for
      throw ErrorCode.INVALID_ARGUMENT.failure("the body is nested too deeply, or contains itself");
    }
    Future<Payload> outcome = queue.add(request, isSend);
    if (isSend) {
      if (!options.isIdempotent() && !host.hasTurns(request.partition())) {
        sentOnce.add(message);
      }
      Future<Boolean> answered = outcome.map(true).otherwise(cause -> cause instanceof HandlerException);
      openSends.put(answered, request.partition());
      queuedSends = openSends.size();
      answered.onComplete(done -> {
        openSends.remove(answered);
        queuedSends = openSends.size();
      });
    }
    return outcome;
  }

  /** Returns the number of sends that wait or are open. Thread: any. */
  int queuedSends() {
    return queuedSends;
  }

  private long timeoutOf(Message<?> request) {
    long waitsMs = MessageInternals.sendTimeoutMs(context.owner().eventBus(), request);
    return waitsMs == DeliveryOptions.DEFAULT_TIMEOUT ? options.getTimeoutMs()
        : Math.max(options.getTimeoutMs(), Math.min(waitsMs - REPLY_MS, RequestOptions.MAX_TIMEOUT_MS));
  }

  private void end(Message<?> message, AsyncResult<Payload> outcome) {
    Promise<Void> ended = open.remove(message);
    if (ended == null) {
      return; // it has failed when the endpoint was closed
    }
    try {
      if (message.replyAddress() != null) {
        answer(message, outcome);
      } else if (outcome.failed()) {
        failures.add(message, Failures.of(outcome.cause()), sentOnce.contains(message), context);
      }
    } finally {
      sentOnce.remove(message);
      ended.complete();
    }
  }

  private void answer(Message<?> request, AsyncResult<Payload> outcome) {
    if (outcome.failed()) {
      BoroughException failure = Failures.of(outcome.cause());
      replies.fail(request, failure, dialect.ownFailure(failure));
      return;
    }
    try {
      DeliveryOptions delivery = new DeliveryOptions().setHeaders(MultiMap.caseInsensitiveMultiMap()
          .addAll(outcome.result().headers()).remove(BusTypes.CALL).remove(BusTypes.RESULT).remove(BusTypes.RECORD)
          .remove(BusTypes.ITEMS));
      replies.reply(request, dialect.reply(request, outcome.result(), delivery), delivery);
    } catch (RuntimeException e) { // the code of a rejection would say that the request had no effect
      replies.fail(request, e instanceof BoroughException known && known.httpStatus() == 500 ? known
          : ErrorCode.UNREADABLE_REPLY.failure(
              "the request has run, but its reply cannot be sent: " + Failures.messageOf(e), e));
    }
  }
}
