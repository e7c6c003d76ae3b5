package io.borough.verticles.simulation.workload.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.cluster.BoroughSharedData;
import io.borough.cluster.FencedLock;
import io.borough.cluster.Fences;
import io.borough.cluster.SharedDataOptions;
import io.borough.cluster.SimulatedSharedData;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.impl.probe.Probes;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Nodes compete for a lock through their shared data. At no instant do two of them hold it, tokens rise, and a holder
 * whose lease has ended is told so. The writes that pass its fence are in the order of their tokens, also those of
 * former holders. No wait ends early, and without faults a lease lasts and a waiter gets the lock promptly.
 *
 * <p>A counter gives rising numbers, each once, and a key of a map has one first writer. See also {@link Singletons}.
 */
public final class Locks implements Workload {
  private static final String NAME = "work";
  private static final String GUARDED = "fenced/lock";
  private static final Buffer WRITES = Buffer.buffer("writes");
  private static final int PROMPT_MS = 400; // a waiter's first poll comes later

  private final Map<Life, BoroughSharedData> shared = new LinkedHashMap<>();
  private final List<FencedLock> holders = new ArrayList<>(); // present and former ones, in their order
  private final Outcomes writes = new Outcomes();
  private final NavigableSet<Long> numbers = new TreeSet<>(); // that the counter has given
  private final Map<Long, Long> firstWriters = new TreeMap<>(); // by key
  private Users users;
  private Singletons singletons;
  private int leaseMs;
  private int increments;

  @Override
  public void prepare(Users given) {
    users = given;
    singletons = new Singletons(users);
    leaseMs = users.cluster().world().choices().oneOf("the lease of locks", List.of(1_000, 1_000, 2_000));
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    return singletons.stand(node, vertx, sharedOf(node));
  }

  /** Returns the shared data of the process whose task runs. */
  private BoroughSharedData sharedOf(Borough node) {
    // Vert.x measures half of the stop timeout in real time, of which so much never passes.
    SharedDataOptions options =
        new SharedDataOptions().setLease(Duration.ofMillis(leaseMs)).setStopTimeout(Duration.ofMinutes(10));
    return shared.computeIfAbsent(users.cluster().world().current(),
        life -> SimulatedSharedData.create(life, node, options));
  }

  private static Future<Void> sleep(long ms) {
    return Vertx.currentContext().owner().timer(ms);
  }

  @Override
  public void start(Users same) {
    users.repeat("lock", 400, (node, id) -> take(node).compose(lock -> hold(node, lock, id)));
    if (users.cluster().world().choices().isOn("shared counters and maps", 0.5)) {
      users.repeat("increment", 500, (node, id) -> sharedOf(node).getCounter(NAME).compose(this::increment));
      users.repeat("putIfAbsent", 900, this::putIfAbsent);
    }
  }

  private Future<FencedLock> take(Borough node) {
    long waitMs = List.of(0, 300, 1_500, 5_000).get(users.random().nextInt(4));
    long sinceMs = users.nowMs();
    Future<FencedLock> taken = users.random().nextInt(5) == 0
        ? sharedOf(node).fencedLock(NAME, Duration.ofMillis(waitMs), sleep(1L << users.random().nextInt(10)))
        : sharedOf(node).fencedLock(NAME, Duration.ofMillis(waitMs));
    return taken.recover(cause -> {
      if (Failures.of(cause).code() == ErrorCode.UNAVAILABLE) {
        assertThat(users.nowMs() - sinceMs).as("a wait that has ended with %s", cause).isGreaterThanOrEqualTo(waitMs);
      }
      return Future.failedFuture(cause);
    }).map(this::noteHolder);
  }

  private FencedLock noteHolder(FencedLock lock) {
    if (lock.isHeld()) { // a paused node may hear of its lock after its successor
      assertThat(holders.stream().filter(FencedLock::isHeld).map(FencedLock::token))
          .as("those who hold the lock beside %d", lock.token()).isEmpty();
      long lastToken = holders.isEmpty() ? 0 : holders.get(holders.size() - 1).token();
      assertThat(lock.token()).as("a token").isGreaterThan(lastToken);
      holders.add(lock);
    }
    return lock;
  }

  /** Keeps the lock for a time, and writes. Some holders write only after they have released it. */
  private Future<String> hold(Borough node, FencedLock lock, long id) {
    Future<Void> lost = lock.lost();
    int luck = users.random().nextInt(8);
    Future<Void> held = sleep(1 + users.random().nextInt(luck < 2 ? 3 * leaseMs / 2 : 200)).compose(slept -> {
      assertThat(lost.isComplete() && lock.isHeld()).as("token %d is both lost and held", lock.token()).isFalse();
      // After a pause the first timer is due together with that of the lease.
      return lock.isHeld() ? Future.succeededFuture() : sleep(20).compose(first -> sleep(20)).map(second -> {
        assertThat(lost.isComplete()).as("token %d was told of its loss", lock.token()).isTrue();
        return null;
      });
    });
    return luck > 5
        ? held.compose(ended -> lock.unlock()).compose(free -> sleep(600)).compose(late -> write(node, lock, id))
        : held.compose(ended -> write(node, lock, id)).eventually(lock::unlock);
  }

  private Future<String> write(Borough node, FencedLock lock, long id) {
    Future<?> written = node.partition(GUARDED).transact(transaction ->
        users.perhapsLater(Fences.check(transaction, NAME, lock.token())).compose(passed -> transaction.get(WRITES))
            .map(all -> transaction.put(WRITES,
                Buffer.buffer(Objects.toString(all, "") + lock.token() + ":" + id + " "))));
    return writes.note(id, written).map("token " + lock.token()).recover(cause -> {
      if (cause instanceof HandlerException refusal && refusal.reason().equals(Fences.STALE_TOKEN)) {
        Probes.reached("a fence refuses a former holder");
        assertThat(lock.isHeld()).as("token %d is refused while it is held", lock.token()).isFalse();
        return Future.succeededFuture("stale token " + lock.token());
      }
      return Future.failedFuture(cause);
    });
  }

  private Future<Long> increment(Counter counter) {
    long before = numbers.isEmpty() ? 0 : numbers.last();
    increments++;
    return counter.incrementAndGet().map(number -> {
      assertThat(number).as("the counter").isBetween(before + 1, (long) increments);
      assertThat(numbers.add(number)).as("the counter gives %d for the first time", number).isTrue();
      return number;
    });
  }

  private Future<Long> putIfAbsent(Borough node, long id) {
    long key = id / 10;
    return sharedOf(node).<Long, Long>getAsyncMap(NAME).compose(map -> map.putIfAbsent(key, id)).map(found -> {
      long first = found == null ? id : found;
      assertThat(firstWriters.computeIfAbsent(key, none -> first)).as("the first writer of %d", key).isEqualTo(first);
      return first;
    });
  }

  @Override
  public String verify(Users same) {
    List<String[]> passed = Stream.of(users.await(node -> node.partition(GUARDED).get(WRITES)).toString().split(" "))
        .map(write -> write.split(":")).toList();
    assertThat(passed.stream().map(write -> Long.valueOf(write[0]))).as("the tokens of the writes").isSorted();
    writes.check("fenced writes", passed.stream().map(write -> Long.valueOf(write[1])).toList());
    users.eventually(this::checkHandOver); // a move or a split may still disturb one attempt
    int terms = singletons.verify(users);
    close(users);
    return holders.size() + " holders, " + terms + " singletons, " + numbers.size() + " numbers";
  }

  private void checkHandOver() {
    SimulatedNode other = users.cluster().clients().get(1);
    FencedLock first = users.await(node -> sharedOf(node).fencedLock(NAME, Duration.ofMinutes(1)));
    users.cluster().runFor(Duration.ofMillis(leaseMs));
    Future<FencedLock> second = other.call(node -> sharedOf(node).fencedLock(NAME, Duration.ofMinutes(1)));
    users.cluster().runFor(Duration.ofMillis(100));
    boolean wasKept = first.isHeld() && !second.isComplete();
    long sinceMs = users.nowMs();
    users.await(node -> first.unlock().otherwiseEmpty());
    users.cluster().await(second);
    long tookMs = users.nowMs() - sinceMs;
    users.cluster().await(other.call(node -> second.result().unlock().otherwiseEmpty()));
    assertThat(wasKept).as("a lock is kept beyond its first lease").isTrue();
    assertThat(tookMs).as("the milliseconds of a hand-over").isLessThan(PROMPT_MS);
  }

  private void close(Users at) {
    at.cluster().machines().stream().filter(node -> node.isAlive() && shared.containsKey(node.life())).toList()
        .forEach(node -> at.cluster().await(node.call(own -> sharedOf(own).close())
            .recover(cause -> node.hasLeft() ? Future.succeededFuture() : Future.failedFuture(cause))));
    singletons.verifyEnded();
  }

  @Override
  public void verifyResting(Restored restored) {
    restored.users().cluster().runFor(Duration.ofMillis(leaseMs)); // the former holder's entry expires
    singletons.verifyResting();
  }

  @Override
  public void verifyResumed(Restored restored) {
    singletons.verify(restored.users());
    close(restored.users());
  }
}
