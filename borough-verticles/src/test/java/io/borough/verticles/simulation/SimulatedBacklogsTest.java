package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.DeadLetter;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Timers and messages keep up with what turns produce, and those that pile up or fail hold up no others. */
@NodeTest
class SimulatedBacklogsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration DELAY = Duration.ofMillis(100);
  private static final String RECEIVER = "job/receiver";

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private final List<String> done = new ArrayList<>();
  private SimulatedCluster cluster;
  private Borough borough;
  private boolean broken = true;
  private int failures;

  /** Obeys the first word of a payload, and notes the second when the turn has taken effect. */
  private final class Job extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      String[] words = turn.payload().body().toString().split(" ", 2);
      switch (words[0]) {
        case "send" -> turn.send(RECEIVER, Payload.of(words[1]));
        case "twice" -> {
          turn.send(RECEIVER, Payload.of("note a" + words[1]));
          turn.send(RECEIVER, Payload.of("note b" + words[1]));
        }
        case "both" -> {
          turn.send(RECEIVER, Payload.of("note now " + words[1]));
          turn.sendAfter(DELAY, RECEIVER, Payload.of("note later " + words[1]));
        }
        case "many" -> IntStream.range(0, 1_000)
            .forEach(i -> turn.sendAfter(Duration.ofSeconds(1), RECEIVER, Payload.of("note " + i)));
        case "large" -> IntStream.range(0, 12).forEach(i -> turn.sendAfter(
            Duration.between(turn.now(), Instant.parse(words[1])), RECEIVER, Payload.of("skip " + "x".repeat(60_000))));
        case "at" -> {
          turn.send(RECEIVER, Payload.of("note behind"));
          long waitMs = Duration.between(turn.now(), Instant.parse(words[1])).toMillis();
          return Vertx.currentContext().owner().timer(waitMs).mapEmpty();
        }
        case "skip" -> turn.onCommit(revision -> done.add("skipped"));
        default -> {
          if (words[0].equals("fail") && broken) {
            failures++;
            throw new IllegalStateException("the receiver is broken");
          }
          turn.onCommit(revision -> done.add(words[1]));
        }
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      turn.onCommit(revision -> done.add(timer.id()));
      return timer.id().equals("slow") ? Vertx.currentContext().owner().timer(3_000) : Future.succeededFuture();
    }
  }

  private void start(ActorOptions options) {
    cluster = scenario.cluster().options(node -> node.setShards(1))
        .onStart(node -> node.borough().deployActor("job/*", Job::new, options)).start(1);
    borough = scenario.borough(cluster.node(0));
    scenario.await(request("job/0", "note first"));
    done.clear();
  }

  private Future<Payload> request(String partition, String order) {
    return borough.request(partition, Payload.of(order));
  }

  /** Makes so many calls, a hundred at a time. */
  private void callAll(int count, IntFunction<Future<?>> call) {
    for (int from = 0; from < count; from += 100) {
      scenario.await(Future.all(IntStream.range(from, Math.min(count, from + 100)).mapToObj(call).toList()));
    }
  }

  private Duration timeOf(Runnable work) {
    Instant begin = scenario.now();
    work.run();
    return Duration.between(begin, scenario.now());
  }

  /** The backlog would take all slots that the actors have for timers, and its turns keep them for seconds. */
  @Test
  void aNewTimerPassesABacklogOfSlowTurnsBehindTheOlderTimerOfItsPartition() {
    start(new ActorOptions());
    Instant due = scenario.now().plusSeconds(5);
    callAll(1_200, i -> borough.partition("job/" + i).setTimer("slow", due, null));
    scenario.await(borough.deployActor("quick/*", Job::new, new ActorOptions()));
    scenario.await(borough.partition("quick/0").setTimer("just behind", due.plusMillis(1), null));
    scenario.until(LIMIT, () -> done.contains("just behind"));
    assertThat(scenario.now()).isBefore(due.plusSeconds(1));
    cluster.runFor(Duration.between(scenario.now(), due.plusSeconds(4)));

    scenario.await(borough.partition("job/other").setTimer("old", due.minusSeconds(60), null));
    scenario.await(borough.partition("job/other").setTimer("new", scenario.now().plusMillis(200), null));
    assertThat(timeOf(() -> scenario.until(LIMIT, () -> done.contains("new")))).isLessThan(Duration.ofMillis(700));
    assertThat(done).containsSubsequence("old", "new").hasSizeLessThan(1_000);
    scenario.until(LIMIT, () -> done.size() == 1_203);
  }

  @Test
  void aFailingReceiverGetsFewRetriesAndLogsFewLinesWhileOtherMessagesArrive() {
    start(new ActorOptions());
    callAll(300, i -> request("job/" + i, "send fail " + i));
    cluster.runFor(Duration.ofSeconds(8));
    assertThat(failures).as("the first attempts, and 16 retries a second").isBetween(300 + 4 * 16, 300 + 9 * 16);
    assertThat(cluster.world().trace().lines()).filteredOn(line -> line.contains("nothing was written"))
        .hasSizeBetween(1, 30);

    scenario.await(request("job/good", "send note good"));
    assertThat(timeOf(() -> scenario.until(LIMIT, () -> done.contains("good")))).isLessThan(Duration.ofMillis(200));
    broken = false;
    assertThat(timeOf(() -> scenario.until(LIMIT, () -> done.size() == 301))).isLessThan(Duration.ofSeconds(5));
    assertThat(done).doesNotHaveDuplicates();
  }

  @Test
  void theMessagesToAPausedReceiverBecomeDeadLettersAfterAllTheirAttempts() {
    start(new ActorOptions().setMaxMessageAttempts(3));
    callAll(100, i -> request("job/" + i, "send fail " + i));
    cluster.runFor(Duration.ofSeconds(20));
    assertThat(failures).isEqualTo(300);
    for (int i = 0; i < 100; i++) {
      assertThat(scenario.await(borough.partition("job/" + i).deadLetters(0, 10)))
          .extracting(letter -> letter.refusal().reason()).containsExactly(DeadLetter.TOO_MANY_FAILURES);
    }
  }

  /** Makes 600 calls to one partition, 16 at a time. */
  private void keepBusy(String order) {
    scenario.await(Future.all(IntStream.range(0, 16).mapToObj(first -> callFrom(first, order)).toList()));
  }

  private Future<?> callFrom(int number, String order) {
    return number >= 600 ? Future.succeededFuture()
        : request("job/busy", order + " " + number).compose(reply -> callFrom(number + 16, order));
  }

  /** A turn that waited for the release of its partition's due messages would empty the pipeline each time. */
  @Test
  void aDelayedMessageBesideAnImmediateOneCostsAsMuchAsASecondImmediateOne() {
    start(new ActorOptions());
    cluster.logs().slowApply(cluster.node(0).nodeId(), Duration.ofMillis(10));
    Duration plain = timeOf(() -> keepBusy("twice"));
    scenario.until(LIMIT, () -> done.size() == 1_200);
    done.clear();
    Duration mixed = timeOf(() -> keepBusy("both"));
    scenario.until(LIMIT, () -> done.size() == 1_200);
    assertThat(plain).as("so long that delayed messages become due meanwhile").isGreaterThan(DELAY.multipliedBy(2));
    assertThat(mixed).isLessThan(plain.multipliedBy(3).dividedBy(2));
    assertThat(done.stream().filter(each -> each.startsWith("later")).map(each -> each.replace("later", "now")))
        .containsExactlyElementsOf(done.stream().filter(each -> each.startsWith("now")).toList());
  }

  @Test
  void aThousandDelayedMessagesOfOneTimeAreReleasedByOneWriteInTheirOrder() {
    start(new ActorOptions());
    scenario.await(request("job/0", "many times"));
    assertThat(delayedUntilNone()).containsExactly(1_000L, 0L);
    scenario.until(LIMIT, () -> done.size() == 1_000);
    assertThat(done).isEqualTo(IntStream.range(0, 1_000).mapToObj(Integer::toString).toList());
  }

  /** Every replica holds the messages that an entry releases in its heap. A round of the leader has 140 of these. */
  @Test
  void oneEntryReleasesFewLargeMessagesHoweverManyOfTheirSendersSendAtOnce() {
    start(new ActorOptions());
    Instant due = scenario.now().plusSeconds(3);
    IntStream.range(0, 40).forEach(i -> scenario.await(request("job/" + i, "large " + due)));
    cluster.logs().slowApply(cluster.node(0).nodeId(), Duration.ofMillis(100));
    Future<?> turns =
        Future.all(IntStream.range(0, 40).mapToObj(i -> request("job/" + i, "at " + due.plusMillis(50))).toList());
    List<Long> delayed = delayedUntilNone();
    assertThat(IntStream.range(1, delayed.size()).mapToObj(i -> delayed.get(i - 1) - delayed.get(i)))
        .allMatch(released -> released < 200);
    scenario.await(turns);
    scenario.until(LIMIT, () -> done.size() == 40 * 13);
  }

  /** Runs until the shard has no delayed message, and returns the numbers that it has had. */
  private List<Long> delayedUntilNone() {
    ShardStore store = cluster.node(0).shards().replicas().all().stream()
        .filter(each -> each.shard().equals(cluster.shardOf("job/0"))).findFirst().orElseThrow().store();
    Set<Long> delayed = new LinkedHashSet<>();
    cluster.runUntil("all are released", () -> {
      delayed.add(store.outboxTotals().delayed());
      return delayed.contains(0L);
    });
    return List.copyOf(delayed);
  }
}
