package io.borough.verticles.shard;

import io.borough.verticles.shard.read.ReadIndexBarrier;
import io.vertx.core.Vertx;

/** Fails writes and reads at their deadlines. Has a timer only while one of them waits. Thread: the event loop. */
final class DeadlineSweep {
  private static final long SWEEP_MS = 25;

  private final Vertx vertx;
  private final WriteHandler writes;
  private final ReadIndexBarrier reads;
  private boolean waiting; // whether the timer is set
  private boolean stopped;

  DeadlineSweep(Vertx vertx, WriteHandler writes, ReadIndexBarrier reads) {
    this.vertx = vertx;
    this.writes = writes;
    this.reads = reads;
  }

  /** Sets the timer if a write or a read waits and the timer is not set. */
  void watch() {
    if (!waiting && !stopped && !(reads.isIdle() && writes.isIdle())) {
      waiting = true;
      vertx.setTimer(SWEEP_MS, timer -> sweep());
    }
  }

  private void sweep() {
    waiting = false;
    if (!stopped) {
      reads.expire();
      writes.expire();
      watch();
    }
  }

  void stop() {
    stopped = true;
  }
}
