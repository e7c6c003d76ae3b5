package io.borough.verticles.node.stalls;

import io.borough.impl.async.Strands;
import io.borough.impl.message.StatusMessages.HeldThread;
import io.borough.impl.message.StatusMessages.ThreadWork;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Finds the tasks of the application's instances on virtual threads that have a carrier or wait, and tells whether any
 * virtual thread gets on. A task that only lacks a carrier is a victim, and is left out.
 *
 * <p>Each poll starts a probe. So probes keep ending behind a long queue that moves, and none ends behind one that
 * stands still. Thread: the watchdog's. Bound: {@link #MAX_PROBES}.
 */
final class VirtualHolds {
  private static final int MAX_PROBES = 256;

  private final Executor virtualThreads;
  private final AtomicLong endedProbes = new AtomicLong();
  private long startedProbes;
  private long endedBefore; // at the last poll
  private Set<Hold> carried = Set.of(); // at the last poll
  private boolean moves = true;

  VirtualHolds(Executor virtualThreads) {
    this.virtualThreads = virtualThreads;
  }

  /** Returns the tasks that have a carrier, and the oldest few of each instance that wait. */
  List<Hold> poll(Map<Context, ThreadWork> instances) {
    List<Hold> holds = new ArrayList<>();
    instances.forEach((context, work) -> addHolds(context, work, holds));
    Set<Hold> nowCarried =
        holds.stream().filter(hold -> hold.kind().equals(HeldThread.CARRIER)).collect(Collectors.toSet());
    long ended = endedProbes.get();
    // An instance with a steady supply of calls keeps its carrier, and so may keep the probes waiting.
    moves = instances.isEmpty() || ended == startedProbes || ended > endedBefore || !carried.containsAll(nowCarried);
    endedBefore = ended;
    carried = nowCarried;
    if (!instances.isEmpty() && startedProbes - ended < MAX_PROBES) {
      virtualThreads.execute(endedProbes::incrementAndGet);
      startedProbes++;
    }
    return holds;
  }

  private static void addHolds(Context context, ThreadWork work, List<Hold> holds) {
    int waiting = 0;
    for (Strands.Running task : Strands.running(context)) {
      boolean waits = task.thread().getState() != Thread.State.RUNNABLE;
      if (waits ? waiting++ < HeldThread.MAX_NAMED : MountedThreads.includes(task.thread())) {
        holds.add(new Hold(waits ? HeldThread.WAITING : HeldThread.CARRIER, task.thread(), task.number(), work,
            task.partition()));
      }
    }
  }

  /** Returns whether a probe has ended or a task has got a carrier between the last two polls, or nothing needs one. */
  boolean moves() {
    return moves;
  }
}
