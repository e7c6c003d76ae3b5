package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.BlockedThreads;
import io.borough.verticles.kit.SharedNode;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Timers run turns when they are due, and take effect once. */
@NodeTest
@ExtendWith(BlockedThreads.class)
class TimersTest {
  private static final Buffer RUNS = Buffer.buffer("runs");
  private static final BlockingQueue<Timer> FIRED = new LinkedBlockingQueue<>();

  @RegisterExtension
  private static SharedNode shared = new SharedNode();
  private static Borough node;
  private static volatile Promise<Void> held = Promise.promise();

  /** Counts the turns of its timers, and does what their payloads say. */
  static final class Timed extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.setTimer("later", Duration.ofMillis(20), Payload.of(turn.payload().<String>body()));
      turn.setTimer("never", shared.now().plusSeconds(3_600), null);
      turn.cancelTimer("never");
      return Future.succeededFuture(Payload.of(null));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return turn.get(RUNS).compose(runs -> {
        turn.put(RUNS, Buffer.buffer().appendInt(runs == null ? 1 : runs.getInt(0) + 1));
        String what = timer.payload().body();
        FIRED.add(timer);
        if (what != null && what.equals("fail once") && timer.failures() == 0) {
          return Future.failedFuture("no luck");
        } else if (what != null && what.equals("again")) {
          turn.setTimer(timer.id(), Duration.ZERO, Payload.of("last"));
        } else if (what != null && what.equals("hold")) {
          return held.future();
        }
        return Future.succeededFuture();
      });
    }
  }

  @BeforeAll
  static void start() {
    node = shared.borough();
    await(node.deployActor("timed-*", Timed::new, new DeploymentOptions()));
    node.turns("function-*", turn -> {
      turn.put(RUNS, Buffer.buffer(turn.timer() == null ? "request" : turn.timer().id()));
      FIRED.add(turn.timer());
      return Future.succeededFuture(null);
    });
  }

  private static Timer fired() throws InterruptedException {
    return FIRED.take();
  }

  /** Waits for the end of the turns that have begun, as a direct write does. */
  private static int runs(Partition partition) {
    await(partition.delete(Buffer.buffer("none")));
    return await(partition.get(RUNS)).getInt(0);
  }

  @Test
  void aTimerThatATurnSetsRunsOnceAndIsGone() throws InterruptedException {
    Partition partition = node.partition("timed-1");
    await(node.request("timed-1", Payload.of("hello")));
    Timer timer = fired();
    assertThat(timer.id()).isEqualTo("later");
    assertThat(timer.payload().<String>body()).isEqualTo("hello");
    assertThat(runs(partition)).isEqualTo(1);
    assertThat(await(partition.timers(null, 10))).isEmpty();
  }

  @Test
  void aFailedTurnWritesNothingAndTheTimerRunsAgain() throws InterruptedException {
    Partition partition = node.partition("timed-2");
    Instant due = Instant.ofEpochMilli(1_000);
    await(partition.setTimer("t", due, Payload.of("fail once")));
    assertThat(fired().failures()).isZero();
    Timer again = fired();
    assertThat(again.failures()).isEqualTo(1);
    assertThat(again.lastFailure()).isEqualTo("no luck");
    assertThat(again.due()).isEqualTo(due);
    assertThat(again.next()).isAfter(due);
    assertThat(runs(partition)).as("without the count that the failed turn has put").isEqualTo(1);
  }

  /** The removal of the timer that has run must not take the new one away. */
  @Test
  void aTurnMaySetItsTimerAnew() throws InterruptedException {
    Partition partition = node.partition("timed-3");
    await(partition.setTimer("t", shared.now(), Payload.of("again")));
    assertThat(fired().payload().<String>body()).isEqualTo("again");
    assertThat(fired().payload().<String>body()).isEqualTo("last");
    assertThat(runs(partition)).isEqualTo(2);
  }

  @Test
  void aPeriodicTimerRunsUntilItIsCancelled() throws InterruptedException {
    Partition partition = node.partition("timed-4");
    await(partition.setPeriodic("t", Duration.ofMillis(100), null));
    Timer first = fired();
    Timer second = fired();
    assertThat(Duration.between(first.due(), second.due()).toMillis()).isPositive().matches(ms -> ms % 100 == 0);
    await(partition.cancelTimer("t"));
    int runs = runs(partition);
    assertThat(await(partition.timers(null, 10))).isEmpty();
    assertThat(runs).isEqualTo(2 + FIRED.size());
    FIRED.clear();
  }

  @Test
  void aPeriodicTimerThatATurnSetsRunsAgainAndAgain() {
    List<Timer> runs = new CopyOnWriteArrayList<>();
    node.turns("periodic", turn -> {
      if (turn.timer() == null) {
        turn.setPeriodic("t", Duration.ofMillis(100), Payload.of("tick"));
      } else {
        runs.add(turn.timer());
      }
      return Future.succeededFuture(Payload.of(null));
    });
    await(node.request("periodic", Payload.of(null)));
    Awaitility.await().until(() -> runs.size() >= 3);
    await(node.partition("periodic").cancelTimer("t"));
    assertThat(runs).extracting(timer -> timer.payload().<String>body()).containsOnly("tick");
    assertThat(runs).extracting(timer -> Duration.between(runs.get(0).due(), timer.due()).toMillis())
        .isSorted().doesNotHaveDuplicates().allMatch(ms -> ms % 100 == 0);
  }

  /** Who cancels a timer while its turn runs waits for the turn; who sets it anew meanwhile gets the new one. */
  @Test
  void aTimerThatIsSetWhileItsTurnRunsStays() throws InterruptedException {
    Partition partition = node.partition("timed-5");
    held = Promise.promise();
    await(partition.setTimer("t", shared.now(), Payload.of("hold")));
    fired();
    Instant later = Instant.ofEpochSecond(shared.now().getEpochSecond() + 3_600);
    Future<Long> set = partition.setTimer("t", later, Payload.of("new"));
    assertThat(set.isComplete()).isFalse();
    held.complete();
    await(set);
    List<Timer> timers = await(partition.timers(null, 10));
    assertThat(timers).extracting(Timer::due).containsExactly(later);
    assertThat(runs(partition)).isEqualTo(1);
  }

  @Test
  void aFunctionTakesTimersToo() throws InterruptedException {
    Partition partition = node.partition("function-1");
    await(partition.setTimer("t", shared.now(), null));
    assertThat(fired().id()).isEqualTo("t");
    await(partition.delete(Buffer.buffer("none")));
    assertThat(await(partition.get(RUNS))).hasToString("t");
  }

  /** Over all shards, with the requests that a stream makes by itself. */
  @Test
  void partitionsAreListedAndDropped() {
    List<String> names = IntStream.range(0, 100).mapToObj(i -> "listed-" + i).toList();
    await(Future.all(names.stream().map(name -> node.partition(name).put(RUNS, RUNS)).toList()));
    assertThat(listed("listed-")).containsExactlyInAnyOrderElementsOf(names);
    assertThat(listed("listed-9")).hasSize(11);
    await(node.partition("listed-5").setTimer("t", shared.now().plusSeconds(3_600), null));
    await(node.partition("listed-5").drop());
    assertThat(listed("")).doesNotContain("listed-5").contains("listed-6");
    assertThat(await(node.partition("listed-5").timers(null, 10))).isEmpty();
  }

  /** Vert.x's own collect() sets the handler of the entries first, and then would wait for ever. */
  @Test
  void theEndOfAScanAndOfAListWaitsForItsHandler() {
    Partition partition = node.partition("scanned");
    await(partition.put(RUNS, RUNS));
    for (ReadStream<?> stream : List.of(partition.scan(new ScanOptions()), node.partitions("scanned"))) {
      Promise<Void> seen = Promise.promise();
      stream.handler(entry -> seen.tryComplete());
      await(seen.future());
      await(partition.get(RUNS)); // the page with the entry was the last one
      Promise<Void> end = Promise.promise();
      stream.endHandler(end::complete);
      await(end.future());
    }
  }

  private static List<String> listed(String prefix) {
    return await(node.partitions(prefix).collect(Collectors.toList()));
  }

  @Test
  void whatIsNoTimerIsRefused() {
    Partition partition = node.partition("timed-6");
    Payload large = Payload.of(Buffer.buffer(new byte[65_537]));
    for (Future<?> wrong : List.of(partition.setTimer("", shared.now(), null), partition.setTimer("t", null, null),
        partition.setPeriodic("t", Duration.ofMillis(99), null), partition.timers(null, 0),
        partition.cancelTimer("x".repeat(65)))) {
      assertThat(codeOf(wrong)).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }
    assertThat(codeOf(partition.setTimer("t", shared.now(), large))).isEqualTo(ErrorCode.PAYLOAD_TOO_LARGE);
  }

  private static ErrorCode codeOf(Future<?> failing) {
    return await(failing.transform(done -> Future.succeededFuture(((BoroughException) done.cause()).code())));
  }
}
