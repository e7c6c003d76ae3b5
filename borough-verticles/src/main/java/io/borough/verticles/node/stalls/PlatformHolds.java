package io.borough.verticles.node.stalls;

import io.borough.ReadTurn;
import io.borough.impl.async.Contexts;
import io.borough.impl.message.StatusMessages.HeldThread;
import io.borough.impl.message.StatusMessages.ThreadWork;
import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Finds the tasks that hold up the event loops and the workers of the application. Each loop and each instance on a
 * worker gets a probe, and threads are looked at only when a probe of the last poll has not run.
 *
 * <p>Thread: the watchdog's. Bound: one waiting probe for each loop or instance.
 */
final class PlatformHolds {
  private Map<Object, AtomicBoolean> probes = Map.of(); // by event loop or worker's context; whether it has run

  /** Returns the tasks behind which a probe waits. The contexts must be no duplicates. */
  List<Hold> poll(Map<Context, ThreadWork> instances) {
    Map<Object, AtomicBoolean> sent = new HashMap<>();
    Set<Object> late = new HashSet<>();
    for (Context context : instances.keySet()) {
      sent.computeIfAbsent(context.isEventLoopContext() ? Contexts.eventLoop(context) : context, queue -> {
        AtomicBoolean last = probes.get(queue);
        if (last == null || last.get()) {
          return probe(context);
        }
        late.add(queue);
        return last;
      });
    }
    probes = sent;
    return late.isEmpty() ? List.of() : holdsOf(late, instances);
  }

  /** Returns the number of event loops and instances on workers at the last poll. */
  int queues() {
    return probes.size();
  }

  private static AtomicBoolean probe(Context context) {
    AtomicBoolean ran = new AtomicBoolean();
    try {
      context.runOnContext(now -> ran.set(true));
    } catch (RejectedExecutionException e) { // it is being undeployed
      ran.set(true);
    }
    return ran;
  }

  private static List<Hold> holdsOf(Set<Object> late, Map<Context, ThreadWork> instances) {
    List<EventLoop> loops = late.stream().filter(EventLoop.class::isInstance).map(EventLoop.class::cast).toList();
    List<Hold> holds = new ArrayList<>();
    for (Thread thread : platformThreads()) {
      Context current = Contexts.currentOf(thread); // each call has a duplicate of its own
      Context instance = current == null ? null : Contexts.original(current);
      boolean isLoop = loops.stream().anyMatch(loop -> loop.inEventLoop(thread));
      if (isLoop || late.contains(instance) && runsTheOrderedTasks(thread)) {
        ReadTurn turn = Contexts.localOfType(current, ReadTurn.class);
        holds.add(new Hold(isLoop ? HeldThread.EVENT_LOOP : HeldThread.WORKER, thread, current, instances.get(instance),
            turn == null ? null : turn.partition()));
      }
    }
    return holds;
  }

  /** A thread of {@code executeBlocking} has the instance's context too, and does not hold the instance up. */
  private static boolean runsTheOrderedTasks(Thread worker) {
    return Stream.of(worker.getStackTrace())
        .noneMatch(frame -> frame.getClassName().startsWith("io.vertx.core.impl.ExecuteBlocking"));
  }

  private static List<Thread> platformThreads() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    Thread[] threads = new Thread[2 * root.activeCount()];
    root.enumerate(threads);
    return Stream.of(threads).filter(Objects::nonNull).toList();
  }
}
