package io.borough.impl.transport.bus;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyFailure;

/**
 * One call of an application's event-bus interceptor with one of Borough's messages, and what the interceptor did.
 *
 * <p>Thread: the one that creates it. The interceptor may use any.
 */
final class Interception implements DeliveryContext<Object> {
  private final Message<Object> message;
  private final Object body;
  private final Thread caller = Thread.currentThread();
  private final Promise<Void> decision = Promise.promise();
  private boolean passedHere;
  private Throwable thrown;

  private Interception(Message<Object> message, Object body) {
    this.message = message;
    this.body = body;
  }

  /** Calls an interceptor. */
  static Interception of(Handler<DeliveryContext<Object>> interceptor, Message<Object> message, Object body) {
    Interception call = new Interception(message, body);
    try {
      interceptor.handle(call);
    } catch (Throwable e) { // the application's code
      call.thrown = e;
    }
    return call;
  }

  /** Returns whether the interceptor has passed the message on, and on the thread that has called it. */
  boolean hasPassed() {
    return passedHere;
  }

  /** Returns what the interceptor has thrown, or null. */
  Throwable thrown() {
    return thrown;
  }

  /** Succeeds, on any thread, if the interceptor ever passes the message on. */
  Future<Void> passed() {
    return decision.future();
  }

  @Override
  public void next() {
    if (decision.tryComplete() && Thread.currentThread() == caller) {
      passedHere = true;
    }
  }

  @Override
  public boolean fail(int failureCode, String why) {
    return decision.tryFail(why);
  }

  @Override
  public boolean fail(ReplyFailure failure, int failureCode, String why) {
    return fail(failureCode, why);
  }

  @Override
  public Message<Object> message() {
    return message;
  }

  @Override
  public boolean send() {
    return message.isSend();
  }

  @Override
  public Object body() {
    return body;
  }
}
