package io.borough.impl.http;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NettyChannels;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Tells the endless responses of one connection that their server shuts down, which would otherwise wait for them for
 * all of its grace time. A connection has only one {@code shutdownHandler}, and that is the application's.
 *
 * <p>Thread: the connection's event loop; the static methods may be called on any.
 */
public final class ServerShutdown extends ChannelInboundHandlerAdapter {
  private static final int SWITCHING_PROTOCOLS = 101;

  private final Set<Runnable> listeners = new LinkedHashSet<>(); // one for each open response
  private boolean begun;

  private ServerShutdown() {}

  /**
   * Runs a task on a context when a request's server shuts down, or at once if that has begun.
   *
   * @param over completes when the response has ended; the task does not run after that
   */
  public static void watch(Context context, HttpServerRequest request, Future<?> over, Runnable task) {
    HttpConnection connection = request.connection();
    if (!NettyChannels.has(connection)) {
      return;
    }
    Runnable listener = () -> context.runOnContext(now -> {
      if (!over.isComplete()) {
        task.run();
      }
    });
    Channel channel = NettyChannels.of(connection);
    channel.eventLoop().execute(() -> {
      ServerShutdown shutdown = of(connection, channel);
      // A server stops listening before it tells its connections, perhaps while a login has delayed this request.
      if (shutdown.begun || channel.parent() != null && !channel.parent().isOpen()) {
        listener.run();
      } else {
        shutdown.listeners.add(listener);
        over.onComplete(ended -> channel.eventLoop().execute(() -> shutdown.listeners.remove(listener)));
      }
    });
  }

  /** Breaks a response off when its server shuts down, unless {@code over} has completed. */
  public static void breakOff(Context context, HttpServerRequest request, Future<?> over) {
    HttpServerResponse response = request.response();
    watch(context, request, over, () -> {
      if (!response.ended() && !response.closed() && response.getStatusCode() != SWITCHING_PROTOCOLS) {
        ErrorResponse.reset(request);
      }
    });
  }

  /** Returns the failure of a response whose server shuts down. */
  public static BoroughException failure() {
    return ErrorCode.STOPPED.failure("the HTTP server shuts down; continue at any server");
  }

  private static ServerShutdown of(HttpConnection connection, Channel channel) {
    ServerShutdown shutdown = channel.pipeline().get(ServerShutdown.class);
    if (shutdown == null) {
      shutdown = new ServerShutdown();
      NettyChannels.addBeforeVertx(connection, shutdown);
    }
    return shutdown;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext position, Object event) {
    position.fireUserEventTriggered(event);
    if (NettyChannels.isShutdown(event)) {
      begun = true;
      listeners.forEach(Runnable::run);
      listeners.clear();
    }
  }
}
