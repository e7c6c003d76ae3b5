package io.borough;

import io.borough.impl.node.HandlerAttachment;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A verticle that answers requests for partitions: the base class of an application's handlers.
 *
 * <p>A handler with a pattern is deployed as any verticle, with instances and in any threading model. It serves on the
 * data nodes of its Vert.x, such as a {@link BoroughVerticle}, from the moment when its deployment has succeeded. Its
 * undeployment waits up to 30 s for its open requests, and 5 s for the streams of its replies, before {@link #stop()}
 * is called. It waits for no exchange and no open {@link Request#channel}. A subclass that overrides {@code start} or
 * {@code stop} need not call these methods. {@link Borough#deploy} deploys a handler on one node, also without a
 * pattern.
 *
 * <p>On virtual threads an instance runs one piece of code at a time, until that awaits or blocks. A thread that has
 * blocked continues beside the others, so <b>state that is used around a blocking call must be thread-safe</b>.
 *
 * <p><b>A handler's reads and writes are not atomic.</b> Its requests run side by side, so a get and then a put can
 * overwrite another request's write. To change what was read, write a {@link ServiceActor}, or use a transaction.
 *
 * <p>An instance must not keep data that has to last: the data belongs into the {@link Partition}, because the next
 * request for the partition may go to another instance or another node.
 */
public abstract class RequestVerticle extends VerticleBase {
  static {
    HandlerAttachment.findBy(handler -> handler.attachment);
  }

  private final HandlerAttachment attachment;

  /**
   * Creates a handler whose pattern is the {@code boroughPattern} of its configuration, or comes from {@link
   * Borough#deploy}. If Vert.x deploys it without one, that fails with {@code INVALID_ARGUMENT}.
   */
  @SuppressWarnings("this-escape") // the attachment only keeps the reference
  protected RequestVerticle() {
    attachment = new HandlerAttachment(this, null, () -> context);
  }

  /**
   * Creates a handler for the partitions of a pattern. Its deployment fails with {@code INVALID_ARGUMENT} when the
   * pattern is malformed or another class has it, and with {@code NOT_STARTED} when its Vert.x has no data node. But
   * if its configuration has the object {@code borough} then, it deploys a {@link BoroughVerticle} as its child.
   *
   * @param pattern one name, or the beginning of names and a {@code *}. The {@code boroughPattern} of the verticle's
   *     configuration replaces it, and a pattern that is passed to {@link Borough#deploy} replaces both
   */
  @SuppressWarnings("this-escape") // the attachment only keeps the reference
  protected RequestVerticle(String pattern) {
    attachment = new HandlerAttachment(this, Objects.requireNonNull(pattern, "pattern"), () -> context);
  }

  @Override
  public void init(Vertx vertx, Context context) {
    super.init(vertx, context);
    attachment.attach(context);
  }

  @Override
  public Future<?> start() throws Exception {
    Future<Void> attached = attachment.attach(context);
    return attached.succeeded() ? super.start() : attached;
  }

  /**
   * Answers a request.
   *
   * <p>Thread: a duplicate of this verticle's context for each request, in any threading model; several requests may
   * be open at once, also for one partition. The reply is sent when the future completes. A write is committed before
   * the reply when the handler waited for the write.
   *
   * <p>A {@link io.borough.error.HandlerException} is an answer, which reaches the caller as it is. So is a {@link
   * io.borough.error.RejectedException} that the handler makes, which tells the caller that nothing was written. When
   * the future fails with anything else, or this method throws it, the caller gets {@code HANDLER_FAILED} with the
   * failure's message; so it does for the failure of a call that the handler has made, because its code describes that
   * call. Writes made before the failure stay. The node counts each failure but an answer, and logs at most ten a
   * second with their stack traces. An idempotent request goes to the new leader instead, if the handler has failed
   * because its own partition has changed its leader.
   *
   * <p>At the deadline of a request its caller gets {@code TIMEOUT}. A handler that was not called by then is not
   * called. One second after the deadline the request no longer counts as open, its streams are reset, and a reply is
   * dropped with its streams. A virtual thread that blocks or awaits in the request is then interrupted. Otherwise the
   * handler is not stopped: its writes are applied as long as this node leads the shard in the term in which the
   * request began (see {@link Request#partition()} for splits), and are refused after that. So a handler that may take
   * long needs a time limit of its own, or requests with a deadline that is long enough.
   *
   * @param request the payload, with the partition that it is for
   * @return the reply; a future of null is a reply without a body; a null future is {@code HANDLER_FAILED}
   */
  protected abstract Future<@Nullable Payload> handle(Request request);

  /**
   * Answers a request; called by the node, on this verticle's context.
   *
   * @param request what is asked
   * @return what {@link #handle(Request)} returned
   */
  public final Future<@Nullable Payload> answer(Request request) {
    return handle(request);
  }
}
