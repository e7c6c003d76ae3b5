package io.borough.verticles.actor.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.BoroughException;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.outbox.OutboxMessages.Deliver;
import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.message.timer.TimerMessages.TimerFired;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.Ids;
import io.borough.testing.ManualTicker;
import io.borough.verticles.TestInbound;
import io.borough.verticles.admission.RequestLimit;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Takes random steps with the queue, the slots, the batches and the memory of requests, and compares with a model. */
public final class QueueWalks {
  private static final int STEPS = 200;
  private static final ShardId SHARD = ShardId.of(1);
  private static final LeaderHint LEADER = new LeaderHint(SHARD, Ids.nodeId("n1"), 7);
  private static final BoroughException FAILURE = RequestSlots.exhausted();

  private final Random random;
  private final ManualTicker ticker;

  private QueueWalks(Random random) {
    this.random = random;
    this.ticker = new ManualTicker(random.nextLong());
  }

  public static void run(Random random) {
    QueueWalks walks = new QueueWalks(random);
    walks.queue();
    List.of(1, 2, 7, 12).forEach(walks::slots);
    for (int size = 1; size < 9; size++) {
      walks.timers(size);
      walks.messages(size);
    }
    walks.replies();
  }

  private <M extends WireMessage> Inbound<M> inbound(M message, long ms) {
    return new TestInbound<>(message, Ids.busId("a"), ticker.nanos() + ms * 1_000_000, Promise.promise(), ticker);
  }

  private static Future<WireMessage> answerOf(TurnRequest request) {
    return ((TestInbound<?>) request.inbound()).answer().future();
  }

  private TurnRequest request() {
    PayloadParts body = new PayloadParts(0, "", Buffer.buffer("x".repeat(random.nextInt(9))), List.of(), List.of());
    HandlerRequest sent = new HandlerRequest(SHARD, "p", body, Buffer.buffer(), false, true, List.of());
    return new TurnRequest(inbound(sent, random.nextInt(40)), sent, LEADER, random.nextBoolean(), false);
  }

  private TurnRequest dueTimers(int count) {
    List<DueTimer> due = Collections.nCopies(count, new DueTimer("p", Buffer.buffer("t"), 1));
    return TurnRequest.ofTimers(inbound(new FireTimer(SHARD, "p", due, 5, false), 60_000), LEADER);
  }

  private void queue() {
    AtomicInteger waiting = new AtomicInteger();
    RequestQueue queue = new RequestQueue(waiting::addAndGet);
    LinkedList<TurnRequest> ordered = new LinkedList<>();
    LinkedList<TurnRequest> aside = new LinkedList<>();
    LinkedList<TurnRequest> deferred = new LinkedList<>();
    List<List<TurnRequest>> parts = List.of(deferred, aside, ordered);
    List<TurnRequest> all = List.of();
    for (int step = 0; step < 2 * STEPS; step++) {
      TurnRequest fresh = request();
      TurnRequest any = all.isEmpty() ? null : all.get(random.nextInt(all.size()));
      List<TurnRequest> gone = new ArrayList<>();
      switch (random.nextInt(any == null ? 5 : 14)) {
        case 0, 1, 2 -> {
          queue.add(fresh);
          ordered.add(fresh);
        }
        case 3 -> {
          queue.addFirst(fresh);
          ordered.addFirst(fresh);
        }
        case 4 -> {
          queue.defer(fresh);
          deferred.add(fresh);
        }
        case 5 -> assertThat(queue.poll()).as("the next request").isSameAs(ordered.poll());
        case 6 -> assertThat(queue.pollAside()).as("the next read").isSameAs(aside.poll());
        case 7, 8 -> {
          queue.setAside(TurnRequest::read);
          ordered.stream().filter(TurnRequest::read).forEach(aside::add);
          ordered.removeAll(aside);
        }
        case 9 -> {
          queue.takeBack();
          parts.forEach(List::clear);
          ordered.addAll(all);
        }
        case 10 -> {
          gone.add(all.get(all.size() - 1));
          assertThat(queue.pollLast()).as("the last request").isSameAs(gone.get(0));
        }
        case 11 -> {
          assertThat(queue.isDeferred(any)).as("whether a request is deferred").isEqualTo(deferred.contains(any));
          queue.remove(queue.find(each -> each == any));
          gone.add(any);
        }
        default -> {
          ticker.advanceMs(random.nextInt(5));
          all.stream().filter(each -> each.inbound().expiresWithin(0)).forEach(gone::add);
          assertThat(Set.copyOf(queue.pollExpired(ticker.nanos()))).as("the expired").isEqualTo(Set.copyOf(gone));
        }
      }
      parts.forEach(part -> part.removeAll(gone));
      all = parts.stream().flatMap(List::stream).toList();
      assertThat(Arrays.asList(queue.size(), waiting.get(), queue.bytes(), queue.hasReads(), queue.hasAside(),
          queue.peek(), queue.peekAside(), queue.peekExclusive())).as("the state of a queue")
          .isEqualTo(Arrays.asList(all.size(), all.size(), all.stream().mapToLong(TurnRequest::bytes).sum(),
              all.stream().anyMatch(TurnRequest::read), all.size() > ordered.size(), ordered.peek(), aside.peek(),
              ordered.stream().filter(each -> !each.read()).findFirst().orElse(null)));
    }
  }

  /** The queue of a partition whose requests do not expire. */
  private static final class Line implements RequestSlots.Queue {
    private final LinkedList<TurnRequest> requests = new LinkedList<>();
    private final TakenRequests taken;

    Line(TakenRequests taken) {
      this.taken = taken;
    }

    @Override
    public int waiting() {
      return requests.size();
    }

    @Override
    public void failExpired() {}

    @Override
    public void failLast(BoroughException failure) {
      TurnRequest last = requests.removeLast();
      taken.fail(last, failure);
      assertThat(answerOf(last).cause()).as("the failure of a queued request").isSameAs(failure);
    }
  }

  /** Triggers get half of the slots. A request without a slot takes one of the longest queue, if that is fairer. */
  private void slots(int most) {
    RequestSlots slots = new RequestSlots(new RequestLimit(most, 0));
    TakenRequests taken = new TakenRequests(slots, new ReplyMemory(null, ticker), ticker.environment(), () -> "node");
    List<Line> lines = Stream.generate(() -> new Line(taken)).limit(random.nextInt(2, 8)).toList();
    Supplier<Stream<TurnRequest>> held = () -> lines.stream().flatMap(line -> line.requests.stream());
    for (int step = 0; step < STEPS / 2; step++) {
      Line own = lines.get(random.nextInt(lines.size()));
      if (own.waiting() > 0 && random.nextInt(3) == 0) {
        own.failLast(FAILURE);
        continue;
      }
      TurnRequest request = random.nextBoolean() ? dueTimers(1) : request();
      boolean may = request.trigger() == null
          || held.get().filter(each -> each.trigger() != null).count() < Math.max(1, most / 2);
      boolean takes = may && held.get().count() < most;
      assertThat(slots.tryTake(request)).as("whether a slot of %d is free", most).isEqualTo(takes);
      if (!takes) {
        int length = lines.stream().mapToInt(Line::waiting).max().orElseThrow();
        List<Line> longest = lines.stream().filter(line -> line.waiting() == length).toList();
        takes = may && (own.waiting() == 0 || own.waiting() + 1 < length);
        assertThat(slots.mayContend()).as("whether a lone request may contend").isTrue();
        assertThat(slots.contend(request, own.waiting() == 0 ? null : own)).as("a contest's outcome").isEqualTo(takes);
        assertThat(longest).as("the losers").filteredOn(line -> line.waiting() < length).hasSize(takes ? 1 : 0);
      }
      if (takes && taken.admit(request)) {
        own.requests.add(request);
        slots.queued(own);
      }
    }
    assertThat(IntStream.range(0, 2 * most).filter(each -> slots.mayContend())).as("the contenders").hasSize(most);
    taken.stop();
    assertThat(held.get().allMatch(each -> answerOf(each).failed() == (each.trigger() != null)))
        .as("whether a stop fails the batches of triggers").isTrue();
    lines.stream().filter(line -> line.waiting() > 0).map(line -> line.requests.removeLast()).forEach(taken::answered);
    TurnRequest late = request();
    assertThat(slots.tryTake(late)).as("whether an answer frees a slot").isTrue();
    assertThat(taken.admit(late)).as("whether a stopped runner admits a request").isFalse();
  }

  /** A batch runs its timers in order for a second, and none after a refusal. It is answered after its last turn. */
  private void timers(int size) {
    TurnRequest request = dueTimers(size);
    TimerBatch batch = ((TimerBatch.Item) request.trigger()).batch();
    List<Integer> outcomes = new ArrayList<>(Collections.nCopies(size, TimerFired.NOT_RUN));
    long elapsedMs = 0;
    boolean refused = false;
    boolean goesOn = true;
    for (int index = 0, next; goesOn; index = next) {
      next = Math.min(size, index + random.nextInt(1, 3));
      elapsedMs += pass();
      goesOn = next < size && elapsedMs <= 1_000 && !refused;
      assertThat(batch.nowMs()).as("the time of a batch").isEqualTo(5 + elapsedMs);
      assertThat(List.of(batch.tryQueue(next), batch.tryQueue(next))).as("queued").isEqualTo(List.of(goesOn, false));
      boolean stores = random.nextInt(4) > 0;
      refused |= !stores;
      Collections.fill(outcomes.subList(index, next), stores ? index : TimerFired.NOT_RUN);
      assertThat(stores ? batch.stored(index, next - index, index) : request.trigger().refused(FAILURE))
          .as("whether a batch of timers has ended").isEqualTo(answerOf(request).isComplete()).isEqualTo(!goesOn);
    }
    assertThat(answerOf(request).result()).as("the answer to timers")
        .isEqualTo(Collections.frequency(outcomes, TimerFired.NOT_RUN) == size ? null : new TimerFired(outcomes));
  }

  /** The same holds for messages, whose time counts from their first turn. Those up to a sender's mark do not run. */
  private void messages(int size) {
    List<String> senders = random.ints(size, 0, 3).sorted().mapToObj(sender -> "s" + sender).toList();
    List<QueuedMessage> all = IntStream.range(0, size)
        .mapToObj(index -> new QueuedMessage(senders.get(index), index + 1, Buffer.buffer(), null)).toList();
    TurnRequest request = TurnRequest.ofMessages(inbound(new Deliver(SHARD, "p", all), 60_000), LEADER);
    Delivered expected = new Delivered(new ArrayList<>(Collections.nCopies(size, false)), new ArrayList<>());
    ticker.advanceMs(2_000);
    long elapsedMs = 0;
    for (MessageBatch.Item item = (MessageBatch.Item) request.trigger(), following; item != null; item = following) {
      int index = item.index();
      item.batch().begin();
      elapsedMs += pass();
      assertThat(item.predecessor()).as("a predecessor")
          .isEqualTo(senders.indexOf(senders.get(index)) < index ? index : 0);
      int mark = index + random.nextInt(1, 4);
      int next = Math.min(mark, senders.lastIndexOf(senders.get(index)) + 1);
      following = item.batch().following(item, mark);
      assertThat(following).as("the next message")
          .isEqualTo(next < size && elapsedMs <= 1_000 ? new MessageBatch.Item(item.batch(), next) : null);
      assertThat(item.batch().following(item, Long.MAX_VALUE)).as("a second successor of a message").isNull();
      DeliveryFailure failure = random.nextInt(4) == 0 ? new DeliveryFailure(index + 1, 1, "", null) : null;
      Stream.ofNullable(failure).forEach(expected.failures()::add);
      Collections.fill(expected.arrived().subList(index, next), failure == null);
      assertThat(failure == null ? item.batch().stored(item, mark) : item.batch().failed(failure))
          .as("whether a batch of messages has ended").isEqualTo(following == null);
    }
    assertThat(answerOf(request).result()).as("the answer to messages").isEqualTo(expected);
  }

  private long pass() {
    long ms = 250L * random.nextInt(3);
    ticker.advanceMs(ms);
    return ms;
  }

  /** After replies of a seventh of a full budget, half of it takes four. Small replies or a pause end that limit. */
  private void replies() {
    ByteBudget budget = new ByteBudget(70_000);
    ReplyMemory memory = new ReplyMemory(() -> budget, ticker);
    budget.account(1).reserve(70_000);
    int[] calls = new int[6]; // by partition
    for (int step = 0; step < STEPS; step++) {
      int partition = random.nextInt(calls.length);
      int before = calls[partition];
      calls[partition] = random.nextInt(3) * random.nextInt(2);
      memory.countRunning(before, calls[partition]);
      ticker.advanceMs(random.nextInt(500));
      memory.replied(10_000);
      if (step > 30) {
        assertThat(List.of(memory.expectsCapacity(true), memory.expectsCapacity(false))).as("the forecast of replies")
            .containsExactly(IntStream.of(calls).filter(each -> each > 0).count() < 4, IntStream.of(calls).sum() < 4);
      }
    }
    assertThat(memory.mayHold(10_000)).as("whether a full budget holds a reply").isTrue();
    budget.account(1).reserve(70_000);
    assertThat(List.of(memory.mayHold(1_023), memory.mayHold(1_024))).as("overdrawn").containsExactly(true, false);
    budget.account(1).release(140_000);
    memory.countRunning(0, 100);
    IntStream.range(0, 30).forEach(each -> memory.replied(10_000));
    ticker.advanceMs(1_999);
    assertThat(memory.expectsCapacity(false)).as("the forecast after large replies that fit").isFalse();
    if (random.nextBoolean()) {
      ticker.advanceMs(2);
    } else {
      IntStream.range(0, 20).forEach(each -> memory.replied(0));
    }
    assertThat(memory.expectsCapacity(false)).as("the forecast after small replies or a pause").isTrue();
  }
}
