package io.borough.impl.http.route;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.flow.Sources;
import io.borough.impl.http.ConnectionFailure;
import io.borough.impl.http.ErrorResponse;
import io.borough.impl.http.HeldReply;
import io.borough.impl.http.PathEncoding;
import io.borough.impl.http.UnframedResponse;
import io.borough.impl.http.UnreadBodyDrain;
import io.borough.impl.http.Vary;
import io.borough.impl.http.memory.ClientBytes;
import io.borough.impl.http.memory.ClientReads;
import io.borough.impl.http.memory.StreamCopy;
import io.borough.impl.http.memory.UpgradeBackpressure;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.streams.ReadStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One request to a streaming route of an application. However its response ends, the body's reader is told, and the
 * rest of the body is drained.
 *
 * <p>Thread: the request's context, unless a method says otherwise.
 */
public final class RouteExchange {
  private static final long DRAIN_MS = 30_000; // a client that is still sending would lose the response

  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final Context context;
  private final Map<String, String> parameters;
  private final Buffer readBody;
  private final long maxBodyBytes;
  private final Handler<Throwable> failureHandler;
  private final Promise<Void> ended;
  private final UpgradeBackpressure upgrade;
  private ClientReads reads; // null unless a body comes over HTTP/1
  private ClientBytes upload; // null until the route has asked for the body
  private HeldReply held; // null unless the response has waited for the body's end
  private boolean awaitsContinue;
  private boolean failed; // the failure handler may take its time
  private boolean unwritten; // a part of a streamed response
  private long receivedBytes;

  /**
   * Creates the exchange. Thread: any.
   *
   * @param parameters those of the path
   * @param readBody what a {@code BodyHandler} has read, or null
   * @param failureHandler answers a failure that comes before the response has begun
   */
  public RouteExchange(HttpServerRequest request, Map<String, String> parameters, Buffer readBody, long maxBodyBytes,
      Handler<Throwable> failureHandler) {
    this.request = request;
    this.response = request.response();
    this.context = Contexts.of(request);
    this.parameters = new LinkedHashMap<>(parameters);
    this.readBody = readBody;
    this.maxBodyBytes = maxBodyBytes;
    this.failureHandler = failureHandler;
    this.ended = Contexts.promise(context);
    this.upgrade = new UpgradeBackpressure(request, cause -> context.runOnContext(now -> fail(cause)));
  }

  /** Notes that the response has ended, or the client has left. Thread: any. */
  public void end() {
    ended.tryComplete();
  }

  /** Takes the request's body over, and runs a route. Thread: any. */
  public void serve(Function<RouteExchange, Future<Void>> route) {
    if (!request.isEnded()) {
      request.pause();
      upgrade.start();
      if (request.version() != HttpVersion.HTTP_2 && UnreadBodyDrain.isUnread(request)) { // HTTP/2 has windows
        reads = ClientReads.of(request.connection());
      }
      awaitsContinue = UnreadBodyDrain.expectsContinue(request);
    }
    ended.future().onComplete(over -> drain());
    run(() -> {
      PathEncoding.requireUtf8(request.path(), parameters);
      return ended.future().isComplete() ? Future.succeededFuture() : route.apply(this);
    });
  }

  /** Sends an application's stream as the response, and leaves the request's body alone. Thread: any. */
  public Future<Void> send(ReadStream<Buffer> body) {
    Sources.take(body);
    return run(() -> stream(body, Future.succeededFuture()));
  }

  private Future<Void> run(Supplier<Future<Void>> work) {
    UnframedResponse.guard(request);
    Vary.on(request);
    return Contexts.succeeded(context, work).compose(Supplier::get).onFailure(this::fail);
  }

  private void drain() {
    upgrade.stop();
    if (reads != null) {
      reads.stop();
    }
    if (UnreadBodyDrain.isUnread(request)) {
      UnreadBodyDrain.start(context.owner(), request, DRAIN_MS, () -> unwritten);
    } else if (!request.isEnded()) {
      request.resume();
    }
  }

  public HttpServerRequest request() {
    return request;
  }

  public Context context() {
    return context;
  }

  Map<String, String> parameters() {
    return parameters;
  }

  /** Returns a future that succeeds when the response has ended, or the client has left. */
  Future<Void> whenOver() {
    return ended.future();
  }

  boolean isOpen() {
    return !ended.future().isComplete();
  }

  /** Returns the request's body. A client that waits for {@code 100 Continue} gets it when the body is first read. */
  ReadStream<Buffer> body() {
    if (!request.headers().getAll(HttpHeaders.CONTENT_ENCODING).stream().allMatch("identity"::equalsIgnoreCase)) {
      throw ErrorCode.CONTENT_TYPE_REFUSED.failure("Content-Encoding: this server does not decode the body");
    } else if (request.headers().contains(HttpHeaders.CONTENT_RANGE)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("Content-Range: this route takes only a whole body");
    }
    receivedBytes = readBody == null ? 0 : readBody.length();
    if (Math.max(receivedBytes, UnreadBodyDrain.declaredLength(request)) > maxBodyBytes) {
      throw bodyTooLarge();
    }
    // HTTP/2 also counts the bytes that wait in a paused request, so there a loss shows only at the end.
    if (receivedBytes < request.bytesRead() && (request.isEnded() || request.version() != HttpVersion.HTTP_2)) {
      throw bodyLost();
    }
    ClientBytes body = new ClientBytes(context, taken -> {
      sendContinue();
      if (reads != null) {
        reads.taken(taken);
      }
      request.fetch(1);
    });
    if (request.isEnded()) {
      body.add(readBody == null ? Buffer.buffer() : readBody);
      body.complete();
    } else {
      receive(body);
    }
    ended.future().onComplete(over -> body.fail(StreamCopy.clientLeft()));
    upload = body;
    return body;
  }

  private void receive(ClientBytes body) {
    request.exceptionHandler(cause -> {
      BoroughException overload = ConnectionFailure.ofMemory(cause);
      if (overload != null) { // first, because the handler learns only that its stream was reset
        fail(overload);
      }
      body.fail(overload != null ? overload : StreamCopy.clientLeft());
    }).handler(chunk -> {
      if (receivedBytes == 0 && upgrade.refusesAsPreface(chunk)) {
        request.handler(null).endHandler(null); // the body fails when the response ends
        return;
      }
      receivedBytes += chunk.length();
      upgrade.taken(chunk);
      if (receivedBytes > maxBodyBytes) {
        body.fail(bodyTooLarge());
        fail(bodyTooLarge()); // a partition's handler learns only that its stream was reset, and may never answer
      } else {
        body.add(chunk);
      }
    }).endHandler(end -> {
      if (receivedBytes < request.bytesRead()) {
        body.fail(bodyLost());
      } else {
        body.complete();
      }
      release();
    });
  }

  private BoroughException bodyTooLarge() {
    return ErrorCode.PAYLOAD_TOO_LARGE.failure("this route takes a body of at most " + maxBodyBytes + " bytes");
  }

  private static BoroughException bodyLost() {
    return ErrorCode.INTERNAL.failure("the request's body was read before this route got it: an asynchronous handler"
        + " must pause the request first, and a BodyHandler keeps no multipart body");
  }

  /** Lets a client send its body. That cannot be done once the response has begun. */
  void sendContinue() {
    if (awaitsContinue && isOpen() && !response.headWritten()) {
      awaitsContinue = false;
      response.writeContinue();
    }
  }

  /** Returns the response, for an answer that does not wait for the rest of the request's body. */
  HttpServerResponse finalResponse() {
    if (request.version() != HttpVersion.HTTP_2 && UnreadBodyDrain.isUnread(request) && (awaitsContinue
        || UnreadBodyDrain.declaredLength(request) - request.bytesRead() > UnreadBodyDrain.MAX_BYTES)) {
      response.putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
    }
    return response;
  }

  /**
   * Sends the head of a {@link #stream}, since a client may wait for it before it sends. If a proxy needs that, the
   * head and the stream wait for the end of the request's body instead.
   */
  void beginStream() {
    response.setChunked(true);
    if (upload != null && HeldReply.isNeeded(request)) {
      held = new HeldReply(context, request, upload::waitsForClient, this::writeHead, this::write);
      ended.future().onComplete(over -> release());
      upload.givenUp().onComplete(unread -> context.runOnContext(now -> release())); // nobody waits for the rest
    } else {
      writeHead();
    }
  }

  private void writeHead() {
    if (request.version() != HttpVersion.HTTP_1_0) { // Vert.x would announce chunks, which that version lacks
      response.writeHead();
    }
  }

  private Future<Void> release() {
    return held == null ? Future.succeededFuture() : held.release();
  }

  /** Writes a stream, and ends the response when {@code also} has succeeded too. */
  Future<Void> stream(ReadStream<Buffer> body, Future<Void> also) {
    if (request.method() == HttpMethod.HEAD) {
      Sources.release(body, StreamCopy.clientLeft());
      return response.end();
    }
    String length = response.headers().get(HttpHeaders.CONTENT_LENGTH);
    if (length == null && !response.headWritten()) {
      response.setChunked(true);
    }
    unwritten = true;
    return StreamCopy.start(context, body, held == null ? this::write : held::write, ended.future())
        .compose(bytes -> length == null || Long.parseLong(length) == bytes ? also : Future.failedFuture(
            ErrorCode.STREAM_RESET.failure("the stream has " + bytes + " bytes, and Content-Length is " + length)))
        .compose(whole -> release())
        .compose(written -> response.end())
        .onSuccess(sent -> {
          unwritten = false;
          if (length == null && request.version() == HttpVersion.HTTP_1_0) { // without chunks, the close marks the end
            request.connection().close();
          }
        });
  }

  private Future<Void> write(Buffer chunk) {
    upgrade.responded(chunk.length());
    return response.write(chunk);
  }

  private void fail(Throwable cause) {
    if (failed || !isOpen() || response.ended()) {
      return;
    }
    failed = true;
    release(); // the answers before the failure
    if (response.headWritten()) {
      ErrorResponse.reset(request);
      end();
    } else {
      ErrorResponse.forgetBody(finalResponse());
      failureHandler.handle(cause);
    }
  }
}
