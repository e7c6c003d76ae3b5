package io.borough.verticles.simulation.log;

import io.borough.verticles.simulation.loop.Life;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Stands for one thread of a log: runs its tasks in their order, each after a delay that the seed chooses. */
final class LogThread implements Executor {
  private static final long USUAL_NANOS = 300_000;

  private final RaftGroup group;
  private final Life life;
  private final Supplier<Duration> extra;
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private long freeNanos;

  LogThread(RaftGroup group, Life life, Supplier<Duration> extra) {
    this.group = group;
    this.life = life;
    this.extra = extra;
  }

  @Override
  public void execute(Runnable task) {
    long now = group.world.nanos();
    boolean isSlow = !group.world.isSteady() && group.random.nextInt(50) == 0;
    long delayNanos = group.world.isEven() ? USUAL_NANOS / 2 : group.random.nextLong(USUAL_NANOS * (isSlow ? 100 : 1));
    freeNanos = Math.max(freeNanos, now + extra.get().toNanos()) + delayNanos;
    tasks.add(task);
    group.world.after(freeNanos - now, () -> life.execute(() -> tasks.remove().run()));
  }
}
