package io.borough.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.ChangeStream;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.TestClock;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Locks on three nodes. Their lease is an hour, so that no stall ends one, unless its end is the subject. */
@NodeTest
@BoroughTest(nodes = 3, callSeconds = 20)
@ExtendWith(VertxExtension.class)
class FencedLockTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Buffer HOLDER = Buffer.buffer("holder");

  private final List<BoroughSharedData> opened = new ArrayList<>();
  private Vertx vertx;
  private BoroughCluster cluster;

  @BeforeEach
  void take(Vertx vertx, BoroughCluster cluster) {
    this.vertx = vertx;
    this.cluster = cluster;
  }

  @AfterEach
  void close() {
    opened.forEach(shared -> await(shared.close()));
  }

  private BoroughSharedData on(int node) {
    return on(cluster.node(node).borough(), HOUR);
  }

  private BoroughSharedData on(Borough borough, Duration lease) {
    opened.add(BoroughSharedData.create(vertx, borough, new SharedDataOptions().setLease(lease)));
    return opened.get(opened.size() - 1);
  }

  private Partition partitionOf(String lock) {
    return cluster.borough().partition(".shared/default/lock/" + lock);
  }

  /** Returns the client, whose partitions pass each method's name and result through a function. */
  private Borough altered(BiFunction<String, Object, Object> results) {
    return altered(Borough.class, cluster.borough(), (method, result) ->
        result instanceof Partition partition ? altered(Partition.class, partition, results) : result);
  }

  private static <T> T altered(Class<T> type, T real, BiFunction<String, Object, Object> results) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type},
        (proxy, method, arguments) -> results.apply(method.getName(), method.invoke(real, arguments))));
  }

  @Test
  void theFeedAloneWakesAWaiterWhichThenWritesOnce() {
    FencedLock first = await(on(0).fencedLock("followed", HOUR));
    Promise<Void> following = Promise.promise();
    AtomicInteger writes = new AtomicInteger();
    Future<FencedLock> waiting = on(altered((method, result) -> {
      if (result instanceof ChangeStream feed) {
        feed.started().onComplete(following);
      } else if (method.equals("compareAndPut")) {
        writes.incrementAndGet();
      }
      return method.equals("get") ? Promise.promise().future() : result;
    }), HOUR).fencedLock("followed", HOUR);
    await(following.future());
    await(first.unlock());
    await(waiting);
    assertThat(writes).as("one that has found the lock held, and one that takes it").hasValue(2);
  }

  @Test
  void waitersThatHaveTimedOutDoNotKeepTheLock() {
    BoroughSharedData shared = on(0);
    FencedLock first = await(shared.fencedLock("abandoned", HOUR));
    List<Future<?>> late = List.of(shared.fencedLock("abandoned", HOUR).timeout(1, TimeUnit.MILLISECONDS),
        shared.getLockWithTimeout("abandoned", HOUR.toMillis()).onFailure(cause -> { })
            .timeout(1, TimeUnit.MILLISECONDS));
    late.forEach(each -> assertThatThrownBy(each::await).isInstanceOf(TimeoutException.class));
    assertThatThrownBy(() -> shared.fencedLock("abandoned", HOUR).await(1, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    await(first.unlock());
    await(shared.fencedLock("abandoned", Duration.ofSeconds(10)));
  }

  /** The timeout of a derived future leaves such a lock. Each attempt takes another, since a stall ends a lease. */
  @Test
  void aLockThatNobodyCanReleaseIsNamedInTheLog() {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger("io.borough.cluster.impl.CallWarnings");
    log.setFilter(line -> lines.add(line.getMessage()));
    try {
      BoroughSharedData shared = on(cluster.borough(), Duration.ofSeconds(3));
      FencedLock kept = await(shared.fencedLock("kept", HOUR));
      AtomicInteger attempts = new AtomicInteger();
      Awaitility.await().atMost(Futures.PATIENCE).pollInterval(SECOND).until(() -> {
        await(shared.fencedLock("dropped " + attempts.incrementAndGet(), HOUR).map(FencedLock::token));
        System.gc();
        return !lines.isEmpty();
      });
      kept.release();
      assertThat(lines).allMatch(line -> line.contains("the lock \"dropped ")).doesNotHaveDuplicates();
    } finally {
      log.setFilter(null);
    }
  }

  @Test
  void aWaiterThatGivesUpHoldsNothingAndAHolderThatDoesSoKeepsItsLock() {
    Promise<Void> giveUp = Promise.promise();
    FencedLock first = await(on(0).fencedLock("withdrawn", HOUR, giveUp.future()));
    Future<FencedLock> waiting = on(1).fencedLock("withdrawn", HOUR, giveUp.future());
    giveUp.complete();
    assertThat(failureCode(waiting)).isEqualTo(ErrorCode.STOPPED);
    assertThatThrownBy(waiting::await).hasStackTraceContaining("the lock \"withdrawn\"")
        .hasStackTraceContaining("aWaiterThatGivesUp");
    assertThat(first.isHeld()).isTrue();
    await(first.unlock());
    assertThat(failureCode(on(1).fencedLock("withdrawn", HOUR, giveUp.future()))).isEqualTo(ErrorCode.STOPPED);
    await(on(2).fencedLock("withdrawn", Duration.ofSeconds(10)));
  }

  @Test
  void aWaiterThatListensAgainAfterATimeoutGetsTheLock() {
    FencedLock first = await(on(0).fencedLock("patient", HOUR));
    Future<FencedLock> waiting = on(1).fencedLock("patient", HOUR);
    assertThatThrownBy(waiting.timeout(1, TimeUnit.MILLISECONDS)::await).isInstanceOf(TimeoutException.class);
    Future<FencedLock> again = waiting.timeout(1, TimeUnit.HOURS);
    await(first.unlock());
    assertThat(await(again).isHeld()).isTrue();
  }

  @Test
  void aWaiterThatListensAgainAfterItsTurnHasPassedGetsTheLock() {
    BoroughSharedData shared = on(0);
    FencedLock first = await(shared.fencedLock("returning", HOUR));
    Future<FencedLock> waiting = shared.fencedLock("returning", HOUR);
    assertThatThrownBy(() -> waiting.await(1, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
    await(first.unlock());
    await(shared.fencedLock("returning", HOUR).compose(FencedLock::unlock));
    assertThat(await(waiting).isHeld()).isTrue();
  }

  /** An application may pass the future of its shutdown to every call. */
  @Test
  void aFutureToGiveUpByKeepsNothingOfAWaitThatHasEnded() {
    Promise<Void> shutdown = Promise.promise();
    WeakReference<FencedLock> released = await(on(0).fencedLock("forgotten", HOUR, shutdown.future())
        .compose(lock -> lock.unlock().map(new WeakReference<>(lock))));
    Awaitility.await().atMost(Futures.PATIENCE).pollInterval(Duration.ofMillis(500)).until(() -> {
      System.gc();
      return released.get() == null;
    });
    shutdown.complete();
  }

  @Test
  void withLockReleasesAfterAnErrorAndAfterANullFuture() {
    BoroughSharedData shared = on(0);
    assertThatThrownBy(() -> await(shared.withLock("block", () -> {
      throw new AssertionError("broken");
    }))).hasMessage("broken");
    assertThatThrownBy(() -> await(shared.withLock("block", () -> null))).isInstanceOf(NullPointerException.class);
    await(shared.getLock("block"));
  }

  @Test
  void aWaiterWithoutAFeedGetsTheLockByReading() {
    FencedLock first = await(on(0).fencedLock("polled", HOUR));
    Promise<Void> read = Promise.promise();
    Future<FencedLock> waiting = on(altered((method, result) -> {
      if (result instanceof ChangeStream feed) {
        feed.close();
      } else if (method.equals("get")) {
        ((Future<?>) result).onComplete(answered -> read.tryComplete());
      }
      return result;
    }), HOUR).fencedLock("polled", HOUR);
    await(read.future());
    await(first.unlock());
    await(waiting);
  }

  @Test
  void anAttemptWithAnUnknownOutcomeLeavesNoLockBehind() {
    BoroughSharedData unsure = on(altered((method, result) -> method.equals("compareAndPut")
        ? ((Future<?>) result).compose(written -> Future.failedFuture(ErrorCode.TIMEOUT.failure("no reply")))
        : result), HOUR);
    assertThat(failureCode(unsure.fencedLock("unsure", Duration.ZERO))).isEqualTo(ErrorCode.TIMEOUT);
    await(on(0).fencedLock("unsure", HOUR));
  }

  @Test
  void contendersOnAllNodesHoldOneAtATimeWithGrowingTokens() {
    AtomicInteger holders = new AtomicInteger();
    List<Long> tokens = new CopyOnWriteArrayList<>();
    List<Future<Void>> all = new ArrayList<>();
    for (BoroughSharedData shared : List.of(on(0), on(1), on(2))) {
      for (int i = 0; i < 10; i++) {
        all.add(shared.fencedLock("contended", ChronoUnit.FOREVER.getDuration()).compose(lock -> {
          assertThat(holders.incrementAndGet()).isOne();
          tokens.add(lock.token());
          return vertx.timer(2).compose(worked -> {
            holders.decrementAndGet();
            return lock.unlock();
          });
        }));
      }
    }
    await(Future.all(all));
    assertThat(tokens).hasSize(30).isSorted().doesNotHaveDuplicates();
    assertThat(await(partitionOf("contended").get(HOLDER))).isNull();
  }

  @Test
  void aWaitFailsByNameWhileTheLockIsHeldHereOrElsewhere() {
    BoroughSharedData holder = on(0);
    FencedLock lock = await(holder.fencedLock("busy", Duration.ZERO));
    for (BoroughSharedData other : List.of(holder, on(1))) {
      assertThat(failure(other.getLockWithTimeout("busy", 50))).hasMessageContaining("\"busy\" is still held");
      assertThat(failureCode(other.fencedLock("busy", Duration.ZERO))).isEqualTo(ErrorCode.UNAVAILABLE);
    }
    await(lock.unlock());
    assertThat(await(on(2).withLock("busy", 0, () -> Future.succeededFuture("free")))).isEqualTo("free");
  }

  @Test
  void badArgumentsAndANodeThatDoesNotRunAreRefusedAtOnce() {
    BoroughSharedData shared = on(0);
    assertThat(failureCode(shared.getLock(null))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(shared.getLockWithTimeout("bad", -1))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(shared.fencedLock("bad", null))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    Borough idle = Borough.create(vertx, new BoroughOptions().setRole(Role.CLIENT));
    assertThat(failureCode(on(idle, HOUR).fencedLock("bad", HOUR))).isEqualTo(ErrorCode.NOT_STARTED);
  }

  @Test
  void aHolderIsStoredAsTheseBytes() {
    FencedLock lock = await(on(0).fencedLock("stored", HOUR));
    Entry entry = await(partitionOf("stored").getEntry(HOLDER));
    assertThat(HexFormat.of().formatHex(entry.value().getBytes())).matches("01[0-9a-f]{32}");
    assertThat(entry.revision()).isEqualTo(lock.token());
    assertThat(entry.expiresAt()).isNotNull();
  }

  @Test
  void aSkippedLeasePassesTheLockOnAndALateReleaseFreesNothing(TestClock clock) {
    FencedLock first = await(on(0).fencedLock("skipped", HOUR));
    Future<FencedLock> waiting = on(1).fencedLock("skipped", HOUR);
    clock.advance(HOUR.plusMinutes(1));
    assertThat(await(waiting).token()).isGreaterThan(first.token());

    await(first.unlock());
    await(first.unlock());
    assertThat(await(partitionOf("skipped").getEntry(HOLDER)).revision()).isEqualTo(await(waiting).token());
  }

  @Test
  void aHolderWhoseEntryIsReplacedHasLostTheLock() {
    FencedLock lock = await(on(cluster.borough(), SECOND).fencedLock("replaced", HOUR));
    await(partitionOf("replaced").put(HOLDER, Buffer.buffer("another")));
    await(lock.lost());
    assertThat(lock.isHeld()).isFalse();
    await(lock.unlock());
    assertThat(await(partitionOf("replaced").get(HOLDER))).hasToString("another");
  }

  @Test
  void anIsolatedHolderGivesUpBeforeItsSuccessorBegins() {
    TestNode node = cluster.node(0);
    FencedLock first = await(on(node.borough(), SECOND).fencedLock("isolated", HOUR));
    Future<Boolean> overlapped = on(1).fencedLock("isolated", HOUR).map(second -> first.isHeld());
    node.isolate();
    try {
      await(first.lost());
      assertThat(await(overlapped)).isFalse();
    } finally {
      node.heal();
      cluster.awaitSettled();
    }
  }

  @Test
  void aLockOutlastsALostReplyAndAChangeOfLeaders() {
    Future<Void> lostReply = cluster.loseNextReply();
    FencedLock first = await(on(cluster.borough(), HOUR).fencedLock("elected", HOUR));
    await(lostReply);
    Future<FencedLock> waiting = on(1).fencedLock("elected", HOUR);
    cluster.deposeLeaderOf(partitionOf("elected").name());
    assertThat(waiting.isComplete()).isFalse();
    await(first.unlock());
    assertThat(await(waiting).token()).isGreaterThan(first.token());
  }

  @Test
  void closingTellsTheHoldersFailsTheWaitersAndFreesTheLocks() {
    BoroughSharedData shared = on(0);
    FencedLock lock = await(shared.fencedLock("closed", HOUR));
    Future<FencedLock> waiting = shared.fencedLock("closed", HOUR);
    shared.fencedLock("closed in flight", HOUR);
    await(shared.close());

    await(lock.lost());
    assertThat(failureCode(waiting)).isEqualTo(ErrorCode.STOPPED);
    assertThat(failureCode(shared.getLock("closed"))).isEqualTo(ErrorCode.STOPPED);
    await(on(1).fencedLock("closed", Duration.ZERO));
    await(on(1).fencedLock("closed in flight", Duration.ZERO));
  }

  @Test
  void aLockComesOnTheCallersContextAndOutlastsItsVerticle() {
    BoroughSharedData shared = on(0);
    Promise<FencedLock> taken = Promise.promise();
    String id = await(vertx.deployVerticle(() -> (Context own) -> shared.fencedLock("outlasting", HOUR).map(lock -> {
      assertThat(Vertx.currentContext()).isSameAs(own);
      return lock;
    }).onComplete(taken), new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    Future<FencedLock> waiting = shared.fencedLock("outlasting", HOUR);
    await(vertx.undeploy(id));

    assertThat(await(taken.future()).isHeld()).isTrue();
    await(taken.future()).release();
    await(waiting);
  }
}
