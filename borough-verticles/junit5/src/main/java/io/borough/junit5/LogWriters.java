package io.borough.junit5;

import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.logging.LibraryLogs;
import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Shortens the second for which the writer of a Raft log waits for work before it notices that its log is closed. Ratis
 * has no setting for it, and each crash and each cluster's end would take that second.
 */
final class LogWriters {
  private static final Logger LOG = EscapingLogger.of(LogWriters.class);
  private static final long POLL_MS = 50;

  private LogWriters() {}

  /** Changes the wait for all logs of this class loader. It changes nothing that a log writes. */
  static void closeQuickly() {
    LibraryLogs.RATIS.quiet(); // before the writer's class creates its logger
    try {
      Class<?> writer = Class.forName("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker");
      Object wait = field(writer, "ONE_SECOND").get(null);
      field(wait.getClass(), "unit").set(wait, TimeUnit.MILLISECONDS);
      field(wait.getClass(), "duration").set(wait, POLL_MS);
    } catch (ReflectiveOperationException | RuntimeException e) { // Ratis is in a module of its own
      LOG.debug("Each node takes a second to end", e);
    }
  }

  private static Field field(Class<?> owner, String name) throws NoSuchFieldException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
