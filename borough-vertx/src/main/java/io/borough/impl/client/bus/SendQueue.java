package io.borough.impl.client.bus;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.HandlerMessages.RunPlace;
import io.borough.options.BusOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * Passes the sends of one address on in their order, no faster than their partitions take them: the event bus has no
 * backpressure. A request waits behind the sends to its partition. Only at a sequential or idempotent address does it
 * wait for their outcome too, because the handler of a send may be who asks.
 *
 * <p>Each partition has a window of open sends. Sends that the router retries may pass each other, so the window begins
 * at one where a retry is likely, and grows with each quick outcome. All partitions together have a window too, which
 * shrinks while leaders refuse sends and the others take a third of their time. Slow sends alone are no overload.
 *
 * <p>An idempotent address repeats its sends to a handler as a {@link SendRun}. The router repeats those to an actor,
 * which take effect once and so cannot go back: they keep their order by a window of one.
 *
 * <p>Thread: the endpoint's.
 */
final class SendQueue {
  /** Fills an entry of the log, and leaves most of an actor's queue to other callers. */
  private static final int TURN_WINDOW = 64;
  /** The window shrinks when turns take longer, so that sends wait here, where their deadline has not begun. */
  private static final long SLOW_MS = 3_000;
  /** The least window of all partitions together. */
  private static final int LEAST_TOTAL_WINDOW = 64;
  /** The waits after {@code OVERLOADED}, which says that the send has had no effect, and after a broken run. */
  private static final Backoff BACKOFF = new Backoff(10, 500);

  private final Context context;
  private final BusHost host;
  private final BusOptions options;
  private final ByteBudget.Account account;
  private final Map<String, Line> lines = new LinkedHashMap<>(); // by partition, while it has sends
  private final Set<Line> ready = new LinkedHashSet<>(); // these wait only until fewer sends are open
  private long heldBytes;
  private long sequence;
  private int openCount;
  private int pausedCount; // of lines; each keeps a place, or refusals would begin the deadlines of all sends
  private int totalWindow;
  private long refusals; // so far
  private BoroughException closed; // null while the queue is open

  /**
   * A message, with the context that has its trace. Its deadline is null before the first attempt, and ends its
   * retries. Each attempt has the whole timeout, because a leader would refuse one with less time again.
   */
  private record Item(long sequence, BusRequest request, boolean isSend, long bytes, Context context,
      Promise<Payload> outcome, Deadline deadline) {
    Item until(Deadline end) {
      return new Item(sequence, request, isSend, bytes, context, outcome, end);
    }
  }

  SendQueue(Context context, BusHost host, BusOptions options, ByteBudget.Account account) {
    this.context = context;
    this.host = host;
    this.options = options;
    this.account = account;
    this.totalWindow = maxTotalWindow();
  }

  /** Returns the outcome of a message. Throws {@code OVERLOADED} when it does not fit. */
  Future<Payload> add(BusRequest request, boolean isSend) {
    Line line = lines.get(request.partition());
    if (!isSend && (line == null || line.waiting.isEmpty() && line.passesRequests())) {
      return host.request(request);
    }
    long bytes = request.heldBytes();
    if (heldBytes > 0 && heldBytes + bytes > options.getMaxQueuedBytes() || !account.tryReserve(bytes)) {
      throw ErrorCode.OVERLOADED.failure("the message was dropped, because unfinished sends take " + heldBytes
          + " bytes of this address's maxQueuedBytes, and " + account.reserved() + " of the " + account.maxBytes()
          + " bytes that the node's budget has for all addresses; Borough.sender has backpressure");
    }
    heldBytes += bytes;
    Promise<Payload> outcome = Promise.promise();
    outcome.future().onComplete(done -> {
      heldBytes -= bytes;
      account.release(bytes);
    });
    line = lines.computeIfAbsent(request.partition(), Line::new);
    line.waiting.add(new Item(sequence++, request, isSend, bytes, CallerContext.of(context.owner()), outcome, null));
    proceed(line);
    return outcome.future();
  }

  /** Fails what waits, and retries nothing any more. */
  void close(BoroughException failure) {
    closed = failure;
    for (Line line : lines.values()) {
      while (!line.waiting.isEmpty()) {
        line.waiting.remove().outcome().fail(failure);
      }
    }
    lines.clear();
    ready.clear();
  }

  /** Sends leave a quarter of a leader's slots to requests. */
  private int maxTotalWindow() {
    return Math.max(1, host.maxInFlight() / 4 * 3);
  }

  /** Lets the partitions send in turns. */
  private void proceed(Line changed) {
    changed.update();
    while (!ready.isEmpty() && openCount + pausedCount < totalWindow) {
      Line next = ready.iterator().next();
      ready.remove(next);
      next.sendNext();
      next.update();
    }
  }

  /** The messages to one partition. */
  private final class Line {
    private final String partition;
    private final boolean hasTurns;
    private final int maxWindow;
    private final Queue<Item> waiting = new PriorityQueue<>(2, Comparator.comparingLong(Item::sequence));
    private final SendRun<Item> run; // null unless sends are repeated
    private int window;
    private int open;
    private long openBytes;
    private int overloadCount; // in a row
    private boolean paused;

    Line(String partition) {
      this.partition = partition;
      this.hasTurns = host.hasTurns(partition);
      int slots = Math.max(1, host.maxInFlight() / 2);
      this.run = options.isIdempotent() && !hasTurns ? new SendRun<>(host) : null;
      this.maxWindow = options.isSequential() ? 1 : hasTurns ? Math.min(TURN_WINDOW, slots) : slots;
      this.window = !hasTurns && host.knowsLeader(partition) ? maxWindow : 1; // handlers may wait for each other
    }

    boolean passesRequests() {
      return open == 0 || !options.isSequential() && !options.isIdempotent();
    }

    /** Asks anew for actors, because they may be deployed while the sends of an idempotent address wait for them. */
    private boolean hasRoom() {
      return open < window && !(options.isIdempotent() && host.hasTurns(partition));
    }

    /** Sends the requests that are next, and notes whether a send may follow. */
    void update() {
      while (!waiting.isEmpty() && !waiting.peek().isSend() && passesRequests()) {
        Item request = waiting.remove();
        send(request, null).onComplete(request.outcome());
      }
      boolean mayFollow = !waiting.isEmpty() && waiting.peek().isSend() && !paused && (run == null || !run.isBroken());
      if (mayFollow && (open == 0 || hasRoom()
          && openBytes + waiting.peek().bytes() <= MemoryPlan.actorQueueBytes(account.budgetBytes()) / 2)) {
        ready.add(this);
      } else {
        ready.remove(this);
      }
      if (waiting.isEmpty() && open == 0) {
        lines.remove(partition, this);
      }
    }

    void sendNext() {
      Item next = waiting.remove();
      Item item = next.deadline() != null ? next
          : next.until(Deadline.after(host.ticker(), next.request().options().getTimeoutMs()));
      Deadline slow = Deadline.after(host.ticker(), SLOW_MS);
      Deadline early = Deadline.after(host.ticker(), item.request().options().getTimeoutMs() / 3);
      long refusalsBefore = refusals;
      count(item, 1);
      SendRun<Item>.Attempt attempt = run == null ? null : run.begin(item);
      send(item, attempt == null ? null : attempt.place()).onComplete(done -> {
        count(item, -1);
        boolean refused = done.failed() && Failures.of(done.cause()).code() == ErrorCode.OVERLOADED;
        refusals += refused ? 1 : 0;
        boolean again = lines.get(partition) == this && (run == null
            ? refused && item.deadline().remainingMs() > BACKOFF.maxMs()
            : done.failed() && SendRun.isInterruption(done.cause()) && !item.deadline().hasPassed());
        if (!again) {
          overloadCount = 0;
          window = hasTurns && slow.hasPassed() ? Math.max(1, window / 2) : Math.min(maxWindow, window + 1);
          int change = !early.hasPassed() ? 1 : refusals > refusalsBefore ? -1 : 0;
          totalWindow = Math.min(maxTotalWindow(), Math.max(LEAST_TOTAL_WINDOW, totalWindow + change));
        }
        if (attempt != null) {
          attempt.end(done, again);
          if (run.settle((finished, result) -> finished.outcome().handle(result), this::repeat)) {
            pause();
          }
        } else if (again) {
          repeat(item);
          pause();
        } else {
          item.outcome().handle(done);
        }
        proceed(this);
      });
    }

    private void repeat(Item item) {
      if (closed == null) {
        waiting.add(item);
      } else {
        item.outcome().fail(closed);
      }
    }

    /** Completes in a later task, so that a long line of quick failures does not fill the stack. */
    private Future<Payload> send(Item item, RunPlace place) {
      return CallerContext.later(item.context(),
          Contexts.call(item.context(), () -> host.request(item.request(), place)));
    }

    private void count(Item item, int change) {
      open += change;
      openCount += change;
      openBytes += change * item.bytes();
    }

    private void pause() {
      window = 1;
      if (!paused) {
        paused = true;
        pausedCount++;
        Contexts.setTimer(context, BACKOFF.delayMs(overloadCount++), over -> {
          paused = false;
          pausedCount--;
          update();
          if (ready.remove(this)) { // in the place that it has kept
            sendNext();
          }
          proceed(this);
        });
      }
    }
  }
}
