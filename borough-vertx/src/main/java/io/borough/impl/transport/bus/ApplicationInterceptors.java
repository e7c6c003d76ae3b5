package io.borough.impl.transport.bus;

import io.borough.impl.async.CallerContext;
import io.borough.impl.text.EscapingLog;
import io.borough.impl.transport.frame.Frame;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.Message;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Shows Borough's messages to the application's inbound or outbound interceptors, and decides whether one that does not
 * pass a message on at once may hold it back.
 *
 * <p>Most such interceptors were written for the application's own messages, and would stop the node. But some mean it:
 * they refuse a process that lacks a token, or cut a connection in a test. A <em>control</em> tells the two apart. It
 * is the same body from this process to an unused address of the cluster, and is never sent. Only an interceptor that
 * passes the control has picked the message out, and is obeyed.
 *
 * <p>Thread: any.
 */
final class ApplicationInterceptors {
  private static final EscapingLog LOG = new EscapingLog(ApplicationInterceptors.class);
  private static final BusInternals BUS = BusInternals.FOUND;
  /** So many frames in a row that are held back fail the node's readiness. */
  private static final int HELD_FRAMES = 3;

  private final Vertx vertx;
  private final boolean inbound;
  private final Set<String> warnings = ConcurrentHashMap.newKeySet(); // at most two for a class of interceptors
  private final AtomicReference<HeldFrames> held = new AtomicReference<>();

  private record HeldFrames(Handler<DeliveryContext<Object>> by, long count) {}

  /**
   * A message on its way through the interceptors.
   *
   * @param body what {@link DeliveryContext#body} returns, which is null for a message from another process
   * @param controlAddress null when no interceptor may hold the message back
   * @param onward sends or delivers the message
   */
  record Passage(Message<Object> message, Object body, String controlAddress, Supplier<Future<Void>> onward) {
    Object content() {
      return body != null ? body : message.body();
    }
  }

  ApplicationInterceptors(Vertx vertx, boolean inbound) {
    this.vertx = vertx;
    this.inbound = inbound;
  }

  /** Passes a message on. The future of one that is held back succeeds, as when the network has lost it. */
  Future<Void> pass(List<Handler<DeliveryContext<Object>>> interceptors, Passage passage) {
    for (int i = 0; i < interceptors.size(); i++) {
      Interception call = Interception.of(interceptors.get(i), passage.message, passage.body);
      if (!call.hasPassed() && isObeyed(interceptors.subList(0, i), interceptors.get(i), call, passage)) {
        Context context = vertx.getOrCreateContext();
        List<Handler<DeliveryContext<Object>>> rest = interceptors.subList(i + 1, interceptors.size());
        call.passed().onSuccess(late -> CallerContext.run(context, () -> pass(rest, passage)));
        return Future.succeededFuture();
      }
    }
    if (held.get() != null && passage.content() instanceof Frame) {
      held.set(null);
    }
    return passage.onward.get();
  }

  private boolean isObeyed(List<Handler<DeliveryContext<Object>>> before, Handler<DeliveryContext<Object>> interceptor,
      Interception call, Passage passage) {
    Message<Object> control = passage.controlAddress == null ? null : controlOf(passage, before);
    // Only headers that the application adds can tell its processes from others. Without them an exception is a bug.
    boolean judgesSender = control != null && inbound && !control.headers().isEmpty();
    if (control == null || call.thrown() != null && !judgesSender
        || !Interception.of(interceptor, control, passage.body).hasPassed()) {
      warn(nameOf(interceptor) + " does not pass Borough's own messages on at once, so they go on without it", call);
      return false;
    }
    warn(nameOf(interceptor) + " holds back messages between Borough's nodes, whose calls may then fail", call);
    if (!judgesSender && passage.content() instanceof Frame) { // a refused stranger must not make the node unready
      held.updateAndGet(last -> new HeldFrames(interceptor, last == null ? 1 : last.count + 1));
    }
    return true;
  }

  /** Returns the control of a message, with the headers that the earlier interceptors give it. */
  private Message<Object> controlOf(Passage passage, List<Handler<DeliveryContext<Object>>> before) {
    Object content = passage.content();
    Message<Object> sent = OwnMessages.create(vertx.eventBus(), passage.controlAddress, content);
    if (inbound) {
      BUS.outboundOf(vertx.eventBus()).forEach(each -> Interception.of(each, sent, content));
    }
    Message<Object> control = inbound ? BUS.received(sent) : sent;
    before.forEach(each -> Interception.of(each, control, passage.body));
    return control;
  }

  private void warn(String finding, Interception call) {
    if (!warnings.add(finding)) {
      return;
    }
    String line = "The " + finding + ". The first was for " + call.message().address() + "; others are not logged";
    if (call.thrown() == null) {
      LOG.warn(line);
    } else {
      LOG.warn(line, call.thrown());
    }
  }

  private String nameOf(Handler<?> interceptor) {
    return (inbound ? "inbound" : "outbound") + " event-bus interceptor " + interceptor.getClass().getName();
  }

  /** Returns which interceptor holds back all frames now, as a clause; null when none does. */
  String trouble() {
    HeldFrames last = held.get();
    return last != null && last.count >= HELD_FRAMES
        && (inbound ? BUS.inboundOf(vertx.eventBus()) : BUS.outboundOf(vertx.eventBus())).contains(last.by)
        ? "the " + nameOf(last.by) + " holds back the messages between this node and others" : null;
  }
}
