package io.borough.impl.client.bus;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.HandlerMessages.RunPlace;
import io.borough.options.BusOptions;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Passes the sends of one address on in their order, no faster than their partitions take them: the event bus has no
 * backpressure. A request waits behind the sends to its partition. Only at a sequential or idempotent address does it
 * wait for their outcome too, because the handler of a send may be who asks.
 *
 * <p>Each partition has a window of open sends. Sends that the router retries may pass each other, so the window begins
 * at one where a retry is likely, and grows with each quick outcome. The partitions share the places of a
 * {@link SendWindow}, and the bytes of the node's {@link SendMemory}.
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
  /** A partition that is not prompt opens no further send while open ones take this part of the memory. */
  private static final double UNPROVEN_BYTES = 0.5;
  /** The waits after {@code OVERLOADED}, which says that the send has had no effect, and after a broken run. */
  private static final Backoff BACKOFF = new Backoff(10, 500);

  private final Context context;
  private final BusHost host;
  private final BusOptions options;
  private final SendMemory nodeMemory;
  private final SendMemory.Address memory;
  private final SendWindow places;
  private final Map<String, Line> lines = new LinkedHashMap<>(); // by partition, while it has sends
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

  /**
   * An attempt in flight.
   *
   * @param inRun null unless sends are repeated
   * @param refusalsBefore those of the whole queue when the attempt began
   */
  private record Attempt(Item item, SendWindow.Place place, SendRun<Item>.Attempt inRun, long begunNanos,
      long refusalsBefore) {}

  SendQueue(Context context, BusHost host, BusOptions options, SendMemory nodeMemory) {
    this.context = context;
    this.host = host;
    this.options = options;
    this.nodeMemory = nodeMemory;
    this.memory = nodeMemory.address(options.getMaxQueuedBytes());
    this.places = new SendWindow(context, host.ticker(), memory, host.maxInFlight(), options.getTimeoutMs());
  }

  /**
   * Returns the outcome of a message. Throws {@code OVERLOADED} when it does not fit. The outcome fails with that code
   * when the message gives way to a later one.
   */
  Future<Payload> add(BusRequest request, boolean isSend) {
    Line present = lines.get(request.partition());
    if (!isSend && (present == null || present.waiting.isEmpty() && present.passesRequests())) {
      return host.request(request);
    }
    long bytes = request.heldBytes();
    Line line = present != null ? present : new Line(request.partition());
    if (!line.share.reserve(bytes)) {
      throw memory.full();
    }
    lines.put(request.partition(), line);
    Promise<Payload> outcome = Promise.promise();
    outcome.future().onComplete(done -> line.share.release(bytes));
    line.enqueue(
        new Item(nodeMemory.nextSequence(), request, isSend, bytes, CallerContext.of(context.owner()), outcome, null));
    line.proceed();
    return outcome.future();
  }

  /** Fails what waits, and retries nothing any more. */
  void close(BoroughException failure) {
    closed = failure;
    for (Line line : List.copyOf(lines.values())) {
      while (!line.waiting.isEmpty()) {
        line.dequeue(line.waiting.first()).outcome().fail(failure);
      }
      line.update();
    }
    lines.clear();
  }

  private long msSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(host.ticker().nanos() - nanos);
  }

  /** The messages to one partition. */
  private final class Line {
    private final String partition;
    private final boolean hasTurns;
    private final int maxWindow;
    private final NavigableSet<Item> waiting = new TreeSet<>(Comparator.comparingLong(Item::sequence));
    private final SendRun<Item> run; // null unless sends are repeated
    private final SendMemory.Share share = memory.share(this::giveWaySoon);
    private final SendWindow.Claim claim = places.claim(this::sendNext);
    private int window;
    private int open;
    private long openBytes;
    private long waitingBytes;
    private long requestBytes; // of the requests that have left the queue, and have no answer yet
    private int overloadCount; // in a row
    private boolean paused;

    Line(String partition) {
      this.partition = partition;
      this.hasTurns = host.hasTurns(partition);
      int slots = Math.max(1, host.maxInFlight() / 2);
      this.run = options.isIdempotent() && !hasTurns ? new SendRun<>(host::newRun, this::finish) : null;
      this.maxWindow = options.isSequential() ? 1 : hasTurns ? Math.min(TURN_WINDOW, slots) : slots;
      this.window = !hasTurns && host.knowsLeader(partition) ? maxWindow : 1; // handlers may wait for each other
    }

    boolean passesRequests() {
      return open == 0 || !options.isSequential() && !options.isIdempotent();
    }

    /** Returns whether the next message is a send that lacks only a place. */
    private boolean maySend() {
      return !waiting.isEmpty() && waiting.first().isSend() && !paused && (run == null || !run.isBroken())
          && (open == 0 || hasRoomFor(waiting.first()));
    }

    /** Asks anew for actors, because they may be deployed while the sends of an idempotent address wait for them. */
    private boolean hasRoomFor(Item next) {
      return (run == null ? open : run.open()) < window && !(options.isIdempotent() && host.hasTurns(partition))
          && openBytes + next.bytes() <= MemoryPlan.actorQueueBytes(nodeMemory.budgetBytes()) / 2
          && (claim.isPrompt() || memory.mayOpen(next.bytes(), UNPROVEN_BYTES));
    }

    void enqueue(Item item) {
      waiting.add(item);
      waitingBytes += item.bytes();
    }

    Item dequeue(Item item) {
      waiting.remove(item);
      waitingBytes -= item.bytes();
      return item;
    }

    void proceed() {
      update();
      places.proceed();
    }

    /** Sends the requests that are next, and notes whether a send may follow. */
    void update() {
      while (!waiting.isEmpty() && !waiting.first().isSend() && passesRequests()) {
        sendRequest(dequeue(waiting.first()));
      }
      Item next = waiting.isEmpty() ? null : waiting.first();
      share.report(new SendMemory.Use(waitingBytes, next == null ? 0 : next.sequence(), openBytes,
          run == null ? 0 : run.succeededBytes()));
      if (maySend()) {
        claim.setReady(next.bytes());
      } else {
        claim.setIdle();
      }
      if (next == null && open == 0) {
        lines.remove(partition, this);
      }
      assert share.heldBytes() == waitingBytes + openBytes + requestBytes + (run == null ? 0 : run.endedBytes())
          || broken("a partition's messages have reserved " + share.heldBytes() + " bytes, of which " + waitingBytes
              + " wait and " + (openBytes + requestBytes) + " are open");
      assert claim.taken() == open + (paused ? 1 : 0)
          || broken("a partition has " + claim.taken() + " places for " + open + " open sends");
      assert open > 0 || run == null || run.endedBytes() == 0 || broken("a run keeps sends behind no open one");
    }

    private void sendRequest(Item request) {
      requestBytes += request.bytes();
      send(request, null).onComplete(done -> {
        requestBytes -= request.bytes();
        request.outcome().handle(done);
      });
    }

    private void sendNext(SendWindow.Place place) {
      Item next = dequeue(waiting.first());
      Item item = next.deadline() != null ? next
          : next.until(Deadline.after(host.ticker(), next.request().options().getTimeoutMs()));
      count(item, 1);
      Attempt attempt = new Attempt(item, place, run == null ? null : run.begin(item, item.bytes()),
          host.ticker().nanos(), refusals);
      send(item, run == null ? null : attempt.inRun().place()).onComplete(done -> ended(attempt, done));
      update();
    }

    private void ended(Attempt attempt, AsyncResult<Payload> done) {
      Item item = attempt.item();
      count(item, -1);
      boolean refused = done.failed() && Failures.of(done.cause()).code() == ErrorCode.OVERLOADED;
      refusals += refused ? 1 : 0;
      boolean again = closed == null && (run == null ? refused && item.deadline().remainingMs() > BACKOFF.maxMs()
          : done.failed() && isRepeatedInRun(attempt, done.cause()));
      adapt(attempt, done.succeeded(), again);
      if (done.succeeded()) {
        attempt.place().succeeded();
      }
      if (again) {
        host.traffic().resent(partition, Failures.of(done.cause()).code());
      }
      if (run != null) {
        endInRun(attempt, done, again);
      } else if (again) {
        repeat(item);
      } else {
        item.outcome().handle(done);
      }
      if (run == null ? again : run.settle(this::repeat)) {
        pause(attempt.place());
      } else {
        attempt.place().free();
      }
      proceed();
    }

    /** One instance may take a whole run, so a send may spend its time behind earlier ones that all succeed. */
    private boolean isRepeatedInRun(Attempt attempt, Throwable cause) {
      return SendRun.isInterruption(cause) && attempt.inRun().isRepeatable()
          && (!attempt.item().deadline().hasPassed() || run.isAdvancing());
    }

    /** Adapts the partition's window and the common one to the end of an attempt. */
    private void adapt(Attempt attempt, boolean succeeded, boolean again) {
      long tookMs = msSince(attempt.begunNanos());
      long timeoutMs = attempt.item().request().options().getTimeoutMs();
      boolean early = tookMs < timeoutMs / 3;
      boolean barely = tookMs > timeoutMs / 4 * 3; // the next one may be refused too late to be repeated
      claim.setPrompt(early && !again);
      if (!again) {
        overloadCount = 0;
        window = hasTurns && tookMs >= SLOW_MS ? Math.max(1, window / 2) : Math.min(maxWindow, window + 1);
        places.resize(early ? 1 : succeeded && barely || refusals > attempt.refusalsBefore() ? -1 : 0);
      }
    }

    private void endInRun(Attempt attempt, AsyncResult<Payload> done, boolean again) {
      if (again) {
        attempt.inRun().interrupt();
      } else if (done.succeeded()) {
        attempt.inRun().succeed(Deadline.after(host.ticker(), attempt.item().request().options().getTimeoutMs() / 2));
      } else {
        attempt.inRun().fail();
        attempt.item().outcome().fail(done.cause());
      }
    }

    /** Nobody reads the reply to a send, so a run keeps none. */
    private void finish(Item succeeded) {
      succeeded.outcome().complete();
    }

    private void repeat(Item item) {
      if (closed == null) {
        enqueue(item);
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
      openBytes += change * item.bytes();
    }

    /** The partition keeps a place, or refusals would begin the deadlines of all sends. */
    private void pause(SendWindow.Place place) {
      window = 1;
      if (paused) {
        place.free();
      } else {
        paused = true;
        Contexts.setTimer(context, BACKOFF.delayMs(overloadCount++), over -> resume(place));
      }
    }

    private void resume(SendWindow.Place kept) {
      paused = false;
      if (maySend()) {
        sendNext(kept);
      } else {
        kept.free();
      }
      proceed();
    }

    /** Thread: any. */
    private void giveWaySoon(long bytes) {
      CallerContext.run(context, () -> giveWay(bytes));
    }

    /** Drops the latest messages, so that those that remain have no gap. */
    private void giveWay(long bytes) {
      if (run != null) {
        run.releaseSucceeded();
        if (run.settle(this::repeat)) {
          window = 1;
        }
      }
      for (long left = bytes; left > 0 && !waiting.isEmpty();) {
        Item latest = dequeue(waiting.last());
        left -= latest.bytes();
        latest.outcome().fail(memory.full());
      }
      proceed();
    }
  }
}
