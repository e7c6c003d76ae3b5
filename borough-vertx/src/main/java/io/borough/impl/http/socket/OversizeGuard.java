package io.borough.impl.http.socket;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.compression.DecompressionException;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocketFrame;
import io.vertx.core.http.WebSocketFrameType;
import java.util.concurrent.TimeUnit;

/**
 * Lets the client of a WebSocket learn that it has exceeded a limit of the server's options.
 *
 * <p>Vert.x would close the connection right after the close frame. That is a reset while the client still sends, and
 * a browser then reports 1006. This handler keeps the failure from Vert.x, and discards what the client sends until it
 * is silent. The server's {@code webSocketClosingTimeout} bounds that.
 *
 * <p>Thread: frames pass on the connection's event loop; the other methods may be called on any.
 */
final class OversizeGuard extends ChannelDuplexHandler {
  private static final long SILENCE_MS = 500;
  private static final Buffer END = Buffer.buffer("oversize");

  private final Promise<BoroughException> exceeded = Promise.promise();
  private boolean discarded; // since the last check

  /** Completes on the event loop when a frame or a message is too long. The socket must then be closed. */
  Future<BoroughException> exceeded() {
    return exceeded.future();
  }

  /** Returns whether a frame is the one that this handler sends on in place of the one that was too long. */
  boolean isEnd(WebSocketFrame frame) {
    return exceeded().isComplete() && frame.type() == WebSocketFrameType.PONG && frame.binaryData().equals(END);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext position, Throwable cause) {
    String limit = limitOf(cause);
    if (exceeded().isComplete()) { // the decoders fail again with the rest of their bytes
      return;
    } else if (limit == null) {
      position.fireExceptionCaught(cause);
      return;
    }
    position.pipeline().addFirst(new Discard());
    exceeded.complete(ErrorCode.PAYLOAD_TOO_LARGE.failure(limit));
    position.fireChannelRead(new PongWebSocketFrame(Unpooled.wrappedBuffer(END.getBytes()))).fireChannelReadComplete();
  }

  private static String limitOf(Throwable cause) {
    if (cause instanceof CorruptedWebSocketFrameException corrupt
        && corrupt.closeStatus().equals(WebSocketCloseStatus.MESSAGE_TOO_BIG)) {
      return "a frame is longer than the server's maxWebSocketFrameSize";
    }
    return cause instanceof DecompressionException && String.valueOf(cause.getMessage()).contains("maximum size")
        ? "a message is longer than the server's maxWebSocketMessageSize" : null;
  }

  @Override
  public void channelRead(ChannelHandlerContext position, Object message) {
    if (exceeded().isComplete()) { // no message may follow the gap
      ReferenceCountUtil.release(message);
    } else {
      position.fireChannelRead(message);
    }
  }

  @Override
  public void write(ChannelHandlerContext position, Object message, ChannelPromise written) {
    position.write(message, message instanceof CloseWebSocketFrame && exceeded().isComplete()
        ? written.unvoid().addListener(sent -> closeWhenSilent(position)) : written);
  }

  /** The client's close frame is discarded too, so Vert.x would wait for its whole timeout. */
  private void closeWhenSilent(ChannelHandlerContext position) {
    discarded = false;
    position.executor().schedule(() -> {
      if (discarded) {
        closeWhenSilent(position);
      } else {
        position.close();
      }
    }, SILENCE_MS, TimeUnit.MILLISECONDS);
  }

  private final class Discard extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext position, Object bytes) {
      discarded = true;
      ReferenceCountUtil.release(bytes);
    }
  }
}
