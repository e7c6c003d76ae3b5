package io.borough.verticles.raft;

import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.TimeDuration;

/** Shortens the second for which Ratis's log writer waits for work before it notices that its log is closed. */
public final class LogWorkers {
  private static final long SHORT_WAIT_MS = 100;

  private LogWorkers() {}

  /** Sets a wait that adds little to the stop of a node, and costs an idle node little. */
  public static void closeSoon() {
    pollEvery(SHORT_WAIT_MS);
  }

  /** Sets that wait for all logs of this class loader. It changes nothing that a log writes. */
  public static void pollEvery(long ms) {
    try {
      Object wait = field(Class.forName("org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker"),
          "ONE_SECOND").get(null);
      field(TimeDuration.class, "unit").set(wait, TimeUnit.MILLISECONDS);
      field(TimeDuration.class, "duration").set(wait, ms);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of Ratis waits in another way", e);
    }
  }

  private static Field field(Class<?> owner, String name) throws NoSuchFieldException {
    Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
