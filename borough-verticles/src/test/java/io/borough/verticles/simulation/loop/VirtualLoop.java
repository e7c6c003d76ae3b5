package io.borough.verticles.simulation.loop;

import io.netty.channel.AbstractEventLoop;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.DefaultPromise;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * An event loop without sockets, whose tasks and timers the world runs. Netty's manual loop would not do: it counts all
 * code on its thread as its own, so Vert.x would call at once what it hands from one loop to another in production.
 */
class VirtualLoop extends AbstractEventLoop {
  private static final long WAKE_NANOS = 50_000;
  private static final long TASK_NANOS = 1_000;
  private static final long NEVER_NANOS = Long.MAX_VALUE / 2;

  private final Life life;
  private final World world;
  private long lastDueNanos;

  VirtualLoop(Life life) {
    this.life = life;
    this.world = life.world();
  }

  @Override
  public boolean inEventLoop(Thread thread) {
    return world.runs(this, thread);
  }

  @Override
  public void execute(Runnable work) {
    enqueue(work);
    world.handedOver(this);
  }

  private void enqueue(Runnable work) {
    boolean awake = lastDueNanos > world.nanos() || inEventLoop();
    lastDueNanos = Math.max(lastDueNanos, world.nanos()) + (awake ? TASK_NANOS : life.delay(WAKE_NANOS));
    world.schedule(lastDueNanos, life, this, work);
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable work, long delay, TimeUnit unit) {
    return schedule(Executors.callable(work), delay, unit);
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> work, long delay, TimeUnit unit) {
    return new Alarm<>(work, 0).set(unit.toNanos(delay));
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(Runnable work, long delay, long period, TimeUnit unit) {
    return new Alarm<>(Executors.callable(work), unit.toNanos(period)).set(unit.toNanos(delay));
  }

  @Override
  public String toString() {
    return "an event loop of " + life;
  }

  /** A timer. As in Netty, it runs after the tasks that wait when it is due, and makes up for missed periods. */
  private final class Alarm<V> extends DefaultPromise<V> implements ScheduledFuture<V> {
    private final long periodNanos;
    private Callable<V> work; // null once cancelled
    private long dueNanos = world.nanos();

    Alarm(Callable<V> work, long periodNanos) {
      super(VirtualLoop.this);
      this.work = work;
      this.periodNanos = periodNanos;
    }

    Alarm<V> set(long delayNanos) {
      dueNanos += Math.min(Math.max(0, delayNanos), NEVER_NANOS);
      world.schedule(dueNanos, life, null, () -> {
        if (work != null) {
          enqueue(this::ring);
        }
      });
      return this;
    }

    private void ring() {
      try {
        if (work != null && periodNanos > 0) {
          work.call();
          set(periodNanos);
        } else if (work != null && setUncancellable()) {
          setSuccess(work.call());
        }
      } catch (Exception e) {
        world.fail(e);
      }
    }

    @Override
    public boolean cancel(boolean interrupt) {
      work = null;
      return super.cancel(interrupt);
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(Math.max(0, dueNanos - world.nanos()), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }
  }

  // A loop ends with its life, and has nothing to shut down.

  @Override
  public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
    return terminationFuture();
  }

  @Override
  public Future<?> terminationFuture() {
    return newSucceededFuture(null);
  }

  @Override
  @Deprecated
  public void shutdown() {}

  @Override
  public boolean isShuttingDown() {
    return false;
  }

  @Override
  public boolean isShutdown() {
    return false;
  }

  @Override
  public boolean isTerminated() {
    return false;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return false;
  }

  @Override
  public ChannelFuture register(Channel channel) {
    throw new UnsupportedOperationException("a simulated process has no sockets");
  }

  @Override
  public ChannelFuture register(ChannelPromise promise) {
    return register(promise.channel());
  }

  @Override
  @Deprecated
  public ChannelFuture register(Channel channel, ChannelPromise promise) {
    return register(channel);
  }
}
