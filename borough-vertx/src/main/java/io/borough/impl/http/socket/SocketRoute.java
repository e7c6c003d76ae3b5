package io.borough.impl.http.socket;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.NettyChannels;
import io.borough.impl.error.Failures;
import io.borough.impl.http.ConnectionFailure;
import io.borough.impl.http.memory.ClientBytes;
import io.borough.impl.http.memory.ClientReads;
import io.borough.impl.http.memory.StreamCopy;
import io.borough.impl.http.route.HandlerCall;
import io.borough.impl.http.route.RouteExchange;
import io.borough.impl.memory.MemoryPlan;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.WebSocketFrame;
import io.vertx.core.json.JsonObject;
import java.util.regex.Pattern;

/**
 * Connects one WebSocket with the streams of a request to a partition's handler. Streams keep no boundaries, so a text
 * message is a line in both directions. In an exchange it must be exactly one line, because the answers are counted.
 *
 * <p>Thread: the context of the socket's HTTP request.
 */
public final class SocketRoute {
  private static final short NORMAL = 1_000;
  private static final short GOING_AWAY = 1_001;
  private static final int FAILED = 4_000; // plus the HTTP status; RFC 6455 leaves these codes to applications
  private static final int MAX_REASON_BYTES = 123;
  private static final int MAX_LINE_BYTES = 1_048_576; // as an item's
  /** How long a handler may read on after the client's close; and how long if the client has sent nothing. */
  private static final long LINGER_MS = 30_000;
  private static final long EMPTY_LINGER_MS = 1_000;
  /** How long a socket may keep the place of a large item without an answer, at least, while other sockets wait. */
  private static final long STALL_MS = 30_000;
  private static final LargeItems LARGE_ITEMS = new LargeItems(MemoryPlan.ofJvm().largeItemBytes(), MAX_LINE_BYTES);
  private static final byte LINE_END = '\n';
  private static final Pattern TEXT = Pattern.compile("(?i)text/.*|application/(x-nd)?json\\b.*");

  private final Context context;
  private final ServerWebSocket socket;
  private final CloseFrameGuard guard;
  private final OversizeGuard oversize;
  private final HandlerCall call;
  private final boolean exchanges; // the messages are the items of an exchange
  private final ClientReads reads;
  private final ClientBytes received;
  private final LargeItems.Sender largeItems = LARGE_ITEMS.new Sender();
  private final Promise<Void> over = Promise.promise();
  private boolean watching; // for a stall with a large item
  private boolean hasSent; // the client
  private boolean inMessage; // the client's last frame was not the final one of its message
  private boolean inText; // the client's present message
  private boolean lineEnded; // by the last byte of that message
  private boolean blank; // that message so far, in an exchange
  private Buffer line = Buffer.buffer(); // of the reply, whose end has not arrived
  private Future<Void> lastWrite = Future.succeededFuture();

  private SocketRoute(Context context, ServerWebSocket socket, CloseFrameGuard guard, OversizeGuard oversize,
      ClientReads reads, HandlerCall call, boolean exchanges) {
    this.context = context;
    this.socket = socket;
    this.guard = guard;
    this.oversize = oversize;
    this.call = call;
    this.exchanges = exchanges;
    this.reads = reads;
    this.received = new ClientBytes(context, taken -> {
      reads.taken(taken);
      socket.fetch(1);
    });
  }

  /** Accepts a WebSocket. Fails, or throws, with what the exchange has to answer instead. */
  public static Future<Void> serve(RouteExchange exchange, HandlerCall call) {
    return accept(exchange, call, false);
  }

  /** Does what {@link #serve} does, with an exchange in place of one request. */
  public static Future<Void> serveExchange(RouteExchange exchange, HandlerCall call) {
    return accept(exchange, call, true);
  }

  private static Future<Void> accept(RouteExchange exchange, HandlerCall call, boolean exchanges) {
    HttpServerRequest request = exchange.request();
    if (!request.canUpgradeToWebSocket()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("this path takes only a WebSocket, over HTTP/1.1");
    } else if (request.isEnded()) {
      throw ErrorCode.INTERNAL.failure("the request has ended before this route got it, and cannot become a"
          + " WebSocket: an asynchronous handler must pause the request first");
    }
    OversizeGuard oversize = new OversizeGuard();
    NettyChannels.addBeforeVertx(request.connection(), oversize);
    CloseFrameGuard guard = CloseFrameGuard.of(request.connection());
    ClientReads reads = ClientReads.of(request.connection());
    return request.toWebSocket()
        .onSuccess(socket -> {
          SocketPings.start(NettyChannels.of(request.connection()), reads::frameKept);
          new SocketRoute(exchange.context(), socket, guard, oversize, reads, call, exchanges).begin();
        })
        .onFailure(refused -> { // the client may ask again
          NettyChannels.remove(request.connection(), oversize);
          NettyChannels.remove(request.connection(), guard);
          reads.stop();
        })
        .mapEmpty();
  }

  private void begin() {
    socket.pause().frameHandler(this::receive).exceptionHandler(this::failed).closeHandler(gone -> left());
    socket.fetch(1); // shows whether the client sends anything, also to a handler that does not read
    reads.droppedHandler(() -> CallerContext.runLater(context, () -> refuse(ErrorCode.OVERLOADED.failure(
        "the unread messages of all sockets fill their share of the server's heap"))));
    if (!exchanges) { // an exchange first answers the earlier items
      oversize.exceeded().onSuccess(failure -> CallerContext.runLater(context, () -> close(failure)));
    }
    received.givenUp().onComplete(unread -> { // a paused socket would not see the client's close
      reads.stop();
      socket.resume();
    });
    over.future().onComplete(ended -> largeItems.close());
    over.future().onComplete(ended -> received.fail(StreamCopy.clientLeft()));
    call.countSocket(over.future());
    guard.serverClosed().onComplete(closed -> CallerContext.runLater(context, over::tryComplete));
    Contexts.succeeded(context, received).compose(exchanges ? call::exchange : call::send)
        .compose(reply -> send(reply).compose(sent -> reply.uploaded()))
        .onSuccess(done -> closeNormally())
        .onFailure(cause -> callFailed(Failures.of(cause)));
  }

  private void callFailed(BoroughException failure) {
    if (!over.future().isComplete() && !socket.isClosed()) { // otherwise the client's leaving has failed the call
      call.countFailure(failure);
    }
    close(failure);
  }

  private void receive(WebSocketFrame frame) {
    if (frame.isClose()) {
      if (isClosedInOrder() && isCutOff()) {
        received.failAtEnd(StreamCopy.clientLeft());
      } else if (isClosedInOrder() && !inMessage) {
        received.complete();
      } else {
        over.tryComplete();
      }
    } else if (frame.isText() || frame.isBinary() || frame.isContinuation()) {
      Buffer bytes = frame.binaryData();
      hasSent = true;
      inMessage = !frame.isFinal();
      inText = frame.isContinuation() ? inText : frame.isText();
      if (exchanges) {
        receiveItem(frame);
        return;
      }
      lineEnded = bytes.length() == 0 ? lineEnded && frame.isContinuation()
          : bytes.getByte(bytes.length() - 1) == LINE_END;
      received.add(inText && frame.isFinal() && !lineEnded
          ? Buffer.buffer(bytes.length() + 1).appendBuffer(bytes).appendByte(LINE_END) : bytes);
    } else if (exchanges && oversize.isEnd(frame)) {
      received.fail(oversize.exceeded().result());
    } else {
      reads.taken(1);
    }
  }

  /** A line feed becomes a carriage return, which JSON allows and forbids in the same places, and ends no line. */
  private void receiveItem(WebSocketFrame frame) {
    byte[] bytes = frame.binaryData().getBytes();
    blank |= !frame.isContinuation();
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = bytes[i] == LINE_END ? (byte) '\r' : bytes[i];
      blank &= bytes[i] == ' ' || bytes[i] == '\t' || bytes[i] == '\r';
    }
    if (!inText || blank && frame.isFinal()) {
      received.fail(ErrorCode.INVALID_ARGUMENT.failure(
          "each message of an exchange is one item as text, and this one is " + (inText ? "blank" : "binary")));
    } else if (!received.givenUp().isComplete()) {
      Future<Void> granted = largeItems.received(bytes.length, frame.isFinal());
      if (largeItems.hasPlace()) {
        watchForStall();
      }
      Buffer part = Buffer.buffer(bytes.length + 1).appendBytes(bytes);
      received.add(frame.isFinal() ? part.appendByte(LINE_END) : part, granted);
    }
  }

  private void watchForStall() {
    if (!watching) {
      watching = true;
      long timer = context.owner().setPeriodic(STALL_MS, check -> {
        if (largeItems.keepsOthersWaiting()) {
          refuse(ErrorCode.OVERLOADED.failure("a large message has had no answer for " + STALL_MS
              + " ms, and other sockets wait for its memory"));
        }
      });
      over.future().onComplete(ended -> context.owner().cancelTimer(timer));
    }
  }

  private boolean isClosedInOrder() {
    Short code = socket.closeStatusCode();
    return guard.hasClientClosedFirst() && code != null && (code == NORMAL || code == GOING_AWAY);
  }

  /** A page that is closed may have meant to send more. In an exchange each item counts by itself. */
  private boolean isCutOff() {
    return !exchanges && socket.closeStatusCode() == GOING_AWAY;
  }

  private void failed(Throwable cause) {
    BoroughException overload = ConnectionFailure.ofMemory(cause);
    if (overload != null) {
      refuse(overload);
    } else if (!isClosedInOrder()) {
      close(ErrorCode.INVALID_ARGUMENT.failure("the WebSocket has failed: " + Failures.messageOf(cause)));
    }
  }

  private void refuse(BoroughException overload) {
    if (!over.future().isComplete()) {
      call.refused("the memory of sockets", overload);
      close(overload);
    }
  }

  /** Giving the reply up would end the request's stream too, which may still hold the client's last messages. */
  private void left() {
    if (isClosedInOrder() && !over.future().isComplete()) {
      long timer = Contexts.setTimer(context, hasSent ? LINGER_MS : EMPTY_LINGER_MS, late -> over.tryComplete());
      over.future().onComplete(ended -> context.owner().cancelTimer(timer));
      if (!isCutOff() || !hasSent) { // otherwise the future fails before the handler has read the messages
        call.sent().onComplete(read -> over.tryComplete());
      }
    } else {
      over.tryComplete();
    }
  }

  private Future<Void> send(HandlerCall.Reply reply) {
    boolean text = TEXT.matcher(reply.contentType()).matches();
    if (reply.stream() == null) {
      return reply.body() == null ? Future.succeededFuture() : write(reply.body(), text);
    }
    return StreamCopy.start(context, reply.stream(), chunk -> text ? writeLines(chunk) : write(chunk, false),
        over.future()).compose(bytes -> line.length() == 0 ? Future.succeededFuture() : write(line, true));
  }

  private Future<Void> writeLines(Buffer chunk) {
    Future<Void> written = Future.succeededFuture();
    int start = 0;
    for (int i = 0; i < chunk.length(); i++) {
      if (chunk.getByte(i) == LINE_END) {
        written = write(line.appendBuffer(chunk, start, i - start), true);
        largeItems.answered();
        line = Buffer.buffer();
        start = i + 1;
      } else if (line.length() + i - start >= MAX_LINE_BYTES) {
        throw ErrorCode.HANDLER_FAILED.failure("a line of the reply has more than " + MAX_LINE_BYTES + " bytes");
      }
    }
    line.appendBuffer(chunk, start, chunk.length() - start);
    return written;
  }

  /** When a write fails because the socket has closed, {@link #left} decides when the reply is given up. */
  private Future<Void> write(Buffer message, boolean text) {
    lastWrite = text ? socket.writeTextMessage(message.toString()) : socket.writeBinaryMessage(message);
    return lastWrite.onFailure(cause -> {
      if (ConnectionFailure.ofMemory(cause) != null) { // no later message may follow the gap
        failed(cause);
      }
    }).otherwiseEmpty();
  }

  /** Waits for the last write, since the close frame of a server that goes away may be queued before it. */
  private void closeNormally() {
    if (over.tryComplete()) {
      lastWrite.onComplete(written -> {
        if (written.succeeded()) {
          guard.allowNormalClose();
        }
        if (!socket.isClosed()) {
          socket.close(NORMAL);
        }
      });
    }
  }

  private void close(BoroughException failure) {
    if (over.tryComplete() && !socket.isClosed()) {
      JsonObject json = failure.toJson();
      String reason = (json.getString("code") + ": " + json.getString("message")).replaceAll("[^ -~]", "?");
      socket.close((short) (FAILED + failure.httpStatus()),
          reason.substring(0, Math.min(reason.length(), MAX_REASON_BYTES)));
    }
  }
}
