package io.borough.impl.http.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket08FrameEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Pings the client of a silent WebSocket, because proxies close a connection that is silent for a minute, and a page
 * cannot ping. It expects no answer, so a paused socket is never taken for dead.
 *
 * <p>The handler lies between the codec of frames and the server's idle timeouts, and keeps the answers to its pings
 * to itself. So those timeouts see neither, and still close a silent socket.
 *
 * <p>Thread: the connection's event loop.
 */
public final class SocketPings extends ChannelDuplexHandler {
  /** A ping follows a silence of one to two checks. */
  private static final long CHECK_MS = 15_000;
  private static final byte[] MARK = "borough".getBytes(StandardCharsets.US_ASCII);

  private final Runnable answered;
  private ChannelHandlerContext place;
  private Future<?> timer;
  private boolean used; // since the last check
  private boolean unwritten; // the last ping
  private boolean closing;

  private SocketPings(Runnable answered) {
    this.answered = answered;
  }

  /**
   * Begins to ping a connection that has become a WebSocket, unless it is closed. Thread: any.
   *
   * @param answered runs for each answer, which no later handler sees
   */
  static void start(Channel channel, Runnable answered) {
    channel.eventLoop().execute(() -> {
      ChannelHandlerContext encoder = channel.pipeline().context(WebSocket08FrameEncoder.class); // follows the decoder
      if (encoder != null) {
        channel.pipeline().addAfter(encoder.name(), null, new SocketPings(answered));
      }
    });
  }

  @Override
  public void handlerAdded(ChannelHandlerContext position) {
    place = position;
    timer = position.executor().scheduleWithFixedDelay(this::check, CHECK_MS, CHECK_MS, TimeUnit.MILLISECONDS);
  }

  /** Also called when the connection has closed. */
  @Override
  public void handlerRemoved(ChannelHandlerContext position) {
    timer.cancel(false);
  }

  /** Pings unless a frame has passed since the last check. At most one ping waits for a client that does not read. */
  public void check() {
    if (!used && !unwritten && !closing) {
      unwritten = true;
      place.writeAndFlush(new PingWebSocketFrame(Unpooled.wrappedBuffer(MARK))).addListener(sent -> unwritten = false);
    }
    used = false;
  }

  @Override
  public void channelRead(ChannelHandlerContext position, Object message) {
    if (message instanceof PongWebSocketFrame pong && isMarked(pong.content())) {
      pong.release();
      answered.run();
    } else {
      used = true;
      position.fireChannelRead(message);
    }
  }

  private static boolean isMarked(ByteBuf payload) {
    return ByteBufUtil.equals(payload, Unpooled.wrappedBuffer(MARK));
  }

  @Override
  public void write(ChannelHandlerContext position, Object message, ChannelPromise written) {
    used = true;
    closing |= message instanceof CloseWebSocketFrame;
    position.write(message, written);
  }
}
