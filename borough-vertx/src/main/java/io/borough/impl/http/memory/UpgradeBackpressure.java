package io.borough.impl.http.memory;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.ForcedClose;
import io.borough.impl.async.NettyChannels;
import io.borough.impl.http.UnreadBodyDrain;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpObjectDecoder;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Stops a connection's reads while the body of the request that has upgraded it to HTTP/2 (h2c) waits for its reader.
 *
 * <p>That body still comes as HTTP/1.1, so no window of HTTP/2 limits it. Vert.x 5.2.3 queues whatever arrives for a
 * paused request. Vert.x 5.2.5 stops the reads itself, by the same switch of the channel as this class.
 *
 * <p>Nor can the client widen the response's window before the body's end. A reader may wait for its own response, so
 * the reads go on once the response has filled that window, until the heap is about to run out.
 *
 * <p>Vert.x also confirms the upgrade before the body's end. curl then gives the body up, and begins with HTTP/2. Its
 * request is refused, since both sides would wait for ever. In the body of any other client, the preface is data.
 *
 * <p>Thread: any; the fields belong to the connection's event loop.
 */
public final class UpgradeBackpressure extends ChannelDuplexHandler {
  private static final int UPGRADE_STREAM = 1;
  private static final long FIRST_WINDOW_BYTES = 65_535;
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final int OPENING_BYTES = 256; // the preface, and the frames that a client sends with it
  private static final long SILENCE_MS = 1_000;
  private static final String REMEDY = ". Create the server with HttpServerOptions.setHttp2ClearTextEnabled(false)";
  private static final long WAITING_BYTES = 256L * 1_024;
  private static final EscapingLog LOG = new EscapingLog(UpgradeBackpressure.class);
  private static final LogLimiter LINES = new LogLimiter(2, Duration.ofMinutes(1));

  private final HttpServerRequest request;
  private final Channel channel; // null for a request that cannot have upgraded its connection
  private final Handler<BoroughException> refusalHandler;
  private volatile boolean over;
  private volatile boolean mayAbandon; // only curl does, and not with prior knowledge of HTTP/2
  private boolean added;
  private boolean holding;
  private boolean abandoned;
  private boolean outOfMemory;
  private long takenBytes;
  private long respondedBytes;

  /**
   * Creates the backpressure of any request. It does nothing for one that is no upgrade.
   *
   * @param refusalHandler must end the response; called on the event loop
   */
  public UpgradeBackpressure(HttpServerRequest request, Handler<BoroughException> refusalHandler) {
    this.request = request;
    this.channel = request.version() == HttpVersion.HTTP_2 && !request.isSSL() && request.streamId() == UPGRADE_STREAM
        ? NettyChannels.of(request.connection()) : null;
    this.refusalHandler = refusalHandler;
  }

  /** Begins to watch the request's body. */
  public void start() {
    update(() -> {
      if (isInBody()) {
        NettyChannels.addBeforeVertx(request.connection(), this);
        added = true;
        mayAbandon = Objects.toString(request.getHeader(HttpHeaders.USER_AGENT), "").contains("curl/"); // or libcurl/
      } else {
        over = true;
      }
    });
  }

  /**
   * Refuses curl if it awaits {@code 100 Continue}, and has sent the preface in place of its body. A short body
   * would end before any silence.
   *
   * @param first the first part of the body
   * @return whether the request is refused
   */
  public boolean refusesAsPreface(Buffer first) {
    if (!mayAbandon || !request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true)) {
      return false;
    }
    long declared = UnreadBodyDrain.declaredLength(request);
    int bytes = declared > 0 && declared < PREFACE.length() ? (int) declared : PREFACE.length();
    if (first.length() < bytes || !PREFACE.startsWith(first.getString(0, bytes, "ISO-8859-1"))) {
      return false;
    }
    channel.eventLoop().execute(this::refuseAsAbandoned);
    return true;
  }

  /** Notes that the reader has taken a part of the body. */
  public void taken(Buffer chunk) {
    if (channel == null || over) {
      return;
    }
    int bytes = chunk.length();
    boolean endsInOpening = chunk.getString(Math.max(0, bytes - OPENING_BYTES), bytes, "ISO-8859-1").contains(PREFACE);
    update(() -> {
      takenBytes += bytes;
      if (endsInOpening && mayAbandon) { // a body may have these bytes too, but then it goes on
        long end = takenBytes;
        channel.eventLoop().schedule(() -> refuseIfSilent(end), SILENCE_MS, TimeUnit.MILLISECONDS);
      }
    });
  }

  /** Notes that a part of the response is written. */
  public void responded(int bytes) {
    update(() -> respondedBytes += bytes);
  }

  /** Leaves the connection to Vert.x. */
  public void stop() {
    update(this::leave);
  }

  private void update(Runnable change) {
    if (channel != null && !over) {
      channel.eventLoop().execute(() -> {
        if (!over) {
          change.run();
          adjust();
        }
      });
    }
  }

  /** Vert.x removes the decoder of HTTP/1.1 at the body's end. */
  private boolean isInBody() {
    return channel.pipeline().get(HttpObjectDecoder.class) != null;
  }

  private void adjust() {
    if (!added) {
      return;
    } else if (!isInBody()) {
      leave();
      return;
    }
    boolean piledUp = request.bytesRead() - takenBytes > WAITING_BYTES;
    boolean mustRead = respondedBytes >= FIRST_WINDOW_BYTES;
    if (piledUp && mustRead && !outOfMemory && !HeapReserve.fits()) {
      outOfMemory = true; // nothing more is read until the response has ended
      refuse(ErrorCode.PAYLOAD_TOO_LARGE.failure("the body of a request that upgrades to HTTP/2 has no backpressure"
          + " while its response streams, and the heap is full" + REMEDY));
    }
    hold(outOfMemory || piledUp && !mustRead);
    if (!holding) { // begins before Vert.x's handler of upgrades, which drops a read while the request is paused
      channel.pipeline().context(HttpObjectDecoder.class).read();
    }
  }

  private void hold(boolean wanted) {
    if (wanted || holding) {
      holding = wanted;
      channel.config().setAutoRead(!wanted);
    }
  }

  private void refuseIfSilent(long end) {
    if (!over && request.bytesRead() == end) {
      refuseAsAbandoned();
    }
  }

  private void refuseAsAbandoned() {
    abandoned = true;
    refuse(ErrorCode.INVALID_ARGUMENT.failure("the client has upgraded to HTTP/2 before the end of its request's"
        + " body, and must use HTTP/1.1" + REMEDY));
  }

  private void refuse(BoroughException failure) {
    if (LINES.allowsDistinct(failure.code().name())) {
      LOG.warn("A request is refused: " + failure.getMessage());
    }
    refusalHandler.handle(failure);
  }

  private void leave() {
    over = true;
    hold(false);
    if (added && channel.pipeline().context(this) != null) { // a closed channel has no handlers
      channel.pipeline().remove(this);
      channel.read(); // in place of a read that this handler has dropped
    }
    added = false;
    if (abandoned) { // Vert.x would take further requests for the rest of the body
      ForcedClose.now(request.connection());
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext position) {
    adjust();
    position.fireChannelReadComplete();
  }

  @Override
  public void read(ChannelHandlerContext position) {
    if (!holding) { // Netty's handler of HTTP/2 asks for more after each read
      position.read();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext position) {
    leave();
    position.fireChannelInactive();
  }
}
