package io.borough.verticles.raft;

import static io.borough.verticles.raft.TurnsWalkTest.KEY;
import static io.borough.verticles.raft.TurnsWalkTest.numberOf;
import static io.borough.verticles.shard.write.SimulatedReplica.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.request.RequestSession;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.WriteId;
import io.borough.impl.message.HandlerMessages.FireTimer;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.ReadTurnRequest;
import io.borough.impl.message.HandlerMessages.RepeatedRequest;
import io.borough.impl.message.HandlerMessages.TimerFired;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.StorageMessages.DueTimer;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.topology.BusId;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.shard.write.SimulatedReplica;
import io.vertx.core.AsyncResult;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * One caller of a partition, whose requests follow each other. Sends each again until its outcome is known, as {@link
 * io.borough.impl.client.routing.RequestRouter} does, and checks the reply.
 *
 * <p>Thread: the one of the replicas.
 */
final class TurnsCaller {
  static final long DUE_MS = 1_000; // of every timer
  private static final int TIMERS = 3; // that one turn sets
  private static final int REQUESTS = 6;
  private static final long TIMEOUT_MS = 100_000;

  /** What all callers of a partition know together. */
  static final class Ledger {
    private final SimulatedGroup group;
    private final Random random;
    final String partition;
    private final Map<String, Long> replies = new TreeMap<>(); // the value before each request that has counted
    private final List<String> named = new ArrayList<>(); // requests that may be sent again by others
    private final RequestSession session = new RequestSession(Ticker.SYSTEM); // the callers share a node
    private int fired; // timers
    private long acknowledged; // the highest value that a caller knows of
    private Throwable failure;

    Ledger(SimulatedGroup group, Random random, String partition) {
      this.group = group;
      this.random = random;
      this.partition = partition;
    }

    /** Returns how many requests and timers have counted. */
    long counted() {
      return replies.size() + fired;
    }

    /** Returns the value in a replica's store. */
    long stored(SimulatedReplica replica) {
      return numberOf(replica.read(partition, KEY));
    }

    /** Returns the first reply that was wrong, or null. */
    Throwable failure() {
      return failure;
    }

    @Override
    public String toString() {
      return "values before each request: " + replies + ", and " + fired + " timers";
    }

    private void count(String request, long before) {
      Long known = replies.get(request);
      if (known == null) {
        assertThat(replies.values()).as("the reply to %s, after %s", request, replies).doesNotContain(before);
        replies.put(request, before);
      } else {
        assertThat(before).as("another reply to %s", request).isEqualTo(known);
      }
      acknowledged = Math.max(acknowledged, before + 1);
    }
  }

  private enum Kind { TURN, AGAIN, LOOK, REFUSE, READ, TIMER, FIRE, DIRECT }

  private static final List<Kind> KINDS = List.of(Kind.TURN, Kind.TURN, Kind.TURN, Kind.TURN, Kind.AGAIN, Kind.LOOK,
      Kind.REFUSE, Kind.READ, Kind.READ, Kind.TIMER, Kind.TIMER, Kind.DIRECT, Kind.DIRECT);

  private final Ledger ledger;
  private final int number;
  private final UUID session = UUID.randomUUID();
  private final Map<SimulatedReplica, List<Runnable>> late = new LinkedHashMap<>(); // what the network delays
  private boolean registered;
  private long writes;
  private int requests;
  private long begun; // requests and timers
  private Kind kind; // of the open request, or null
  private String id;
  private boolean named;
  private RequestSession.Numbered numbered; // the last request, unless that is named; null before the first
  private List<String> timers = List.of(); // that were set and have to fire
  private long known; // what was acknowledged when the request began
  private int attempts;
  private boolean waits; // for the answer of the last attempt
  private boolean unknown; // an attempt may have taken effect
  private SimulatedReplica asked;
  private ReadResult read; // for a direct write, or null
  private BoroughException last; // failure

  TurnsCaller(Ledger ledger, int number) {
    this.ledger = ledger;
    this.number = number;
  }

  /** Returns the ids of the timers that a request sets. */
  static List<String> timersOf(String request) {
    return IntStream.range(0, TIMERS).mapToObj(i -> request + "/" + i).toList();
  }

  boolean isDone() {
    return late.isEmpty() && hasEnded();
  }

  private boolean hasEnded() {
    return requests == REQUESTS && kind == null && timers.isEmpty();
  }

  @Override
  public String toString() {
    return kind + " " + id + ", attempt " + attempts + (waits ? " waits" : "") + ", after " + last;
  }

  /** Begins a request, or sends the open one again when that is due. */
  void step() {
    if (!late.isEmpty() && ledger.random.nextInt(25) == 0) {
      deliver(late.keySet().iterator().next());
    }
    if (kind == null && numbered != null) {
      ledger.session.end(numbered);
    }
    if (hasEnded()) {
      return;
    }
    if (kind == null) {
      begin();
    }
    List<SimulatedReplica> leaders =
        ledger.group.replicas().stream().filter(SimulatedReplica::takesRequests).toList();
    SimulatedReplica next = leaders.isEmpty() ? null : leaders.get(ledger.random.nextInt(leaders.size()));
    if (next == null || waits && next == asked) {
      return;
    }
    unknown |= waits; // another node is asked before the first has answered
    waits = true;
    asked = next;
    int attempt = ++attempts;
    long request = begun;
    WireMessage message = message(next);
    Runnable sending = () -> next.client.messenger()
        .<WireMessage>request(next.client.messenger().busId(), message, TIMEOUT_MS)
        .onComplete(answer -> {
          if (kind != null && request == begun) {
            try {
              answered(attempt == attempts, answer);
            } catch (Throwable wrong) {
              ledger.failure = ledger.failure == null ? wrong : ledger.failure;
            }
          }
        });
    late.computeIfAbsent(next, each -> new ArrayList<>()).add(sending);
    if (!ledger.group.hasFaults() || ledger.random.nextInt(8) != 0) {
      deliver(next);
    }
  }

  /** Has a node receive what this caller has sent to it: what was sent first arrives first. */
  private void deliver(SimulatedReplica to) {
    late.remove(to).forEach(Runnable::run);
  }

  private void begin() {
    Random random = ledger.random;
    if (!timers.isEmpty()) {
      kind = Kind.FIRE;
    } else {
      kind = KINDS.get(random.nextInt(KINDS.size()));
      requests++;
    }
    begun++;
    id = kind.name().toLowerCase(Locale.ROOT) + " " + number + "." + requests;
    named = kind != Kind.FIRE && random.nextInt(3) == 0;
    if (kind == Kind.AGAIN && !ledger.named.isEmpty()) {
      id = ledger.named.get(random.nextInt(ledger.named.size()));
      named = true;
    } else if (named && (kind == Kind.TURN || kind == Kind.AGAIN)) {
      ledger.named.add(id);
    }
    numbered = named ? null : ledger.session.begin(TIMEOUT_MS);
    known = ledger.acknowledged;
    attempts = 0;
    waits = false;
    unknown = false;
  }

  private WireMessage message(SimulatedReplica to) {
    Buffer key = named ? Buffer.buffer(id) : numbered.id().toBuffer();
    if (kind == Kind.FIRE) {
      return new FireTimer(SHARD, ledger.partition,
          timers.stream().map(each -> new DueTimer(ledger.partition, Buffer.buffer(each), DUE_MS)).toList(), DUE_MS);
    } else if (kind == Kind.DIRECT) {
      return direct();
    }
    String asks = switch (kind) {
      case LOOK -> "look";
      case REFUSE -> "refuse";
      case TIMER -> id;
      default -> "count";
    };
    long firstOpen = named || ledger.random.nextInt(5) == 0 ? 0 : numbered.firstOpen(); // an earlier level ignores it
    HandlerRequest request = new HandlerRequest(SHARD, ledger.partition,
        to.client.callers().payloadStreams(to.client.messenger().busId()).send(Payload.of(asks)), key, named, true,
        List.of(), to.client.routes().leaderOf(SHARD).term(), List.of(), firstOpen);
    return kind == Kind.READ ? new ReadTurnRequest(request) : unknown ? new RepeatedRequest(request) : request;
  }

  /** Returns the next step of a comparison: the session's registration, the read, or the write. */
  private WireMessage direct() {
    if (!registered) {
      return new WriteRequest(SHARD, WriteId.registering(session),
          new Command(ledger.partition, 0, List.of(), List.of()).toBytes());
    } else if (read == null) {
      return new ReadRequest(SHARD, false, ledger.partition, List.of(KEY));
    }
    Buffer value = Buffer.buffer(Long.toString(numberOf(read.value()) + 1));
    return new WriteRequest(SHARD, new WriteId(session, writes, writes), new Command.Builder(ledger.partition)
        .expect(KEY, read.revision()).add(new Mutation.Put(KEY, value)).build().toBytes());
  }

  private void answered(boolean last, AsyncResult<WireMessage> answer) {
    if (answer.failed()) {
      failed(last, Failures.of(answer.cause()));
    } else if (ledger.group.hasFaults() && ledger.random.nextInt(10) == 0) {
      failed(last, ErrorCode.CONNECTION_LOST.failure("the reply is lost"));
    } else if (answer.result() instanceof HandlerReply reply) {
      boolean wrote = reply.payload().headers().stream().anyMatch(each -> each.name().equals(HandlerReply.REVISION));
      if (last || wrote) { // otherwise the last attempt may write, and decides
        BusId own = asked.client.messenger().busId();
        replied(asked.client.callers().payloadStreams(own).receive(reply.payload()).body());
      }
    } else if (answer.result() instanceof HandlerRefusal) {
      assertThat(kind).isEqualTo(Kind.REFUSE);
      kind = null;
    } else if (kind == Kind.FIRE) {
      List<Integer> failures = ((TimerFired) answer.result()).failures();
      assertThat(failures).allMatch(each -> each <= 0);
      List<String> fired = timers;
      timers = IntStream.range(0, fired.size()).filter(i -> failures.get(i) == TimerFired.NOT_RUN)
          .mapToObj(fired::get).toList();
      ledger.fired += fired.size() - timers.size();
      kind = null;
    } else if (last) {
      compared(answer.result());
    }
  }

  private void replied(String reply) {
    String[] values = reply.split(" ");
    assertThat(values[0]).as("the actor's field, and the store, for " + id).isEqualTo(values[1]);
    long before = Long.parseLong(values[1]);
    assertThat(kind).isNotEqualTo(Kind.REFUSE);
    if (kind != Kind.AGAIN) {
      assertThat(before).as("the value that %s has seen", id).isGreaterThanOrEqualTo(known);
    }
    if (kind == Kind.LOOK || kind == Kind.READ) {
      ledger.acknowledged = Math.max(ledger.acknowledged, before);
    } else {
      ledger.count(id, before);
      timers = kind == Kind.TIMER ? timersOf(id) : List.of();
    }
    kind = null;
  }

  private void compared(WireMessage answer) {
    waits = false;
    if (!registered) {
      registered = true;
    } else if (answer instanceof ReadReply found) {
      read = found.found().get(0);
      writes++;
      assertThat(numberOf(read.value())).as("the value that %s has read", id).isGreaterThanOrEqualTo(known);
    } else {
      ledger.count(id, numberOf(read.value()));
      read = null;
      kind = null;
    }
  }

  private void failed(boolean isLast, BoroughException failure) {
    if (!isLast) {
      return;
    }
    last = failure;
    waits = false;
    if (failure.code() == ErrorCode.REVISION_MISMATCH && kind == Kind.DIRECT) {
      read = null;
    } else if (failure instanceof UnknownOutcomeException) {
      unknown = true;
    } else {
      assertThat(failure).isInstanceOfAny(UnavailableException.class);
    }
  }
}
