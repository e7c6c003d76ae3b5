package io.borough.verticles.bus;

import io.borough.impl.async.Ticker;
import io.borough.impl.node.ClientNode.VertxSource;
import io.borough.impl.node.OwnPlainVertx;
import io.borough.options.BoroughOptions;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.bus.ClusteredStart.Opened;
import io.borough.verticles.net.DedicatedThread;
import io.borough.verticles.net.HostResolver;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A clustered Vert.x that a node opens when it starts and closes when it stops.
 *
 * <p>Thread: any. {@code open} must not be called while another call is in progress.
 */
public final class OwnVertx implements VertxSource {
  private static final long GRACEFUL_CLOSE_SECONDS = HazelcastSettings.HAND_OVER_SECONDS + 2;
  private static final long FORCED_CLOSE_SECONDS = 15;

  private final List<String> base;
  private final ClusteredStart start;
  private volatile Opened opened;

  /** Creates a closed Vert.x that resolves host names as this machine does. */
  public OwnVertx(BoroughOptions options) {
    this(options, HostResolver.OF_MACHINE, new PortGuards(Ticker.SYSTEM));
  }

  /**
   * Creates a closed Vert.x.
   *
   * @param guards those of the ports that it will bind
   */
  public OwnVertx(BoroughOptions options, HostResolver names, PortGuards guards) {
    this.base = options.getBase();
    this.start = new ClusteredStart(options, names, guards,
        new ClusteredStart.Template(Vertx.builder(), OwnPlainVertx.options(), true));
  }

  @Override
  public Future<Vertx> open() {
    return open(0, 0, base);
  }

  /** Opens the Vert.x as {@link ClusteredStart#open} does. */
  public Future<Vertx> open(int portBefore, int busPortBefore, List<String> peers) {
    return start.open(portBefore, busPortBefore, peers).map(started -> {
      opened = started;
      return started.vertx();
    });
  }

  /** Returns the port that Hazelcast binds; the Vert.x must be open. */
  public int port() {
    return opened.ports().hazelcast().bound().getPort();
  }

  /** Returns the port that the event bus binds; the Vert.x must be open. */
  public int busPort() {
    return opened.ports().bus().bound().getPort();
  }

  @Override
  public boolean isOwn() {
    return true;
  }

  @Override
  public Future<Void> close() {
    Opened closing = opened;
    opened = null;
    if (closing == null) {
      return Future.succeededFuture();
    }
    return DedicatedThread.run("close", () -> { // not on a Vert.x thread: those end before the future completes
      CompletableFuture<Void> closed = closing.vertx().close().toCompletionStage().toCompletableFuture();
      try {
        closed.get(GRACEFUL_CLOSE_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException e) { // Hazelcast waits for members that leave at the same time
        ClusteredStart.terminate(closing.manager());
        closed.get(FORCED_CLOSE_SECONDS, TimeUnit.SECONDS);
      }
      return null;
    });
  }
}
