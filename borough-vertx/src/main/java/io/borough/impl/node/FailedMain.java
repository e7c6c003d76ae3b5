package io.borough.impl.node;

import io.borough.error.BoroughException;
import io.borough.impl.log.EscapingLog;
import io.netty.channel.EventLoopGroup;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxThread;
import io.vertx.core.internal.VertxInternal;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Lets a process end whose main method has thrown, when only nodes with a Vert.x of their own keep it alive. It then
 * stops them, and the JVM exits with 1. A main method that returns leaves its nodes running.
 *
 * <p>Daemon threads would not do: the threads that the application starts in its callbacks would be daemons too.
 * Vert.x's public API does not say which threads a Vert.x has. Thread: any.
 */
public final class FailedMain implements Thread.UncaughtExceptionHandler {
  private static final EscapingLog LOG = new EscapingLog(FailedMain.class);
  private static final long POLL_NANOS = 500_000_000;

  /** The JVM's thread that waits for all others, and the threads of Netty and Hazelcast, which end with the nodes. */
  private static final Pattern OF_LIBRARIES = Pattern.compile("DestroyJavaVM|globalEventExecutor-.*|hz\\..*");

  private static final List<Node> NODES = new CopyOnWriteArrayList<>();
  private static Thread watched; // guarded by the class; null unless the main thread has started a node that runs

  private final Thread.UncaughtExceptionHandler before;

  private record Node(Supplier<Vertx> vertx, Supplier<Future<Void>> stop) {}

  private FailedMain(Thread.UncaughtExceptionHandler before) {
    this.before = before;
  }

  /**
   * Adds a node that begins to start.
   *
   * @param vertx returns the node's own Vert.x, and throws while that is not open
   * @return removes the node
   */
  public static synchronized Supplier<Future<?>> stopsNode(Supplier<Vertx> vertx, Supplier<Future<Void>> stop) {
    Node node = new Node(vertx, stop);
    NODES.add(node);
    if (watched == null && Thread.currentThread().getName().equals("main")) {
      watched = Thread.currentThread();
      watched.setUncaughtExceptionHandler(new FailedMain(watched.getUncaughtExceptionHandler()));
    }
    return () -> remove(node);
  }

  private static synchronized Future<?> remove(Node node) {
    NODES.remove(node);
    if (NODES.isEmpty() && watched != null) {
      if (watched.getUncaughtExceptionHandler() instanceof FailedMain own) { // which would keep a class loader alive
        watched.setUncaughtExceptionHandler(own.before);
      }
      watched = null;
    }
    return Future.succeededFuture();
  }

  @Override
  public void uncaughtException(Thread main, Throwable thrown) {
    try {
      before.uncaughtException(main, thrown);
    } finally {
      Thread watch = new Thread(FailedMain::stopWhenAlone, "borough-failed-main");
      watch.setDaemon(true);
      watch.start();
    }
  }

  private static void stopWhenAlone() {
    while (Thread.getAllStackTraces().keySet().stream().anyMatch(FailedMain::isOfApplication)) {
      if (NODES.isEmpty()) {
        return;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    for (Node node : NODES) {
      LOG.warn("The main method has failed, and no other thread of the application runs: the node stops");
      node.stop().get();
    }
  }

  /** A Vert.x of the application shows by its event loops, so its workers need not count. */
  private static boolean isOfApplication(Thread thread) {
    return !thread.isDaemon() && !OF_LIBRARIES.matcher(thread.getName()).matches()
        && !(thread instanceof VertxThread own && own.isWorker())
        && NODES.stream().flatMap(FailedMain::loopsOf)
            .flatMap(group -> StreamSupport.stream(group.spliterator(), false))
            .noneMatch(loop -> loop.inEventLoop(thread));
  }

  private static Stream<EventLoopGroup> loopsOf(Node node) {
    try {
      VertxInternal vertx = (VertxInternal) node.vertx().get();
      return Stream.of(vertx.nettyEventLoopGroup(), vertx.acceptorEventLoopGroup());
    } catch (BoroughException notOpen) { // the next poll asks again
      return Stream.empty();
    }
  }
}
