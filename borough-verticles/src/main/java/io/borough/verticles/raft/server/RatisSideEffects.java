package io.borough.verticles.raft.server;

import io.borough.verticles.logging.EscapingLogger;
import java.lang.Thread.UncaughtExceptionHandler;
import java.util.concurrent.ForkJoinPool;
import java.util.logging.Level;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;

/**
 * Keeps Ratis from acting on the whole JVM, which belongs to the application.
 *
 * <p>The first use of its {@code ExitUtils} installs a default handler for uncaught exceptions that ends the JVM, and a
 * server that cannot start calls {@link System#exit}. Thread: any; only the first call does anything.
 */
final class RatisSideEffects {
  private static final Logger LOG = EscapingLogger.of(RatisSideEffects.class);

  /**
   * The logger of a class that reports on standard error, in every JVM, that it has found epoll. Kept in a field,
   * because the JVM may discard a logger without references, and its level with it.
   */
  private static final java.util.logging.Logger CHATTER =
      java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty.io.grpc.netty.TcpMetrics");

  /**
   * The group of Ratis's threads. Ratis closes a log without waiting for its leader's thread, which may then end with
   * an exception. That exception is no fault, and must not reach an application's handler that ends the JVM.
   */
  static final ThreadGroup THREADS = new ThreadGroup("borough-ratis") {
    @Override
    public void uncaughtException(Thread thread, Throwable thrown) {
      if (thrown instanceof IllegalStateException
          && String.valueOf(thrown.getMessage()).endsWith("RaftLog is expected to be opened but it is CLOSED")) {
        LOG.debug("Thread {} has ended after its log was closed", thread.getName());
      } else {
        super.uncaughtException(thread, thrown);
      }
    }
  };

  static {
    UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    ExitUtils.disableSystemExit();
    ExitUtils.setTerminateOnUncaughtException(false);
    Thread.setDefaultUncaughtExceptionHandler(before);
    CHATTER.setLevel(Level.WARNING);
    if (ForkJoinPool.commonPool().getParallelism() < 2) {
      LOG.warn("the JVM's common pool has one thread, so that every asynchronous step of Raft starts a new one:"
          + " start the JVM with -Djava.util.concurrent.ForkJoinPool.common.parallelism=2 or more");
    }
  }

  private RatisSideEffects() {}

  /** Returns when Ratis's effects on the JVM are prevented. */
  static void contain() {
    // the class's initializer has prevented them
  }
}
