package io.borough.verticles.shard.write;

import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Scheduler;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.message.Ack;
import io.borough.impl.message.GatePermit;
import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.EndTurn;
import io.borough.impl.message.RaftMessages.TurnBegun;
import io.borough.impl.message.RaftMessages.TurnOutcomeRequest;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.options.RaftOptions;
import io.borough.testing.ManualTicker;
import io.borough.verticles.TestInbound;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.shard.read.RaftReplica;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives a {@link CommandBatcher} random writes, turns and results, and compares it with a model of plain lists. After
 * each step both have proposed the same entries and given the same answers. The batcher chooses whom a full queue
 * refuses, and the model checks that the choice is fair.
 */
public final class BatcherWalk {
  private static final ShardId SHARD = ShardId.of(1);
  private static final long MS = 1_000_000;
  private static final int LARGE_BYTES = 256 << 10;

  private final Random random;
  private final ManualTicker ticker = new ManualTicker();
  private final RaftOptions options = new RaftOptions();
  private final CommandBatcher batcher;
  private final int largeOneIn;
  private final TreeMap<Long, Runnable> timers = new TreeMap<>();
  private final Queue<InFlightEntry> proposed = new ArrayDeque<>();
  private final Queue<Write> overloaded = new ArrayDeque<>();
  private final Map<Promise<WireMessage>, String> expected = new LinkedHashMap<>(); // null while a call is open
  private final Deque<Write> queue = new ArrayDeque<>();
  private final List<Flight> flights = new ArrayList<>();
  private final Map<String, Gate> gates = new TreeMap<>();
  private final Map<String, GatePermit> permits = new HashMap<>(); // the last that each partition has got
  private final Map<String, Long> offers = new HashMap<>(); // 0 for a permit without one
  private final Map<String, Gate> begunByPermit = new TreeMap<>(); // turns of which the batcher does not know yet
  private final Map<String, Long> lastWrites = new HashMap<>();
  private final Map<String, Long> lastDirectWrites = new HashMap<>();
  private long queued;
  private long turns;
  private long lastMessageWrite;
  private int riderSweeps;
  private boolean hurried;
  private double usedProcessors; // 0 without many writes
  private long periodMs; // when the period of the load began
  private long writeMs; // for how long the writes of that period were in flight
  private int wanted; // by a gathering entry
  private long patienceMs;
  private long gathersUntilMs;
  private long gathersAtMostUntilMs;

  private static final class Write {
    private TestInbound<WriteRequest> call;
    private String partition;
    private boolean setsMark;
    private long number; // in the order of the queue; 0 while the write is held back

    String partition() {
      return partition;
    }

    int bytes() {
      return call.message().command().length + (number == 0 ? 0 : CommandBatch.lengthOf(null, 0));
    }

    boolean isUrgent() {
      return call.expiresWithin(500);
    }
  }

  private record Appended(InFlightEntry entry, long index, long term) implements AppendedEntries.Appended {}

  private record Flight(InFlightEntry entry, List<Write> writes, long first, long sentMs) {}

  private static final class Gate {
    private final Deque<Write> held = new ArrayDeque<>();
    private TestInbound<BeginTurn> begin;
    private TurnBegun begun;
    private long after;
    private long deadlineMs;
    private boolean isOpen;
  }

  private BatcherWalk(Random random) {
    this.random = random;
    largeOneIn = oneOf(2, 12, 100);
    options.setMaxEntriesInFlight(oneOf(1, 2, 3)).setMaxEntryCommands(oneOf(3, 60, 4_096, 4_096))
        .setMaxQueuedCommands(oneOf(8, 200, 1_000)).setMaxEntryBytes(oneOf(64 << 10, 1 << 20))
        .setMaxQueuedBytes(oneOf(128 << 10, 1 << 20));
    Scheduler scheduler = (ms, task) -> timers.put(nowMs() + ms, task);
    batcher = new CommandBatcher(options, () -> FeatureLevel.NEWEST, level -> true, () -> false, _ -> false,
        proposed::add, new EntryGathering(new WriteLoad(this::processors, Runnable::run, ticker), scheduler, ticker),
        new EntryOverlap(() -> 0), ticker);
  }

  /** Runs one walk. */
  public static void run(Random random) {
    BatcherWalk walk = new BatcherWalk(random);
    int burst = walk.oneOf(1, 8, 80, 80);
    for (int step = 0; step < 400; step++) {
      walk.step("p" + random.nextInt(4), burst);
      walk.compare();
    }
  }

  private int oneOf(int... values) {
    return values[random.nextInt(values.length)];
  }

  private long nowMs() {
    return ticker.nanos() / MS;
  }

  private double processors() {
    return nowMs() % 4 == 0 ? 0.7 : nowMs() % 4 == 1 ? 0.9 : 1;
  }

  private <M extends WireMessage> TestInbound<M> call(M message, long timeoutMs) {
    Promise<WireMessage> answer = Promise.promise();
    expected.put(answer, null);
    return new TestInbound<>(message, busId("a"), ticker.nanos() + timeoutMs * MS, answer, ticker);
  }

  /** Notes the answer of a call, of which only the first counts. */
  private <T> void expect(TestInbound<?> call, T answer) {
    expected.replace(call.answer(), null, answer.toString());
  }

  private void step(String partition, int burst) {
    Gate gate = gates.getOrDefault(partition, begunByPermit.get(partition));
    long turn = gate == null ? turns + 1 : gate.begun.turn() + oneOf(0, 0, 0, 0, 1);
    switch (random.nextInt(16)) {
      case 0, 1, 2 -> IntStream.range(0, waiting().count() > 150 ? 1 : oneOf(1, burst))
          .forEach(each -> write(partition, 0, each == 0));
      case 3 -> write(partition, oneOf(-1, -2, -2), true); // of the leader, and riders
      case 4, 5 -> write(partition, turn, true);
      case 6 -> {
        if (random.nextInt(4) == 0 || !beginByPermit(partition)) {
          begin(partition);
        }
      }
      case 7 -> end(partition, turn);
      case 8, 9, 10 -> {
        if (!flights.isEmpty()) {
          land(flights.remove(0));
        }
      }
      case 11 -> expire();
      case 12 -> disturb();
      default -> {
        ticker.advanceMs(oneOf(1, 1, 5, 5, 20, 100));
        while (timers.floorKey(nowMs()) != null) {
          timers.pollFirstEntry().getValue().run();
        }
        flush();
        return;
      }
    }
    batcher.flush();
    flush();
  }

  private void disturb() {
    hurried = random.nextInt(8) == 0;
    batcher.setHurried(hurried);
    flush();
    if (random.nextInt(6) == 0) {
      batcher.propose(timeMs -> new byte[0], () -> { });
      flights.add(new Flight(proposed.remove(), List.of(), Long.MAX_VALUE, nowMs()));
    } else if (random.nextInt(6) == 0) {
      revokePermits();
      batcher.failQueued(write -> write.fail(ErrorCode.NOT_LEADER.failure("deposed")));
      batcher.abandon(ErrorCode.LEADERSHIP_LOST.failure("deposed"));
      waiting().forEach(write -> expect(write.call, ErrorCode.NOT_LEADER));
      gates.values().forEach(gate -> expect(gate.begin, ErrorCode.NOT_LEADER));
      flights.forEach(flight -> flight.writes.forEach(write -> expect(write.call, ErrorCode.LEADERSHIP_LOST)));
      queue.clear();
      gates.clear();
      flights.clear();
    }
  }

  private boolean beginByPermit(String partition) {
    Gate gate = new Gate();
    BeginTurn asked = new BeginTurn(SHARD, partition, 1, false, oneOf(50, 300), random.nextBoolean());
    GatePermit permit = permits.get(partition);
    gate.begun = permit == null ? null : permit.tryBegin(asked.openMs(), asked.takesMessages());
    long offer = permit == null ? 0 : offers.getOrDefault(partition, 0L);
    assertThat(gate.begun).as("the turn of a permit")
        .isEqualTo(offer == 0 ? null
            : new TurnBegun(offer, lastDirectWrites.getOrDefault(partition, 0L), 1, 3, 2, permit));
    if (offer != 0) {
      gate.begin = new TestInbound<>(asked, busId("a"), 0, Promise.promise(), ticker);
      gate.deadlineMs = nowMs() + asked.openMs();
      gate.isOpen = true;
      offers.put(partition, 0L);
      begunByPermit.put(partition, gate);
    }
    return offer != 0;
  }

  /** Returns the gate of a partition that the batcher needs, or null. */
  private Gate gateOf(String partition) {
    Gate taken = begunByPermit.remove(partition);
    if (taken != null && taken.deadlineMs > nowMs()) {
      gates.put(partition, taken);
    } else if (!gates.containsKey(partition)) {
      offers.remove(partition);
    }
    return gates.get(partition);
  }

  private void revokePermits() {
    List.copyOf(begunByPermit.keySet()).forEach(this::gateOf);
    offers.clear();
  }

  private void finish(String partition, boolean inTerm) {
    Deque<Write> held = gates.remove(partition).held;
    if (inTerm && held.isEmpty()) {
      offers.replace(partition, ++turns);
    } else {
      offers.remove(partition);
      held.forEach(this::add);
    }
  }

  private void write(String partition, long turn, boolean mayBeOdd) {
    boolean setsMark = turn > 0 && random.nextBoolean();
    int bytes = mayBeOdd && random.nextInt(largeOneIn) == 0 ? oneOf(20_000, 40_000, 150_000, 300_000) : 0;
    Mutation change = setsMark ? new OutboxChange.SetMark("s", random.nextLong(1, Long.MAX_VALUE))
        : new Mutation.Put(Buffer.buffer().appendLong(random.nextLong()), Buffer.buffer(new byte[bytes]));
    WriteRequest request =
        new WriteRequest(SHARD, null, Command.of(partition, change).toBytes(), turn, turn > 0 ? oneOf(0, 100) : 0);
    Write write = new Write();
    write.call = call(request, mayBeOdd ? oneOf(70, 400, 520, 5_000, 5_000, 5_000, 5_000, 5_000) : 5_000);
    write.partition = partition;
    write.setsMark = setsMark;
    write.call.answer().future().onFailure(cause -> {
      if (((BoroughException) cause).code() == ErrorCode.OVERLOADED) {
        overloaded.add(write);
      }
    });
    batcher.add(write.call);
    add(write);
  }

  private void add(Write write) {
    if (CommandBatch.HEADER_BYTES + CommandBatch.lengthOf(null, write.bytes()) > options.getMaxEntryBytes()) {
      expect(write.call, ErrorCode.BATCH_TOO_LARGE);
    } else if (!makeRoom(write)) {
      expect(write.call, ErrorCode.OVERLOADED);
      if (write.call.message().turn() != 0) {
        revokePermits();
      }
    } else {
      admit(write, write.call.message().isOfLeader() ? null : gateOf(write.partition));
    }
  }

  private void admit(Write write, Gate gate) {
    WriteRequest request = write.call.message();
    if (request.turn() == 0 && gate != null) {
      gate.held.add(write);
      offers.remove(write.partition); // the permit stays revoked, also if the write expires or gives way
    } else if (request.turn() > 0 && (gate == null || !gate.isOpen || gate.begun.turn() != request.turn())) {
      expect(write.call, ErrorCode.NOT_LEADER);
    } else {
      write.number = ++queued;
      riderSweeps = request.isRider() && riders() == 0 ? 0 : riderSweeps;
      wanted = write.isUrgent() ? 0 : wanted;
      if (nowMs() < gathersUntilMs) {
        gathersUntilMs = Math.min(nowMs() + patienceMs, gathersAtMostUntilMs);
      }
      queue.add(write);
      lastMessageWrite = write.setsMark ? queued : lastMessageWrite;
      if (request.turn() >= 0) {
        lastWrites.put(write.partition, queued);
      }
      if (request.turn() == 0) {
        lastDirectWrites.put(write.partition, queued);
      } else if (request.nextMs() > 0) {
        gate.deadlineMs = nowMs() + request.nextMs();
      } else if (request.turn() > 0) {
        finish(write.partition, true);
      }
    }
  }

  private boolean makeRoom(Write write) {
    while (isFull(write.call.message().turn() == 0, CommandBatch.lengthOf(null, write.bytes()))) {
      Write refused = overloaded.poll();
      assertThat(refused).as("the write that a full queue refuses").isNotNull();
      double largest = waiting().map(Write::partition).distinct().filter(each -> waitingOf(each).size() > 1)
          .mapToDouble(this::shareOf).max().orElse(0);
      double share = shareOf(refused.partition);
      assertThat(share * (refused == write ? 4 : 2)).as("the share of a refused partition, times its leeway")
          .isGreaterThanOrEqualTo(largest);
      if (refused == write) {
        return false;
      }
      assertThat(share).as("the share of a partition that gives way").isGreaterThan(shareOf(write.partition));
      assertThat(waitingOf(refused.partition)).as("the writes of a partition that gives way").endsWith(refused);
      expect(refused.call, ErrorCode.OVERLOADED);
      queue.remove(refused);
      gates.values().forEach(gate -> gate.held.remove(refused));
    }
    return true;
  }

  private boolean isFull(boolean withHeld, int moreBytes) {
    List<Write> counted = (withHeld ? waiting() : queue.stream()).toList();
    return counted.size() >= options.getMaxQueuedCommands()
        || bytesOf(counted) + moreBytes > options.getMaxQueuedBytes();
  }

  private Stream<Write> waiting() {
    return Stream.concat(queue.stream(), gates.values().stream().flatMap(gate -> gate.held.stream()));
  }

  private List<Write> waitingOf(String partition) {
    return waiting().filter(write -> write.partition.equals(partition)).toList();
  }

  private double shareOf(String partition) {
    List<Write> writes = waitingOf(partition);
    return Math.max((double) writes.size() / options.getMaxQueuedCommands(),
        (double) bytesOf(writes) / options.getMaxQueuedBytes());
  }

  private static long bytesOf(Collection<Write> writes) {
    return writes.stream().mapToLong(Write::bytes).sum();
  }

  private long riders() {
    return queue.stream().filter(write -> write.call.message().isRider()).count();
  }

  private void begin(String partition) {
    if (isFull(false, 0)) {
      return;
    }
    Gate gate = new Gate();
    gate.begin = call(new BeginTurn(SHARD, partition, 1, false, oneOf(50, 300), random.nextBoolean()), oneOf(20, 300));
    batcher.begin(gate.begin, new TurnReadings(() -> 1, () -> 3, () -> 2));
    if (gateOf(partition) != null) {
      expect(gate.begin, ErrorCode.UNAVAILABLE);
    } else {
      gates.put(partition, gate);
      offers.put(partition, 0L);
      permits.remove(partition);
      gate.begin.answer().future().onSuccess(begun -> permits.put(partition, ((TurnBegun) begun).permit()));
      gate.begun = new TurnBegun(++turns, lastDirectWrites.getOrDefault(partition, 0L), 1, 3, 2);
      gate.after = lastWrites.getOrDefault(partition, 0L);
      gate.deadlineMs = gate.begin.deadlineNanos() / MS;
      open(gate);
    }
  }

  private void open(Gate gate) {
    if (!gate.isOpen && gate.after < oldest() && !gate.begin.expiresWithin(0)) {
      gate.isOpen = true;
      gate.deadlineMs = nowMs() + gate.begin.message().openMs();
      expect(gate.begin, gate.begun);
    }
  }

  private long oldest() {
    return flights.stream().mapToLong(Flight::first)
        .reduce(queue.isEmpty() ? Long.MAX_VALUE : queue.peek().number, Math::min);
  }

  private void end(String partition, long turn) {
    int term = oneOf(1, 1, 2);
    TestInbound<EndTurn> end = call(new EndTurn(SHARD, partition, turn), 5_000);
    batcher.end(end, term);
    if (gateOf(partition) != null && gates.get(partition).begun.turn() == turn) {
      expect(end, term == 1 ? new Ack() : ErrorCode.NOT_LEADER);
      finish(partition, term == 1);
    }
    expect(end, ErrorCode.NOT_LEADER);
  }

  private boolean isLate(Write write, ErrorCode failure) {
    boolean late = write.call.expiresWithin(RaftReplica.REPLY_MARGIN_MS);
    if (late) {
      expect(write.call, failure);
    }
    return late;
  }

  private void expire() {
    batcher.expire();
    riderSweeps++;
    queue.removeIf(write -> isLate(write, ErrorCode.NO_QUORUM));
    List<Gate> over = gates.values().stream().filter(gate -> gate.deadlineMs <= nowMs()).toList();
    gates.values().removeAll(over);
    over.forEach(gate -> offers.remove(gate.begin.message().partition()));
    gates.values().forEach(gate -> gate.held.removeIf(write -> isLate(write, ErrorCode.NO_QUORUM)));
    over.forEach(gate -> gate.held.forEach(this::add));
    flights.forEach(flight -> flight.writes.forEach(write -> isLate(write, ErrorCode.TIMEOUT)));
    flush();
    gates.values().forEach(this::open);
  }

  /** Ends an entry. The log of a failed one goes on, and a turn that has missed its answer asks for the outcome. */
  private void land(Flight flight) {
    boolean fails = random.nextInt(8) == 0;
    int term = fails ? oneOf(1, 2) : 1; // of the entry that the log applies at its index
    boolean asksEarly = random.nextBoolean();
    List<CommandResult> results =
        flight.writes.stream().map(write -> new CommandResult(CommandResult.Status.APPLIED, write.number)).toList();
    AppendedEntries log = new AppendedEntries();
    log.add(new Appended(flight.entry, 2, 1));
    log.applied(1, 1, List.of());
    flight.writes.stream().filter(write -> asksEarly).forEach(write -> askOutcome(write, term == 1));
    if (fails) {
      batcher.failed(flight.entry, ErrorCode.LEADERSHIP_LOST.failure("deposed"));
      log.applied(term, term == 1 ? 2 : oneOf(1, 2), results);
    } else {
      log.applied(term, 2, results);
      batcher.applied(flight.entry);
      gather(flight.writes.size(), nowMs() - flight.sentMs);
    }
    for (Write write : flight.writes) {
      expect(write.call, fails ? ErrorCode.LEADERSHIP_LOST : new WriteReply(write.number));
      if (!asksEarly && (fails || write.call.expiresWithin(RaftReplica.REPLY_MARGIN_MS))) {
        askOutcome(write, term == 1);
      }
    }
    flush();
    gates.values().forEach(this::open);
  }

  private void askOutcome(Write write, boolean applied) {
    WriteRequest request = write.call.message();
    if (request.turn() > 0) {
      TestInbound<TurnOutcomeRequest> question =
          call(TurnOutcomeRequest.of(SHARD, request.turn(), request.command()), 5_000);
      batcher.outcome(question);
      expect(question, applied ? new WriteReply(write.number) : ErrorCode.LEADERSHIP_LOST);
    }
  }

  private void gather(int answered, long tookMs) {
    if (answered == 0) {
      return;
    }
    writeMs += answered * tookMs;
    if ((nowMs() - periodMs) * MS >= WriteLoad.PERIOD_NANOS) {
      int many = WriteLoad.BUSY_WRITES / (usedProcessors >= WriteLoad.BUSY_PROCESSORS ? 4 : 1);
      usedProcessors = writeMs / (nowMs() - periodMs) >= many ? processors() : 0;
      periodMs = nowMs();
      writeMs = 0;
    }
    boolean busy = usedProcessors >= WriteLoad.BUSY_PROCESSORS;
    boolean pays = busy && answered >= EntryGathering.MIN_WRITES && queue.stream().noneMatch(Write::isUrgent);
    wanted = (answered + queue.size()) * 9 / 10;
    wanted = pays && queue.size() < wanted ? wanted : 0;
    patienceMs = Math.min(EntryGathering.MAX_WAIT_MS, tookMs);
    gathersUntilMs = nowMs() + patienceMs;
    gathersAtMostUntilMs =
        nowMs() + patienceMs * (usedProcessors >= WriteLoad.SATURATED_PROCESSORS ? EntryGathering.SATURATED_FACTOR : 1);
  }

  private boolean mayPropose() {
    boolean mayWait = !hurried && bytesOf(queue) < Math.min(LARGE_BYTES, options.getMaxEntryBytes() / 2)
        && queue.size() < Math.min(options.getMaxEntryCommands(), options.getMaxQueuedCommands() / 2);
    if (mayWait && (riders() == queue.size() && riderSweeps < 2 || queue.size() < wanted && nowMs() < gathersUntilMs)) {
      return false;
    }
    return flights.isEmpty() || flights.size() < options.getMaxEntriesInFlight() && bytesOf(queue) >= LARGE_BYTES;
  }

  private void flush() {
    while (!queue.isEmpty() && mayPropose()) {
      wanted = 0;
      long first = queue.peek().number;
      long free = options.getMaxEntryBytes() - CommandBatch.HEADER_BYTES;
      List<Write> writes = new ArrayList<>();
      while (!queue.isEmpty() && writes.size() < options.getMaxEntryCommands() && queue.peek().bytes() <= free) {
        Write next = queue.remove();
        if (!isLate(next, ErrorCode.NO_QUORUM)) {
          free -= next.bytes();
          writes.add(next);
        }
      }
      if (!writes.isEmpty()) {
        assertThat(proposed.isEmpty() ? 0 : proposed.peek().writeCount()).as("the writes of the next entry")
            .isEqualTo(writes.size());
        flights.add(new Flight(proposed.remove(), writes, first, nowMs()));
      }
    }
  }

  private void compare() {
    expected.entrySet().removeIf(call -> {
      Future<WireMessage> answer = call.getKey().future();
      String actual = answer.failed() ? ((BoroughException) answer.cause()).code().toString()
          : Objects.toString(answer.result() instanceof TurnBegun begun
              ? new TurnBegun(begun.turn(), begun.directWrite(), begun.nowMs(), begun.logMs(), begun.revision())
              : answer.result(),
              null);
      if (!Objects.equals(actual, call.getValue())) {
        throw new AssertionError("the batcher answers " + actual + " instead of " + call.getValue());
      }
      return actual != null;
    });
    assertThat(List.of(proposed.size(), batcher.waiting(), batcher.oldestFlightNanos(), batcher.isIdle(),
        batcher.hasMessageTurns())).as("the batcher's further entries, writes, oldest entry, rest and messages")
        .isEqualTo(List.of(0, (int) waiting().count(), (flights.isEmpty() ? nowMs() : flights.get(0).sentMs) * MS,
            queue.isEmpty() && flights.isEmpty() && gates.isEmpty(), lastMessageWrite >= oldest()
                || gates.values().stream().anyMatch(gate -> gate.begin.message().takesMessages())));
  }
}
