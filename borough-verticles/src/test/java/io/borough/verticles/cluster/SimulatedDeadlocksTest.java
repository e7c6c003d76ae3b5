package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.Waits;
import io.borough.verticles.simulation.Scenario;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which waits of turns close a circle, and what becomes of its victim. */
@NodeTest
class SimulatedDeadlocksTest extends DeadlocksFixture {
  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private List<Borough> started;

  @Override
  Waits waits() {
    return scenario;
  }

  /** Starts the cluster at a test's first call. Each node leads a shard. */
  @Override
  List<Borough> cluster(int nodes) {
    if (started == null) {
      started = scenario.cluster().options(options -> options.setShards(Math.max(2, nodes))).start(nodes)
          .nodes().stream().map(scenario::borough).toList();
      started.forEach(this::deploy);
    }
    return started;
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "1, 3", "3, 2", "3, 3", "3, 30"})
  void oneTurnOfACircleFailsAndNamesItAndItsCallHasNoEffect(int nodes, int size) {
    closeCircle(nodes, size);
  }

  @ParameterizedTest
  @CsvSource({"1, 40", "3, 10"})
  void crossingTransfersAllEndAndKeepTheSum(int nodes, int eachWay) {
    crossTransfers(nodes, eachWay);
  }

  @Test
  void turnsWithSeveralOpenCallsHaveOneVictimWhoseCallsAreAllWithdrawn() {
    List<String> names = List.of(name("p"), name("p"));
    int victim = victimOf(crossing(3, names.get(0), names.get(1), (turn, other) -> Future.all(
        call(turn, name("p"), script(slow -> after(400))), call(turn, other, mark), call(turn, other, mark))));
    assertThat(isMarked(3, names.get(1 - victim))).isFalse();
  }

  @Test
  void aVictimMayCatchTheFailureAndCommit() {
    Queue<ErrorCode> caught = new ConcurrentLinkedQueue<>();
    await(Future.all(crossing(1, (turn, other) -> call(turn, other, nothing)
        .onFailure(cause -> caught.add(Failures.of(cause).code())).otherwiseEmpty())));
    assertThat(caught).containsExactly(ErrorCode.WOULD_DEADLOCK);
  }

  @Test
  void aCircleThroughNestedTurnsFailsTheirFirstCallerWithTheCode() {
    victimOf(crossing(3, (turn, other) -> call(turn, name("p"), script(nested -> call(nested, other, nothing)))));
  }

  /** Such a circle is a bug of the application, which no retry repairs. */
  @Test
  void aStackOfNestedCallsThatReturnsToItsStartFailsAsAnyOtherTurn() {
    Future<Payload> request = ask(1, name("p"), script(turn -> call(turn, turn.partition(), nothing)));
    await(request.otherwiseEmpty());
    assertThat(Failures.of(request.cause()).code()).isEqualTo(ErrorCode.TURN_FAILED);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aDirectWriteThatClosesACircleIsWithdrawn(int nodes) {
    List<String> names = List.of(name("p"), name("p"));
    int victim = victimOf(crossing(nodes, names.get(0), names.get(1),
        (turn, other) -> turn.otherPartition(other).put(KEY, KEY)));
    assertThat(names.stream().filter(name -> isMarked(nodes, name))).containsExactly(names.get(victim));
  }

  @Test
  void aTransactionThatClosesACircleIsWithdrawn() {
    victimOf(crossing(3, (turn, other) -> turn.otherPartition(other)
        .transact(transaction -> transaction.get(KEY).onSuccess(absent -> transaction.put(KEY, KEY)))));
  }

  @Test
  void aTurnThatWaitsForADirectWriteToItsOwnPartitionFails() {
    String name = name("p");
    victimOf(List.of(ask(1, name, script(turn -> turn.otherPartition(name).put(KEY, KEY)))));
    assertThat(isMarked(1, name)).isFalse();
  }

  @Test
  void readsThatCallEachOtherHaveOneVictim() {
    List<String> names = List.of(name("p"), name("p"));
    names.forEach(name -> await(ask(3, name, nothing))); // with an actor, reads are shared
    Meeting meeting = new Meeting(2);
    victimOf(IntStream.range(0, 2).mapToObj(i -> node(3).request(names.get(i), Payload.of(null),
        running(meeting.then(read -> call(read, names.get(1 - i), nothing))).setRead(true))).toList());
  }

  /** The partition is not locked for a second, as it is after other failures of an activation. */
  @Test
  void activationsThatCallEachOtherHaveOneVictim() {
    List<String> names = List.of(name("p"), name("p"));
    Meeting meeting = new Meeting(2);
    for (int i = 0; i < 2; i++) {
      String other = names.get(1 - i);
      scripts.put(names.get(i), scripts.get(meeting.then(state -> read(state, other))));
    }
    victimOf(names.stream().map(name -> ask(3, name, nothing)).toList());
  }

  @Test
  void aTimerThatWasAVictimIsRetried() {
    List<String> names = List.of(name("p"), name("p"));
    Meeting meeting = new Meeting(2);
    Queue<ErrorCode> failures = new ConcurrentLinkedQueue<>();
    for (int i = 0; i < 2; i++) {
      String other = names.get(1 - i);
      String timer = meeting.then(turn -> call(turn, other, mark)
          .onFailure(cause -> failures.add(Failures.of(cause).code())));
      await(node(3).partition(names.get(i)).setTimer(timer, waits().now(), null));
    }
    waits().until(Duration.ofSeconds(20),
        () -> names.stream().allMatch(name -> await(node(3).partition(name).get(KEY)) != null));
    assertThat(failures).containsExactly(ErrorCode.WOULD_DEADLOCK);
  }

  @Test
  void readsThatWaitForTheTurnCloseACircle() {
    victimOf(crossing(1, name("alone"), name("alone"), this::read));
  }

  @Test
  void readsThatASecondActorWillAnswerCloseNoCircle() {
    await(Future.all(crossing(1, name("late"), name("late"), this::read)));
  }

  /** The turn of x waits for that of y, which waits for a slow partition that many others wait for too. */
  @Test
  void aSlowPartitionCausesNoVictim() {
    String slow = name("p");
    String y = name("p");
    Meeting meeting = new Meeting(2);
    String wait = script(turn -> after(200));
    await(Future.all(ask(3, slow, wait), ask(3, name("p"), script(turn -> call(turn, slow, wait))),
        ask(3, y, meeting.then(turn -> call(turn, slow, wait))),
        ask(3, name("p"), meeting.then(turn -> call(turn, y, mark)))));
  }

  /** The call of x's first turn stays queued at y, whose turn then waits for x's second turn, which waits for z. */
  @Test
  void theCallOfATurnThatHasEndedClosesNoCircle() {
    String x = name("p");
    String y = name("p");
    Meeting first = new Meeting(2);
    Meeting second = new Meeting(2);
    Promise<Payload> unawaited = Promise.promise();
    Future<Payload> ofY = ask(1, y, first.then(turn -> second.join().compose(met -> call(turn, x, nothing))));
    await(ask(1, x, first.then(turn -> Future.succeededFuture(call(turn, y, mark).onComplete(unawaited)))));
    await(ask(1, x, second.then(turn -> call(turn, name("p"), script(slow -> after(500))))));
    await(Future.all(ofY, unawaited.future()));
  }

  @Test
  void aCallByTheNodeItselfIsNoWaitOfTheTurn() {
    Queue<Future<Payload>> sent = new ConcurrentLinkedQueue<>();
    await(Future.all(crossing(1, (turn, other) -> {
      sent.add(ask(1, other, mark));
      return after(400);
    })));
    await(Future.all(List.copyOf(sent)));
  }
}
