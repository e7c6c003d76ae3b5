package io.borough.verticles.actor.reply;

import io.borough.impl.async.Ticker;
import io.borough.impl.client.request.RequestSession;
import io.borough.impl.command.Command.Mutation.StoreReply;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;

/**
 * Decides which replies of one runner's turns go into sessions, and makes the links of their pipelines.
 *
 * <p>A caller may release its reply at any moment, so the next turn of a pipeline cannot depend on that reply. It
 * depends on a link: an empty reply in a session of the runner, which releases it when the link's write has ended. A
 * write that depends on the link has been proposed by then, and so precedes the release in the log.
 *
 * <p>Thread: the runner's context.
 */
public final class SessionReplies {
  private static final long KEEP_LINK_MS = 10_000; // the next write is queued already
  private static final long LATE_MS = 100; // a caller's deadline is earlier than the one that this node has

  private final RequestSession links;

  public SessionReplies(Ticker ticker) {
    this.links = new RequestSession(ticker);
  }

  /**
   * Returns a reply as it is to be stored: in its caller's session if that is possible. A caller that has stopped
   * waiting may have released the request. The session would then refuse the turn, which would end its actor.
   *
   * @param remainingMs until the request's deadline
   */
  public StoreReply placed(StoreReply reply, HandlerRequest request, long remainingMs) {
    GeneratedId id = request.named() ? null : GeneratedId.of(request.requestId());
    return id != null && id.isOpen(request.firstOpen()) && remainingMs > LATE_MS ? inSession(reply, request.firstOpen())
        : reply;
  }

  private StoreReply inSession(StoreReply reply, long firstOpen) {
    return new StoreReply(reply.requestId(), reply.reply(), reply.keepMs(), firstOpen);
  }

  /**
   * Makes a link for a write.
   *
   * @param timeoutMs of the write
   * @param write proposes the write with the link
   */
  public <T> Future<T> linked(long timeoutMs, Function<StoreReply, Future<T>> write) {
    RequestSession.Numbered link = links.begin(timeoutMs);
    StoreReply empty = new StoreReply(link.id().toBuffer(), Buffer.buffer(), KEEP_LINK_MS);
    return write.apply(inSession(empty, link.firstOpen())).onComplete(ended -> links.end(link));
  }
}
