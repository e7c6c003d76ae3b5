package io.borough.verticles.node.stalls;

import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.StatusMessages.HeldThread;
import io.borough.impl.message.StatusMessages.StallFigures;
import io.borough.impl.message.StatusMessages.ThreadWork;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import io.vertx.core.ThreadingModel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Names the application's methods that hold a thread for long, in the log and for the status, and judges whether the
 * node can run turns. Calls do nothing for it: it finds their threads by polling.
 *
 * <p>The node cannot run turns when no virtual thread gets a carrier, or when all its instances are on event loops or
 * workers and these are all held. A method that holds up only some instances leaves the node ready, because the same
 * method may hang on every node.
 *
 * <p>Threads: the watchdog's calls {@link #poll}; any may read.
 */
public final class StallWatch {
  private static final Logger LOG = EscapingLogger.of(StallWatch.class);
  /** 3 s: less than the default deadline of a call, so that the cause is known when calls begin to fail. */
  private static final long HELD_MS = 3_000;
  /** 10 s, as for a long turn: a virtual thread or a worker may rightly wait. */
  private static final long WAITING_MS = 10_000;
  /** Polls count beside the time, because a pause of the whole process is only one poll. */
  private static final int LEAST_POLLS = 4;
  private static final long DUMP_MS = 30_000; // between two dumps of the threads during one stall
  private static final String NO_CARRIER = "no virtual thread gets a carrier thread";
  private static final String NO_LOOP = "all threads of its services and handlers are blocked";

  private final Ticker ticker;
  private final Consumer<BiConsumer<ThreadWork, Context>> instances;
  private final PlatformHolds platform = new PlatformHolds();
  private final VirtualHolds virtual;
  private final LogLimiter lines = new LogLimiter(1, Duration.ofSeconds(1), 20);
  private Map<Hold, Age> ages = Map.of();
  private Age standstill; // of the virtual threads; null while they move
  private Age dumped; // null unless the threads were dumped during this standstill
  private Map<Long, List<StackTraceElement>> mounted = Map.of(); // of that dump
  private volatile StallFigures figures = StallFigures.NONE;

  /** For how long polls have found something. */
  private final class Age {
    private final long sinceNanos = ticker.nanos();
    private int polls;
    private boolean logged;

    long ms() {
      return TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - sinceNanos);
    }

    boolean reaches(long ms) {
      return polls >= LEAST_POLLS && ms() >= ms;
    }
  }

  /** A held thread, with what only the log gets. */
  private record Finding(HeldThread held, List<StackTraceElement> stack, Age age) {}

  /**
   * Creates a watch that has found nothing.
   *
   * @param virtualThreads starts a virtual thread
   * @param instances passes on the context of each instance of the application's actors and handlers
   */
  public StallWatch(Ticker ticker, Executor virtualThreads, Consumer<BiConsumer<ThreadWork, Context>> instances) {
    this.ticker = ticker;
    this.virtual = new VirtualHolds(virtualThreads);
    this.instances = instances;
  }

  /** Returns what the last poll has found. */
  public StallFigures figures() {
    return figures;
  }

  /** Returns why the node cannot run turns, with the methods at fault; or null when it can. */
  public String whyNoTurns() {
    return whyNoTurns(figures);
  }

  private static String whyNoTurns(StallFigures found) {
    String methods = found.threads().stream().filter(HeldThread::stopsNode).map(HeldThread::method).distinct()
        .collect(Collectors.joining(", "));
    return found.noTurns() == null || methods.isEmpty() ? found.noTurns() : found.noTurns() + ", because of " + methods;
  }

  /** Looks at the threads once. */
  public void poll() {
    Map<Context, ThreadWork> onPlatform = new LinkedHashMap<>();
    Map<Context, ThreadWork> onVirtual = new LinkedHashMap<>();
    instances.accept((work, context) -> (context.threadingModel() == ThreadingModel.VIRTUAL_THREAD ? onVirtual
        : onPlatform).put(Contexts.original(context), work));
    List<Hold> ofVirtual = virtual.poll(onVirtual);
    standstill = virtual.moves() ? null : older(standstill);
    boolean noCarrier = standstill != null && standstill.reaches(HELD_MS);
    List<Hold> lasting = lasting(Stream.concat(platform.poll(onPlatform).stream(), ofVirtual.stream()
        .filter(hold -> !noCarrier || hold.kind().equals(HeldThread.CARRIER)))); // no sleep ends without a carrier
    boolean noLoop = onVirtual.isEmpty() && platform.queues() > 0 && platform.queues() == lasting.stream()
        .filter(hold -> hold.kind().equals(HeldThread.EVENT_LOOP) || ages.get(hold).reaches(WAITING_MS)).count();
    Predicate<Hold> atFault = hold -> noLoop || noCarrier && hold.kind().equals(HeldThread.CARRIER);
    List<Finding> findings = new ArrayList<>();
    lasting.stream().sorted(Comparator.comparing((Hold hold) -> !atFault.test(hold))
            .thenComparing(hold -> hold.kind().equals(HeldThread.WAITING)))
        .map(hold -> findingOf(hold, List.of(hold.thread().getStackTrace()), ages.get(hold), atFault.test(hold)))
        .filter(Objects::nonNull).limit(HeldThread.MAX_NAMED).forEach(findings::add);
    if (noCarrier) {
      findings.addAll(0, strangers());
    } else {
      dumped = null;
      mounted = Map.of();
    }
    publish(noCarrier ? NO_CARRIER : noLoop ? NO_LOOP : null, findings);
  }

  private Age older(Age before) {
    Age age = before == null ? new Age() : before;
    age.polls = Math.min(age.polls + 1, LEAST_POLLS);
    return age;
  }

  /** Takes the holds of this poll, and returns those that are old enough to be named. */
  private List<Hold> lasting(Stream<Hold> holds) {
    Map<Hold, Age> now = new LinkedHashMap<>();
    holds.forEach(hold -> now.computeIfAbsent(hold, any -> older(ages.get(hold))));
    ages = now;
    return now.keySet().stream()
        .filter(hold -> now.get(hold).reaches(hold.kind().equals(HeldThread.WAITING) ? WAITING_MS : HELD_MS)).toList();
  }

  /** Returns the code that has a carrier and belongs to no instance: the application's own, or an undeployed one's. */
  private List<Finding> strangers() {
    if (dumped == null || dumped.ms() >= DUMP_MS) {
      dumped = new Age();
      mounted = new HashMap<>(MountedThreads.stacks());
    }
    ages.keySet().stream().filter(hold -> hold.kind().equals(HeldThread.CARRIER))
        .forEach(own -> mounted.remove(own.thread().threadId()));
    Hold unknown = new Hold(HeldThread.CARRIER, null, null, null, null);
    return mounted.values().stream().map(stack -> findingOf(unknown, stack, standstill, true))
        .filter(Objects::nonNull).limit(HeldThread.MAX_NAMED).toList();
  }

  /** Returns null for a thread without code of the application, as one that gets no processor. */
  private static Finding findingOf(Hold hold, List<StackTraceElement> stack, Age age, boolean atFault) {
    ApplicationFrames frames = ApplicationFrames.of(stack);
    return frames == null ? null : new Finding(new HeldThread(hold.kind(), frames.method(), frames.place(), hold.work(),
        hold.partition(), age.ms(), atFault), stack, age);
  }

  /** Logs last, because a logger may wait for a lock. */
  private void publish(String noTurns, List<Finding> findings) {
    StallFigures before = figures;
    figures = new StallFigures(noTurns, findings.stream().map(Finding::held).toList());
    List<Finding> fresh = findings.stream().filter(finding -> !finding.age().logged).toList();
    for (Finding finding : fresh) {
      finding.age().logged = true;
      Throwable place = new IllegalStateException("the thread is here");
      place.setStackTrace(finding.stack().toArray(StackTraceElement[]::new));
      String partition = finding.held().partition();
      lines.write(ticker.nanos(), more -> LOG.warn("A thread is held: {}{}{}", finding.held().describe(),
          partition == null ? "" : ", for partition " + partition, more, place));
    }
    if (noTurns != null && before.noTurns() == null) {
      LOG.error("This node cannot run turns, and is not ready: {}", whyNoTurns(figures));
    } else if (noTurns == null && before.noTurns() != null) {
      LOG.warn("This node runs turns again");
    }
  }
}
