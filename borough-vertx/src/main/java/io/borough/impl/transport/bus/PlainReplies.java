package io.borough.impl.transport.bus;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.encoding.WrittenRecord;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.FairShare;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.transport.RefusalLog;
import io.borough.impl.transport.frame.Frame;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/**
 * Replies to plain event-bus requests, and counts each reply in the node's budget until it is written. Vert.x would
 * queue any number of replies for a process that does not read.
 *
 * <p>All processes share a quarter of the budget. When a process has more waiting than is still free of that quarter,
 * its requests are refused. At twice that, failures take the place of its replies. When its unread failures take a
 * quarter of the share, it gets no more of them, so that its requests end by their own time-outs.
 *
 * <p>Thread: one context.
 */
public final class PlainReplies {
  private static final int LEAST_FREE_BYTES = 64 << 10;
  private static final int MAX_NAME_LENGTH = 512; // of a reply's address and process; those of Vert.x have some 50
  private static final int REFUSES_AT = 1; // these two: what waits for a process, in multiples of what is free
  private static final int FAILS_AT = 2;

  private final Vertx vertx;
  private final ByteBudget.Account account;
  private final RefusalLog refusals;
  private final FairShare waiting; // the account's bytes, by the process
  private final FairShare failures; // the part of those bytes that failures have

  /**
   * Creates the replies of a node.
   *
   * @param refusals counts the answers that are dropped
   */
  public PlainReplies(Vertx vertx, ByteBudget budget, RefusalLog refusals) {
    this.vertx = vertx;
    this.account = budget.account(MemoryPlan.PLAIN_REPLIES_SHARE);
    this.refusals = refusals;
    this.waiting = new FairShare(account.maxBytes());
    this.failures = new FairShare(account.maxBytes());
  }

  /** Returns whether a request may run. Otherwise it has failed with {@code OVERLOADED}, or counted as refused. */
  public boolean admit(Message<?> request) {
    RemoteRequest remote = RemoteRequest.of(request);
    if (remote == null || !hasLongNames(remote) && !isBehind(remote, REFUSES_AT)) {
      return true;
    }
    fail(request, ErrorCode.OVERLOADED.failure("too many replies wait to be read by the caller's process"));
    return false;
  }

  /**
   * Replies to a request that has run. When the reply does not fit, the request fails with {@code CONNECTION_LOST}.
   *
   * @param body what the event bus can carry with these options
   */
  public void reply(Message<?> request, Object body, DeliveryOptions options) {
    RemoteRequest remote = RemoteRequest.of(request);
    if (remote == null) {
      request.reply(body, options);
    } else if (isBehind(remote, FAILS_AT)) {
      fail(request, ErrorCode.CONNECTION_LOST.failure(
          "the request has run, but too many replies wait to be read by the caller's process"));
    } else {
      send(remote, body, options, heldBytes(body) + lengthOf(options));
    }
  }

  /** Fails a request. */
  public void fail(Message<?> request, BoroughException failure) {
    fail(request, failure, null);
  }

  /**
   * Fails a request.
   *
   * @param own what the sender gets for the failure; null for its HTTP status and its JSON
   */
  public void fail(Message<?> request, BoroughException failure, ReplyException own) {
    String text = failure.toJson().encode();
    ReplyException reply =
        own != null ? own : new ReplyException(ReplyFailure.RECIPIENT_FAILURE, failure.httpStatus(), text);
    RemoteRequest remote = RemoteRequest.of(request);
    if (remote == null) {
      request.reply(reply);
    } else if (hasLongNames(remote)) {
      refusals.forbidden("a caller", "the address or the process for its reply has too long a name");
    } else if (failures.bytesOf(remote.process()) > account.maxBytes() / 4
        || failures.totalBytes() > account.maxBytes()) {
      refusals.forbidden(remote.process(), "it does not read the replies to its requests, and gets no more answers");
    } else {
      send(remote, reply, new DeliveryOptions(), heldBytes(text));
    }
  }

  private static boolean hasLongNames(RemoteRequest request) {
    return Math.max(request.process().length(), request.message().replyAddress().length()) > MAX_NAME_LENGTH;
  }

  /** Large replies may take more than the share. Other processes are still served then, until twice the share. */
  private boolean isBehind(RemoteRequest request, int multiple) {
    String process = request.process();
    return waiting.exceedsFree(process, multiple, 0) && waiting.bytesOf(process) > multiple * LEAST_FREE_BYTES
        || waiting.totalBytes() > 2 * account.maxBytes();
  }

  private void send(RemoteRequest request, Object body, DeliveryOptions options, long length) {
    String process = request.process();
    long bytes = length + Frame.WRITE_OVERHEAD_BYTES + process.length() + request.message().replyAddress().length();
    Future<?> written = request.reply(vertx, body, options);
    boolean isFailure = body instanceof ReplyException;
    count(process, bytes, isFailure);
    written.onComplete(done -> count(process, -bytes, isFailure));
  }

  private void count(String process, long bytes, boolean isFailure) {
    account.reserve(bytes);
    waiting.add(process, bytes);
    if (isFailure) {
      failures.add(process, bytes);
    }
  }

  private static long lengthOf(DeliveryOptions options) {
    return options.getHeaders() == null ? 0 : options.getHeaders().entries().stream()
        .mapToLong(header -> header.getKey().length() + header.getValue().length()).sum();
  }

  /** Vert.x keeps a body, besides the encoded copy, until the copy is written. */
  private static long heldBytes(Object body) {
    if (body instanceof Buffer buffer) {
      return 2L * buffer.length();
    } else if (body instanceof WrittenRecord written) {
      return 2L * written.json().bytes().length();
    } else if (body instanceof JsonObject || body instanceof JsonArray) {
      Buffer json = BodyCodec.encode(body).bytes();
      return 2L * json.length() + BodyCodec.treeBytes(json);
    }
    return body instanceof String text ? 2L * text.length() : body instanceof byte[] bytes ? 2L * bytes.length : 0;
  }
}
