package io.borough.verticles.simulation.loop;

import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/** Chooses when a task loses its processor to the other threads, and for how long. */
final class Preemption {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final long MAX_NANOS = 8_000_000; // longer than most writes take

  private final RandomGenerator random;
  private final int oneIn;
  private final int scriptMonitors = heldMonitors();

  Preemption(RandomGenerator random, int oneIn) {
    this.random = random;
    this.oneIn = oneIn;
  }

  /** Now and then runs the other threads for some nanoseconds, without the context of the calling task. */
  void perhaps(LongConsumer others) {
    // A monitor would not keep the other tasks out, because they run on the same real thread.
    if (random.nextInt(oneIn) > 0 || heldMonitors() > scriptMonitors) {
      return;
    }
    ContextInternal context = (ContextInternal) Vertx.currentContext();
    if (context != null) {
      context.endDispatch(null);
    }
    others.accept(random.nextLong(MAX_NANOS >> 3 * random.nextInt(3)));
    if (context != null) {
      context.beginDispatch();
    }
  }

  private static int heldMonitors() {
    long[] self = {Thread.currentThread().threadId()};
    return THREADS.getThreadInfo(self, true, false)[0].getLockedMonitors().length;
  }
}
