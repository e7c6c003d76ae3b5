package io.borough.verticles.gateway.connection;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.ForcedClose;
import io.borough.impl.async.Ticker;
import io.borough.impl.http.ErrorResponse;
import io.borough.impl.http.UnframedResponse;
import io.borough.impl.http.UnreadBodyDrain;
import io.borough.impl.log.HiddenCauses;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.Reservation;
import io.borough.verticles.access.Grant;
import io.borough.verticles.access.Permission;
import io.borough.verticles.gateway.syntax.BodyDigests;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One request and its response, from the request's head to the end of the response or of the connection.
 *
 * <p>Responds itself when the deadline has passed. Belongs to the event loop.
 */
public final class HttpExchange {
  private static final long GRACE_NANOS = 200_000_000; // an operation's own timeout says more

  /** 30 s: a slow line takes the largest response that its client may have to wait for. */
  public static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** What Vert.x reads of a body that is paused: sixteen chunks. */
  public static final long READ_AHEAD_BYTES = 512 * 1_024;
  private static final long MAX_UNWRITTEN_BYTES = 128 * 1_024; // the socket's own buffer keeps the line busy

  private final OpenExchanges exchanges;
  private final HttpServerRequest request;
  private final HeadSize head;
  private final boolean endsConnection;
  private final Context context = Vertx.currentContext();
  private final Ticker ticker;
  private final long startNanos;
  private long deadlineNanos;
  private long timeoutMs;
  private long idleTimeoutMs; // 0 for a deadline that the body does not move
  private long bytesRead; // of the body, at the last check of the deadline
  private boolean deadlineHandedOver;
  private ErrorCode timeoutCode = ErrorCode.READ_TIMEOUT;
  private String route = "other";
  private Grant client; // null until the credentials were checked, and for probes
  private boolean isOperatorCall;
  private JsonObject auditedLimit; // null unless the request sets a limit of tasks
  private boolean bodyPaused;
  private BodyDigests digests = BodyDigests.NONE;
  private boolean endless;
  private String partition;
  private long unwrittenBytes;
  private boolean endUnwritten; // of a streamed response
  private boolean ended;
  private boolean failureNoted;
  private Runnable onEnd;
  private Consumer<BoroughException> onStall; // null unless the route answers a stall itself
  private Reservation readAhead; // null unless reserveReadAhead has reserved something

  HttpExchange(OpenExchanges exchanges, HttpServerRequest request, HeadSize head, boolean endsConnection,
      long timeoutMs, Ticker ticker) {
    this.exchanges = exchanges;
    this.request = request;
    this.head = head;
    this.endsConnection = endsConnection;
    this.ticker = ticker;
    this.startNanos = ticker.nanos();
    setTimeoutMs(timeoutMs);
  }

  public Ticker ticker() {
    return ticker;
  }

  public HttpServerRequest request() {
    return request;
  }

  public HeadSize head() {
    return head;
  }

  /** Returns whether the connection is closed after the response, because it would keep too much memory. */
  public boolean endsConnection() {
    return endsConnection;
  }

  public HttpServerResponse response() {
    return request.response();
  }

  /** Returns the pattern of the path, a tag of the metrics. */
  public String route() {
    return route;
  }

  public HttpExchange setRoute(String newRoute) {
    this.route = newRoute;
    return this;
  }

  /** Returns who sent the request; null on routes that need no credentials. */
  public Grant client() {
    return client;
  }

  /** Sets who sent the request. */
  public void setClient(Grant newClient) {
    this.client = newClient;
  }

  /**
   * Refuses the request when its client may not do something.
   *
   * @param about the name of the partition that the request is about; null for none
   * @throws io.borough.error.RejectedException {@code FORBIDDEN}
   */
  public void requirePermission(Permission needed, String about) {
    partition = about;
    if (needed != Permission.NONE && !client.allows(needed, about)) {
      throw ErrorCode.FORBIDDEN.failure("these credentials do not allow " + request.method() + " " + route
          + (about == null ? "" : " for this partition"));
    }
    isOperatorCall = needed == Permission.OPERATE;
  }

  /** Responds with JSON when it is there, unless the exchange is over by then; or fails as the future does. */
  public void respond(int status, Future<Buffer> json) {
    json.onSuccess(text -> {
      if (isOpen()) {
        HttpResponses.json(request, status, text);
      }
    }).onFailure(this::fail);
  }

  /** Returns whether the client has a further permission for the request's partition. */
  public boolean allows(Permission further) {
    return client.allows(further, partition);
  }

  /** Returns whether the client has a permission for any named partition. */
  public boolean allows(Permission needed, String about) {
    return client.allows(needed, about);
  }

  /** Returns whether the client is an operator, who alone sees the texts of exceptions. */
  public boolean isOperator() {
    return client != null && client.allows(Permission.OPERATE, null);
  }

  /** Returns what the client sees of the text of an exception, which may be null. */
  public String shownCause(String text) {
    return text == null || isOperator() ? text : HiddenCauses.hide(text);
  }

  /** Returns the id of the node's cluster, for entity tags; null while the node has no ring. */
  public String clusterId() {
    return exchanges.clusterId();
  }

  /** Returns the name of the partition that the request is about, or null. */
  public String partition() {
    return partition;
  }

  /** Returns whether the request may change the cluster. */
  boolean isOperatorCall() {
    return isOperatorCall;
  }

  /** Notes the limit in the request's body, which the audit log could not tell from the path. */
  public void setAuditedLimit(JsonObject limit) {
    auditedLimit = limit;
  }

  /** Returns who asked for what, without keys and credentials, for the audit log. */
  public JsonObject auditDetails() {
    JsonObject details = new JsonObject().put("client", client == null ? null : client.name())
        .put("from", String.valueOf(request.remoteAddress())).put("method", request.method().name())
        .put("route", route);
    if (auditedLimit != null) {
      details.put("limit", auditedLimit);
    }
    return partition == null ? details : details.put("partition", partition);
  }

  /** Returns the digests that the body must have; whoever reads the body passes it to them. */
  public BodyDigests digests() {
    return digests;
  }

  public void setDigests(BodyDigests newDigests) {
    digests = newDigests;
  }

  /** Notes that the response is a feed or a handler's stream, which may never end. */
  public void setEndless() {
    endless = true;
  }

  boolean isEndless() {
    return endless;
  }

  /** Stops the body until somebody reads it, for requests that are routed later than in the call of their handler. */
  public void pauseBody() {
    bodyPaused = true;
    request.pause();
  }

  /** Lets the body come to the handlers that the caller has set. */
  public void resumeBody() {
    if (bodyPaused) {
      request.resume();
    }
  }

  /**
   * Counts what Vert.x reads of a streamed body while nobody takes it, until the exchange ends at the latest.
   *
   * @throws io.borough.error.UnavailableException {@code OVERLOADED} when there is no capacity
   */
  public void reserveReadAhead(ByteBudget.Account budget) {
    long declared = UnreadBodyDrain.declaredLength(request);
    long bytes = declared < 0 ? READ_AHEAD_BYTES : Math.min(declared, READ_AHEAD_BYTES);
    if (ended || bytes < ByteBudget.COUNTED_BYTES || !UnreadBodyDrain.isUnread(request)) {
      return;
    }
    readAhead = budget.tryReservation(bytes);
    if (readAhead == null) {
      throw ByteBudget.exhausted();
    }
  }

  /** Releases what {@link #reserveReadAhead} has reserved. */
  public void releaseReadAhead() {
    if (readAhead != null) {
      readAhead.release();
    }
  }

  /** Sets the deadline, counted from the arrival of the request. */
  public void setTimeoutMs(long newTimeoutMs) {
    timeoutMs = newTimeoutMs;
    deadlineNanos = startNanos + newTimeoutMs * 1_000_000;
  }

  /** Moves the deadline so that it is as far away as in the beginning: a part of a long body has arrived. */
  public void renewDeadline() {
    deadlineNanos = ticker.nanos() + timeoutMs * 1_000_000;
  }

  /** Has each part of the body leave at least so much time until the deadline; 0 for a fixed deadline. */
  public void setIdleTimeoutMs(long ms) {
    idleTimeoutMs = ms;
    setTimeoutMs(Math.max(timeoutMs, ms));
  }

  public long idleTimeoutMs() {
    return idleTimeoutMs;
  }

  /** Leaves the deadline to a call that sees the progress of the body's reader, and whose end the route answers. */
  public void handOverDeadline() {
    deadlineHandedOver = true;
  }

  /** Returns the time to the deadline; at least 1. */
  public long remainingMs() {
    return Math.max(1, (deadlineNanos - ticker.nanos()) / 1_000_000);
  }

  public long elapsedNanos() {
    return ticker.nanos() - startNanos;
  }

  /** Records that something may be written from now on: after a timeout the outcome is unknown. */
  public void mayWrite() {
    timeoutCode = ErrorCode.TIMEOUT;
  }

  /**
   * Sets the task that runs when the exchange ends: after the response, or when the client disconnects. Replaces the
   * previous task. Runs the task immediately when the exchange has ended.
   *
   * @param task releases the resources of the response; null for none
   */
  public void onEnd(Runnable task) {
    onEnd = ended ? null : task;
    if (ended && task != null) {
      task.run();
    }
  }

  public boolean isEnded() {
    return ended;
  }

  /** Returns whether a response can still be started. */
  public boolean isOpen() {
    return !ended && HttpResponses.isOpen(response());
  }

  /**
   * Writes a part of a streamed response.
   *
   * @return completes when the operating system has taken the bytes, or the connection has ended
   */
  public Future<Void> write(Buffer chunk) {
    int bytes = chunk.length();
    unwrittenBytes += bytes;
    return response().write(chunk).andThen(done -> unwrittenBytes -= bytes);
  }

  /** Writes the last bytes of a streamed response; otherwise as {@link #write}. */
  Future<Void> writeLast(Buffer last) {
    endUnwritten = true;
    return response().end(last).andThen(done -> endUnwritten = done.failed());
  }

  /** Returns whether a streamed response has ended, and the operating system has not taken all of it. */
  boolean isEndUnwritten() {
    return endUnwritten;
  }

  /** Returns whether a streamed response must pause. Vert.x alone would queue sixteen chunks of any size. */
  public boolean isWriteQueueFull() {
    return !response().ended() && (unwrittenBytes >= MAX_UNWRITTEN_BYTES || response().writeQueueFull());
  }

  /** Leaves the response to a passed deadline or a stalled body to the route, which knows what it has written. */
  public void onStall(Consumer<BoroughException> handler) {
    onStall = handler;
  }

  /** Fails a request that has not made progress in time, or tells the handler of {@link #onStall} to do so. */
  public void stalled(BoroughException cause) {
    if (onStall == null) {
      fail(cause);
    } else {
      onStall.accept(cause);
    }
  }

  /** Sends an error response if no response was started. */
  public void fail(Throwable cause) {
    noteFailure(cause);
    HttpErrors.send(this, cause);
  }

  /** Notes for the node's metrics a failure that the route sends itself. Only a request's first failure counts. */
  public void noteFailure(Throwable cause) {
    if (!ended && !failureNoted) {
      failureNoted = true;
      exchanges.failed(cause);
    }
  }

  /**
   * Resets the connection, or with HTTP/2 the stream, of a started response, so that the client does not take it for
   * complete. What the client has not read is dropped; with HTTP/2 the connection ends if the reset cannot be sent.
   */
  public void reset() {
    if (!response().ended() && !response().closed()) {
      ErrorResponse.reset(request);
      if (request.version() == HttpVersion.HTTP_2) {
        ForcedClose.unlessFlushed(request.connection(), PATIENCE_NANOS);
      }
    }
    end();
  }

  /** Sends a timeout when the deadline has passed and no response was started. */
  void checkDeadline(long nowNanos) {
    if (idleTimeoutMs > 0 && request.bytesRead() != bytesRead) {
      bytesRead = request.bytesRead();
      deadlineNanos = nowNanos + Math.max(deadlineNanos - nowNanos, idleTimeoutMs * 1_000_000);
    }
    if (nowNanos - deadlineNanos > GRACE_NANOS && !deadlineHandedOver && isOpen()) {
      stalled(timeoutCode.failure(timeoutCode == ErrorCode.TIMEOUT
          ? "no response within " + timeoutMs + " ms; the request may still be executed"
          : "no response within " + timeoutMs + " ms; nothing was written"));
    }
  }

  /** Tells a client without a response that the node stops, and whether its request may have taken effect. */
  void failStopped() {
    fail(timeoutCode == ErrorCode.TIMEOUT
        ? timeoutCode.failure("the node has stopped before the response; the request may still be executed")
        : ErrorCode.STOPPED.failure("the node has stopped before the response; nothing was written"));
  }

  /** Registers for the end of the response and of the connection. */
  void begin() {
    UnframedResponse.guard(request);
    response().endHandler(ended -> end());
    response().closeHandler(closed -> end());
  }

  private void end() {
    if (!ended) {
      ended = true;
      releaseReadAhead();
      exchanges.ended(this);
      Runnable task = onEnd;
      onEnd = null;
      if (task != null) {
        task.run();
      }
    }
  }

  /** Returns the context that the server has made for this request. */
  public Context context() {
    return context;
  }
}
