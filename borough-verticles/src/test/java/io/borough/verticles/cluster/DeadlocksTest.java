package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.SharedCluster;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Turns that began apart and wait for one another. Every call has a deadline of half a minute, so a circle that is not
 * found fails its test.
 */
@NodeTest
class DeadlocksTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static final Map<String, Function<ReadTurn, Future<?>>> SCRIPTS = new ConcurrentHashMap<>();
  private static final String MARK = script(turn -> Future.succeededFuture(((Turn) turn).put(KEY, KEY)));
  private static final String NOTHING = script(turn -> Future.succeededFuture());

  @RegisterExtension
  private static SharedCluster three = new SharedCluster();

  private static LocalCluster one;

  /** Runs the script that a request or a timer names. An activation runs the script of the partition's name once. */
  static final class Scripted extends PartitionActor {
    @Override
    public Future<Void> activate(ReadTurn state) {
      Function<ReadTurn, Future<?>> script = SCRIPTS.remove(state.partition());
      return script == null ? Future.succeededFuture() : script.apply(state).mapEmpty();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return read(turn);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      String script = read.payload().body() instanceof JsonObject json ? json.getString("script")
          : read.payload().headers().get("script");
      return SCRIPTS.get(script).apply(read).map(Payload.of("done"));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return SCRIPTS.get(timer.id()).apply(turn).mapEmpty();
    }
  }

  interface Account {
    Future<Void> transfer(String to, String meeting);

    Future<Long> add(long cents);
  }

  static final class AccountActor extends ServiceActor implements Account {
    private long balance;

    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.get(KEY).onSuccess(stored -> balance = stored == null ? 0 : stored.getLong(0)).mapEmpty();
    }

    @Override
    public Future<Void> transfer(String to, String meeting) {
      Account other = turn().service(Account.class, to, patient());
      return add(-1).compose(debited -> SCRIPTS.get(meeting).apply(turn())).compose(met -> other.add(1)).mapEmpty();
    }

    @Override
    public Future<Long> add(long cents) {
      balance += cents;
      turn().put(KEY, Buffer.buffer().appendLong(balance));
      return Future.succeededFuture(balance);
    }
  }

  /** Lets turns go on when so many have come. */
  private static final class Meeting {
    private final AtomicInteger missing;
    private final CompletableFuture<Void> all = new CompletableFuture<>();

    Meeting(int turns) {
      missing = new AtomicInteger(turns);
    }

    Future<Void> join() {
      if (missing.decrementAndGet() == 0) {
        all.complete(null);
      }
      return Future.fromCompletionStage(all, Vertx.currentContext());
    }

    /** Returns a script that waits for the others, and then makes a call. */
    String then(Function<ReadTurn, Future<?>> call) {
      return script(turn -> join().compose(met -> call.apply(turn).mapEmpty()));
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) {
    one = new LocalCluster(folder);
    one.add(one.options(0).setShards(2).setHttpPort(0));
    for (Borough node : List.of(one.node(0), three.node(0), three.node(1), three.node(2))) {
      await(node.deployActor("p/*", Scripted::new, new DeploymentOptions().setInstances(2)));
      await(node.deployActor("alone/*", Scripted::new, new ActorOptions().setReadWaitMs(60_000)));
      await(node.deployActor("late/*", Scripted::new, new ActorOptions().setReadWaitMs(600)));
      await(node.deployService("account/*", Account.class, AccountActor::new, new DeploymentOptions()));
    }
  }

  @AfterAll
  static void stop() {
    one.close();
  }

  private static Borough node(int nodes) {
    return nodes == 1 ? one.node(0) : three.node(NAMES.incrementAndGet() % 3);
  }

  private static String name(String prefix) {
    return prefix + "/" + NAMES.incrementAndGet();
  }

  private static String script(Function<ReadTurn, Future<?>> script) {
    String name = name("script");
    SCRIPTS.put(name, script);
    return name;
  }

  private static RequestOptions patient() {
    return new RequestOptions().setTimeoutMs(30_000);
  }

  private static RequestOptions running(String script) {
    return patient().addHeader("script", script);
  }

  private static Future<Payload> ask(int nodes, String partition, String script) {
    return node(nodes).request(partition, Payload.of(null), running(script));
  }

  private static Future<Payload> call(ReadTurn turn, String partition, String script) {
    return turn.request(partition, Payload.of(null), running(script));
  }

  private static Future<Payload> read(ReadTurn turn, String partition) {
    return turn.request(partition, Payload.of(null), running(NOTHING).setRead(true));
  }

  private static Future<Void> after(long ms) {
    return Vertx.currentContext().owner().timer(ms);
  }

  private static boolean isMarked(int nodes, String partition) {
    await(ask(nodes, partition, NOTHING)); // behind whatever is still queued
    return await(node(nodes).partition(partition).get(KEY)) != null;
  }

  /** Waits for all requests, and returns the place of the only one that has failed, with {@code WOULD_DEADLOCK}. */
  private static int victimOf(List<? extends Future<?>> requests) {
    await(Future.join(requests).otherwiseEmpty());
    List<? extends Future<?>> failed = requests.stream().filter(Future::failed).toList();
    assertThat(failed).map(request -> Failures.of(request.cause()).code()).containsExactly(ErrorCode.WOULD_DEADLOCK);
    return requests.indexOf(failed.get(0));
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "1, 3", "3, 2", "3, 3", "3, 30"})
  void oneTurnOfACircleFailsAndNamesItAndItsCallHasNoEffect(int nodes, int size) {
    List<String> names = IntStream.range(0, size).mapToObj(i -> name("p")).toList();
    Meeting meeting = new Meeting(size);
    List<Future<Payload>> turns = IntStream.range(0, size)
        .mapToObj(i -> ask(nodes, names.get(i), meeting.then(turn -> call(turn, names.get((i + 1) % size), MARK))))
        .toList();
    int victim = victimOf(turns);
    assertThat(turns.get(victim).cause()).hasMessageContaining(String.join(" -> ",
        IntStream.rangeClosed(victim, victim + size).mapToObj(i -> names.get(i % size)).toList()));
    assertThat(names.stream().filter(name -> !isMarked(nodes, name))).containsExactly(names.get((victim + 1) % size));
  }

  /** The fastest of several circles shows the detector's time, and not the machine's load. */
  @Test
  @LongTest
  void aCircleIsBrokenWithinASecond() {
    Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> {
      long begun = System.nanoTime();
      victimOf(crossing(3, (turn, other) -> call(turn, other, NOTHING)));
      long ms = (System.nanoTime() - begun) / 1_000_000;
      System.out.println("a circle of two took " + ms + " ms");
      return ms < 1_000;
    });
  }

  private interface Crossing {
    Future<?> call(ReadTurn turn, String other);
  }

  private static List<Future<Payload>> crossing(int nodes, Crossing crossing) {
    return crossing(nodes, name("p"), name("p"), crossing);
  }

  private static List<Future<Payload>> crossing(int nodes, String x, String y, Crossing crossing) {
    Meeting meeting = new Meeting(2);
    return List.of(ask(nodes, x, meeting.then(turn -> crossing.call(turn, y))),
        ask(nodes, y, meeting.then(turn -> crossing.call(turn, x))));
  }

  /** Returns how long so many transfers take when they do not cross: a measure of the machine's load. */
  private static long oneWayMs(int nodes, int count) {
    Account from = node(nodes).service(Account.class, name("account"), patient());
    String to = name("account");
    long begun = System.nanoTime();
    await(Future.all(IntStream.range(0, count).mapToObj(i -> from.transfer(to, NOTHING)).toList()));
    return (System.nanoTime() - begun) / 1_000_000;
  }

  @ParameterizedTest
  @CsvSource({"1, 40", "3, 10"})
  void crossingTransfersAllEndAndKeepTheSum(int nodes, int eachWay) {
    crossTransfers(nodes, eachWay);
  }

  /** Forty victims, one in each 150 ms, would need 6 s. */
  @ParameterizedTest
  @LongTest
  @CsvSource({"1, 40", "3, 10"})
  void crossingTransfersAllEndSoon(int nodes, int eachWay) {
    assertThat(crossTransfers(nodes, eachWay)).isLessThan(4_000 + 5 * oneWayMs(nodes, eachWay));
  }

  /** Checks the outcomes and the sum of transfers that cross, and returns how many milliseconds they took. */
  private static long crossTransfers(int nodes, int eachWay) {
    List<String> names = List.of(name("account"), name("account"));
    Meeting meeting = new Meeting(2);
    String meet = script(turn -> meeting.join());
    long begun = System.nanoTime();
    List<Future<Void>> transfers = IntStream.range(0, 2 * eachWay).mapToObj(i ->
        node(nodes).service(Account.class, names.get(i % 2), patient()).transfer(names.get(1 - i % 2), meet)).toList();
    await(Future.join(transfers).otherwiseEmpty());
    long ms = (System.nanoTime() - begun) / 1_000_000;
    System.out.println(eachWay + " transfers each way on " + nodes + " nodes took " + ms + " ms, and "
        + transfers.stream().filter(Future::failed).count() + " failed");
    assertThat(transfers).anyMatch(Future::succeeded).filteredOn(Future::failed).isNotEmpty()
        .allMatch(failed -> Failures.of(failed.cause()).code() == ErrorCode.WOULD_DEADLOCK);
    long received = IntStream.range(0, 2 * eachWay).filter(i -> transfers.get(i).succeeded())
        .map(i -> i % 2 == 0 ? -1 : 1).sum();
    assertThat(names).map(name -> await(node(nodes).service(Account.class, name).add(0)))
        .containsExactly(received, -received);
    return ms;
  }

  @Test
  void turnsWithSeveralOpenCallsHaveOneVictimWhoseCallsAreAllWithdrawn() {
    List<String> names = List.of(name("p"), name("p"));
    int victim = victimOf(crossing(3, names.get(0), names.get(1), (turn, other) -> Future.all(
        call(turn, name("p"), script(slow -> after(400))), call(turn, other, MARK), call(turn, other, MARK))));
    assertThat(isMarked(3, names.get(1 - victim))).isFalse();
  }

  @Test
  void aVictimMayCatchTheFailureAndCommit() {
    Queue<ErrorCode> caught = new ConcurrentLinkedQueue<>();
    await(Future.all(crossing(1, (turn, other) -> call(turn, other, NOTHING)
        .onFailure(cause -> caught.add(Failures.of(cause).code())).otherwiseEmpty())));
    assertThat(caught).containsExactly(ErrorCode.WOULD_DEADLOCK);
  }

  @Test
  void aCircleThroughNestedTurnsFailsTheirFirstCallerWithTheCode() {
    victimOf(crossing(3, (turn, other) -> call(turn, name("p"), script(nested -> call(nested, other, NOTHING)))));
  }

  /** Such a circle is a bug of the application, which no retry repairs. */
  @Test
  void aChainOfNestedCallsThatReturnsToItsStartFailsAsAnyOtherTurn() {
    Future<Payload> request = ask(1, name("p"), script(turn -> call(turn, turn.partition(), NOTHING)));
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
    names.forEach(name -> await(ask(3, name, NOTHING))); // with an actor, reads are shared
    Meeting meeting = new Meeting(2);
    victimOf(IntStream.range(0, 2).mapToObj(i -> node(3).request(names.get(i), Payload.of(null),
        running(meeting.then(read -> call(read, names.get(1 - i), NOTHING))).setRead(true))).toList());
  }

  /** The partition is not locked for a second, as it is after other failures of an activation. */
  @Test
  void activationsThatCallEachOtherHaveOneVictim() {
    List<String> names = List.of(name("p"), name("p"));
    Meeting meeting = new Meeting(2);
    for (int i = 0; i < 2; i++) {
      String other = names.get(1 - i);
      SCRIPTS.put(names.get(i), SCRIPTS.get(meeting.then(state -> read(state, other))));
    }
    victimOf(names.stream().map(name -> ask(3, name, NOTHING)).toList());
  }

  @Test
  void aTimerThatWasAVictimIsRetried() {
    List<String> names = List.of(name("p"), name("p"));
    Meeting meeting = new Meeting(2);
    Queue<ErrorCode> failures = new ConcurrentLinkedQueue<>();
    for (int i = 0; i < 2; i++) {
      String other = names.get(1 - i);
      String timer = meeting.then(turn -> call(turn, other, MARK)
          .onFailure(cause -> failures.add(Failures.of(cause).code())));
      await(node(3).partition(names.get(i)).setTimer(timer, Instant.now(), null));
    }
    Awaitility.await().atMost(Duration.ofSeconds(20))
        .until(() -> names.stream().allMatch(name -> await(node(3).partition(name).get(KEY)) != null));
    assertThat(failures).containsExactly(ErrorCode.WOULD_DEADLOCK);
  }

  @Test
  void readsThatWaitForTheTurnCloseACircle() {
    victimOf(crossing(1, name("alone"), name("alone"), DeadlocksTest::read));
  }

  @Test
  void readsThatASecondActorWillAnswerCloseNoCircle() {
    await(Future.all(crossing(1, name("late"), name("late"), DeadlocksTest::read)));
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
        ask(3, name("p"), meeting.then(turn -> call(turn, y, MARK)))));
  }

  /** The call of x's first turn stays queued at y, whose turn then waits for x's second turn, which waits for z. */
  @Test
  void theCallOfATurnThatHasEndedClosesNoCircle() {
    String x = name("p");
    String y = name("p");
    Meeting first = new Meeting(2);
    Meeting second = new Meeting(2);
    Promise<Payload> unawaited = Promise.promise();
    Future<Payload> ofY = ask(1, y, first.then(turn -> second.join().compose(met -> call(turn, x, NOTHING))));
    await(ask(1, x, first.then(turn -> Future.succeededFuture(call(turn, y, MARK).onComplete(unawaited)))));
    await(ask(1, x, second.then(turn -> call(turn, name("p"), script(slow -> after(500))))));
    await(Future.all(ofY, unawaited.future()));
  }

  @Test
  void aCallByTheNodeItselfIsNoWaitOfTheTurn() {
    Queue<Future<Payload>> sent = new ConcurrentLinkedQueue<>();
    await(Future.all(crossing(1, (turn, other) -> {
      sent.add(ask(1, other, MARK));
      return after(400);
    })));
    await(Future.all(List.copyOf(sent)));
  }

  @Test
  void anHttpCallerGetsTheCodeAndTheCircleAndTheMetricsCountIt() {
    HttpApi http = new HttpApi("http://127.0.0.1:" + await(one.node(0).ring()).nodes().get(0).httpPort());
    long before = metric(http, "borough_turns_deadlocks_total");
    List<String> names = List.of(name("p"), name("p"));
    Meeting meeting = new Meeting(2);
    List<CompletableFuture<HttpApi.Answer>> answers = IntStream.range(0, 2)
        .mapToObj(i -> post(http, names.get(i), meeting.then(turn -> call(turn, names.get(1 - i), NOTHING)))).toList();
    assertThat(answers).map(CompletableFuture::join).satisfiesExactlyInAnyOrder(
        answer -> assertThat(answer.status()).isEqualTo(200),
        answer -> {
          assertThat(answer.status()).isEqualTo(400);
          assertThat(answer.body()).contains("WOULD_DEADLOCK", names.get(0) + " -> " + names.get(1));
        });
    assertThat(metric(http, "borough_turns_deadlocks_total")).isEqualTo(before + 1);
    assertThat(metric(http, "borough_turns_probes_total")).isPositive();
  }

  private static CompletableFuture<HttpApi.Answer> post(HttpApi http, String partition, String script) {
    String path = "/partitions/" + partition.replace("/", "%2F") + "/requests";
    String body = new JsonObject().put("script", script).encode();
    return CompletableFuture.supplyAsync(() -> http.send("POST", path, body, "Content-Type", "application/json"),
        task -> new Thread(task).start());
  }

  private static long metric(HttpApi http, String name) {
    return http.send("GET", "/metrics", null).body().lines().filter(line -> line.startsWith(name))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))).sum();
  }
}
