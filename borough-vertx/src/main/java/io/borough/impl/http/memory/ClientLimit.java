package io.borough.impl.http.memory;

import io.borough.impl.async.NettyChannels;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.shareddata.LocalMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Counts the open requests and WebSockets that have passed the limits of one name. The count belongs to the Vert.x, so
 * all instances of a verticle share it.
 *
 * <p>Thread: any.
 */
public record ClientLimit(String name, int maxClients) {
  private static final int SWITCHING_PROTOCOLS = 101;

  /**
   * Counts a request, until its response has ended or the WebSocket that it becomes has closed.
   *
   * @return what must be run when the response has ended or the client has left; null if the limit is reached
   */
  public Runnable admit(Vertx vertx, HttpServerRequest request) {
    LocalMap<String, Integer> counts = vertx.sharedData().getLocalMap(ClientLimit.class.getName());
    AtomicBoolean counted = new AtomicBoolean();
    counts.compute(name, (key, before) -> {
      int open = before == null ? 0 : before;
      counted.set(open < maxClients);
      return counted.get() ? open + 1 : open;
    });
    if (!counted.get()) {
      return null;
    }
    Runnable leave = () -> {
      if (counted.getAndSet(false)) {
        counts.computeIfPresent(name, (key, open) -> open == 1 ? null : Integer.valueOf(open - 1));
      }
    };
    ChannelFutureListener onClose = gone -> leave.run();
    ChannelFuture closed = NettyChannels.of(request.connection()).closeFuture().addListener(onClose);
    return () -> {
      if (request.response().getStatusCode() != SWITCHING_PROTOCOLS) {
        closed.removeListener(onClose);
        leave.run();
      }
    };
  }
}
