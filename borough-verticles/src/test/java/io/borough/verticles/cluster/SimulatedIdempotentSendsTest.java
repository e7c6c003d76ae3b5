package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionSender;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.ByteSource;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client sends numbers to a handler that puts each under one key, while the partition's leader is interrupted. */
@NodeTest
class SimulatedIdempotentSendsTest {
  private static final int COUNT = 2_000;
  private static final ShardId SHARD = ShardId.of(1);
  private static final Buffer KEY = Buffer.buffer("last");
  private static final String NAME = IntStream.iterate(0, i -> i + 1).mapToObj(i -> "device/" + i)
      .filter(name -> PartitionHash.of(name) >>> 63 == 1).findFirst().orElseThrow(); // a split moves it
  private static final RequestOptions IDEMPOTENT = new RequestOptions().setIdempotent(true).setTimeoutMs(30_000);

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final List<Integer> seen = new ArrayList<>();
  private final Set<Integer> stored = new HashSet<>();
  private final Map<SimulatedNode, String> deployments = new HashMap<>();
  private Function<Request, Future<?>> work = this::put;
  private int open;
  private int mostOpen;
  private SimulatedCluster cluster;
  private SimulatedNode client;

  enum Interruption { STEP_DOWN, KILL, STOP, HANG, CUT, SPLIT, REDEPLOYMENT }

  @ParameterizedTest
  @EnumSource(Interruption.class)
  void anIdempotentAddressLosesNoSendAndKeepsTheirOrder(Interruption interruption) {
    start();
    expose(new BusOptions().setIdempotent(true));
    Future<?> answered = sendAllAndAsk();
    interruptAt(COUNT / 3, COUNT, interruption);
    cluster.await(answered);

    assertStoredInOrder(COUNT + 1, interruption);
    assertThat(mostOpen).as("the sends in flight").isGreaterThan(50);
    assertThat(logged()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "REDEPLOYMENT")
  void anIdempotentSenderLosesNoWriteAndKeepsTheirOrder(Interruption interruption) {
    start();
    Future<Void> closed = client.call(borough -> {
      PartitionSender<Integer> sender = borough.sender(NAME, IDEMPOTENT);
      IntStream.range(0, 200).forEach(sender::write);
      return sender.close();
    });
    interruptAt(20, 200, interruption);
    cluster.await(closed);

    assertStoredInOrder(200, interruption);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSendWhoseConnectionWasLostDoesNotUndoTheLaterOnes(boolean bySender) {
    start();
    Promise<Void> released = Promise.promise();
    work = request -> seen.size() == 1 ? released.future().compose(now -> put(request)) : put(request);
    expose(new BusOptions().setIdempotent(true));
    client.call(borough -> {
      PartitionSender<Integer> sender = borough.sender(NAME, IDEMPOTENT);
      IntStream.range(0, 3).forEach(bySender ? sender::write
          : number -> client.vertx().eventBus().send("readings", number, toPartition()));
      return Future.succeededFuture();
    });
    cluster.runUntil("the handler is called", () -> !seen.isEmpty());
    SimulatedNode leader = cluster.leaderOf(SHARD);
    cluster.network().cutBus(client);
    cluster.runFor(Duration.ofSeconds(13)); // until the client counts the leader as lost
    cluster.network().heal();
    cluster.runFor(Duration.ofSeconds(6));
    assertThat(cluster.leaderOf(SHARD)).as("the leader").isSameAs(leader);
    leader.call(borough -> Future.succeededFuture(released.tryComplete()));
    cluster.runUntil("the first number is repeated", () -> seen.lastIndexOf(0) > 0);

    assertStoredInOrder(3, Interruption.STEP_DOWN);
    assertThat(logged()).isEmpty();
  }

  @Test
  void anIdempotentSenderWithoutAHandlerFailsAtOnce() {
    start();
    cluster.nodes().forEach(this::undeploy);
    cluster.runFor(Duration.ofSeconds(10)); // requests wait no longer for a successor
    Future<Void> written = client.call(borough -> borough.<Integer>sender(NAME, IDEMPOTENT).write(0));
    cluster.runFor(Duration.ofSeconds(1));

    assertThat(codeOf(written)).isEqualTo(ErrorCode.NO_HANDLER);
  }

  @Test
  void anIdempotentRequestLeavesAHungLeaderWithinItsDeadline() {
    start();
    work = request -> seen.size() == 1 ? Promise.promise().future() : put(request);
    Future<Payload> reply = client.call(borough -> borough.request(NAME, Payload.of(0), IDEMPOTENT));
    cluster.runUntil("the handler is called", () -> !seen.isEmpty());
    SimulatedNode leader = cluster.leaderOf(SHARD);
    leader.pause();
    cluster.await(reply);
    leader.resume();

    assertThat(stored).containsExactly(0);
  }

  @Test
  void noSendPassesOneThatAFullHandlerHasRefused() {
    scenario.cluster().options(options -> options.setMaxRequestsInFlight(32));
    start();
    work = request -> request.partition().name().equals(NAME) ? put(request) : Promise.promise().future();
    IntStream.range(0, 27).forEach(number -> client.call(borough ->
        borough.request("device/held" + number, Payload.of(-1), new RequestOptions().setTimeoutMs(600_000))));
    cluster.runUntil("most slots are taken", () -> seen.size() == 27);
    seen.clear();
    expose(new BusOptions().setIdempotent(true));
    cluster.await(sendAllAndAsk());

    assertThat(seen).isEqualTo(numbers(COUNT + 1));
    assertThat(logged()).isEmpty();
  }

  /** A split does not wait for long requests, and the router retries their writes in any order. */
  @Test
  void sendsThatOutliveASplitAreRepeatedAlthoughTheySucceed() {
    start();
    Promise<Void> released = Promise.promise();
    work = request -> released.future().compose(now -> put(request));
    expose(new BusOptions().setIdempotent(true));
    client.call(borough -> {
      IntStream.range(0, 100).forEach(number -> client.vertx().eventBus().send("readings", number, toPartition()));
      return Future.succeededFuture();
    });
    cluster.runFor(Duration.ofSeconds(1));
    SimulatedNode leader = cluster.leaderOf(SHARD);
    long term = leader.routes().leaderOf(SHARD).term();
    Future<RingSplit> split = cluster.split(SHARD);
    cluster.runUntil("the term has ended",
        () -> leader.routes().leaderOf(SHARD) == null || leader.routes().leaderOf(SHARD).term() != term);
    leader.call(borough -> Future.succeededFuture(released.tryComplete()));
    assertThat(cluster.await(split).failure()).isEmpty();
    cluster.runFor(Duration.ofSeconds(10));

    assertStoredInOrder(100, Interruption.SPLIT);
    assertThat(seen).hasSizeGreaterThanOrEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anActorGetsTheSendsOfAnIdempotentAddressOnceAndInOrder(boolean deployedLate) {
    start();
    if (!deployedLate) {
      deployActors();
      cluster.runFor(Duration.ofSeconds(1));
    }
    Future<?> answered = client.call(borough -> borough.expose("actor", "actor", new BusOptions().setIdempotent(true))
        .compose(exposed -> {
          IntStream.range(0, 100).forEach(number -> client.vertx().eventBus().send("actor", number));
          return client.vertx().eventBus().request("actor", 100);
        }));
    if (deployedLate) {
      cluster.runFor(Duration.ofSeconds(2));
      deployActors();
    }
    interruptAt(30, 100, Interruption.KILL);
    cluster.await(answered);

    Buffer all = cluster.await(client.call(borough -> borough.partition("actor").get(KEY)));
    assertThat(IntStream.range(0, all.length()).map(all::getByte)).isEqualTo(numbers(101));
  }

  @Test
  void withoutTheOptionTheLogHasTheTotalOfTheLostSendsAndNamesTheOption() {
    start();
    expose(new BusOptions());
    client.call(this::sendAll);
    interruptAt(COUNT / 3, COUNT, Interruption.STEP_DOWN);
    cluster.runFor(Duration.ofSeconds(25));

    int lost = COUNT - stored.size();
    assertThat(lost).isGreaterThan(1);
    assertThat(seen).doesNotHaveDuplicates();
    assertThat(logged()).first().asString().contains("HANDLER_FAILED", "BusOptions.setIdempotent(true)");
    assertThat(logged()).last().asString().contains(" " + lost + " sends have failed in total");
  }

  @Test
  void aHandlersOwnFailuresAreNotRepeatedAndAStopLogsTheirTotal() {
    work = request -> request.payload().<Integer>body() % 100 == 7
        ? Future.failedFuture(ErrorCode.NOT_LEADER.failure("of another system")) : put(request);
    start();
    expose(new BusOptions().setIdempotent(true));
    cluster.await(sendAllAndAsk());
    assertThat(logged()).singleElement().asString().contains("(1 failed so far)").doesNotContain("setIdempotent");
    cluster.await(client.stop());

    assertThat(seen).isEqualTo(numbers(COUNT + 1));
    assertThat(logged()).last().asString().contains(" 20 sends have failed in total");
  }

  @Test
  void sendsThatFindNoHandlerAreLostAtTheirDeadline() {
    start();
    cluster.nodes().forEach(this::undeploy);
    expose(new BusOptions().setIdempotent(true).setTimeoutMs(8_000));
    client.call(borough -> Future.succeededFuture(client.vertx().eventBus().publish("readings", 0, toPartition())));
    cluster.runFor(Duration.ofSeconds(7));
    assertThat(logged()).isEmpty();
    cluster.runFor(Duration.ofSeconds(3));

    assertThat(logged()).singleElement().asString().contains("NO_HANDLER", "(1 failed so far)");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRequestWhoseHandlerWasDeposedIsRepeatedOnlyIfItIsIdempotent(boolean idempotent) {
    start();
    cluster.world().expectError("HandlerFailureLog");
    Future<Payload> reply = askAcrossAnElection(Payload.of(0), new RequestOptions(IDEMPOTENT).setIdempotent(idempotent),
        request -> put(request).recover(cause -> Future.failedFuture(new IllegalStateException("not stored", cause))));

    assertThat(codeOf(reply)).isEqualTo(idempotent ? null : ErrorCode.HANDLER_FAILED);
    assertThat(seen).hasSize(idempotent ? 2 : 1);
  }

  @Test
  void aHandlersRefusalIsItsAnswerAlsoAfterAnElection() {
    Future<Payload> reply = askAcrossAnElection(Payload.of(0), IDEMPOTENT,
        request -> put(request).recover(cause -> Future.failedFuture(new HandlerException(409, "LATE", "too late"))));

    assertThat(codeOf(reply)).isEqualTo(ErrorCode.HANDLER_REFUSED);
    assertThat(seen).hasSize(1);
  }

  @Test
  void aRequestWhoseStreamWasReadIsNotRepeated() {
    start();
    Payload upload = Payload.of(0).stream("in", new ByteSource(client.vertx(), 1_000, 100));
    Future<Payload> reply = askAcrossAnElection(upload, IDEMPOTENT,
        request -> request.payload().stream("in").collect(Collectors.counting()).compose(read -> put(request)));

    assertThat(codeOf(reply)).isEqualTo(ErrorCode.HANDLER_FAILED);
    assertThat(seen).hasSize(1);
  }

  @Test
  void aRequestThatTheNewLeadersHandlerRejectsHasAnUnknownOutcome() {
    work = request -> Future.failedFuture(ErrorCode.INVALID_ARGUMENT.failure("it is stored already"));
    Future<Payload> reply = askAcrossAnElection(Payload.of(0), IDEMPOTENT, this::put);

    assertThat(codeOf(reply)).isEqualTo(ErrorCode.LEADERSHIP_LOST);
    assertThat(seen).hasSize(2);
  }

  /** The handler's first call goes on when another node leads. */
  private Future<Payload> askAcrossAnElection(Payload payload, RequestOptions options,
      Function<Request, Future<?>> then) {
    if (cluster == null) {
      start();
    }
    Promise<Void> elected = Promise.promise();
    Function<Request, Future<?>> later = work;
    work = request -> seen.size() > 1 ? later.apply(request) : elected.future().compose(now -> then.apply(request));
    Future<Payload> reply = client.call(borough -> borough.request(NAME, payload, options));
    cluster.runUntil("the handler is called", () -> !seen.isEmpty());
    SimulatedNode first = cluster.leaderOf(NAME);
    stepDown(first);
    first.call(borough -> Future.succeededFuture(elected.tryComplete()));
    cluster.runUntil("the request has ended", reply::isComplete);
    return reply;
  }

  private static ErrorCode codeOf(Future<?> ended) {
    return ended.failed() ? Failures.of(ended.cause()).code() : null;
  }

  private void start() {
    cluster = scenario.cluster().options(options -> options.setShards(1).setRedundancy(2)).start(3);
    client = cluster.addClient();
    cluster.await(client.started());
    cluster.nodes().forEach(this::deploy);
    cluster.awaitSettled();
    cluster.runFor(Duration.ofSeconds(3)); // the nodes wait no longer for their first handlers
  }

  private void deploy(SimulatedNode node) {
    RequestVerticle handler = new RequestVerticle("device/*") {
      @Override
      protected Future<Payload> handle(Request request) {
        seen.add(request.payload().body());
        mostOpen = Math.max(mostOpen, ++open);
        return work.apply(request).andThen(ended -> open--).map(Payload.of(null));
      }
    };
    deployments.put(node, cluster.await(node.call(borough -> node.vertx().deployVerticle(handler))));
  }

  private void deployActors() {
    cluster.nodes().forEach(node -> scenario.borough(node).turns("actor", turn -> turn.get(KEY).map(before -> {
      int number = turn.payload().<Integer>body();
      seen.add(number);
      turn.put(KEY, (before == null ? Buffer.buffer() : before.copy()).appendByte((byte) number));
      return Payload.of(null);
    })));
  }

  private void undeploy(SimulatedNode node) {
    cluster.await(node.call(borough -> node.vertx().undeploy(deployments.get(node))));
  }

  private Future<?> put(Request request) {
    int number = request.payload().<Integer>body();
    return request.partition().put(KEY, Buffer.buffer().appendInt(number)).onSuccess(revision -> stored.add(number));
  }

  private void expose(BusOptions options) {
    cluster.await(client.call(borough -> borough.expose("readings", "device/*", options)));
  }

  private static DeliveryOptions toPartition() {
    return new DeliveryOptions().addHeader("partition", NAME).setSendTimeout(80_000);
  }

  private Future<Void> sendAll(Borough borough) {
    IntStream.range(0, COUNT).forEach(number -> client.vertx().eventBus().send("readings", number, toPartition()));
    return Future.succeededFuture();
  }

  /** The request has the last number, and must not pass a send that is repeated. */
  private Future<?> sendAllAndAsk() {
    return client.call(borough -> sendAll(borough)
        .compose(sent -> client.vertx().eventBus().request("readings", COUNT, toPartition())));
  }

  private void interruptAt(int calls, int of, Interruption interruption) {
    SimulatedNode leader = cluster.leaderOf(SHARD);
    cluster.nodes().forEach(node -> cluster.logs().slowApply(node.nodeId(), Duration.ofMillis(20)));
    cluster.runUntil("the handler is busy", () -> seen.size() >= calls);
    assertThat(seen).hasSizeLessThan(of);
    switch (interruption) {
      case STEP_DOWN -> stepDown(leader);
      case KILL -> leader.crash();
      case STOP -> cluster.await(leader.stop());
      case HANG -> {
        leader.pause();
        cluster.runFor(Duration.ofSeconds(40)); // beyond the deadline
        leader.resume();
      }
      case CUT -> {
        cluster.network().isolate(leader);
        cluster.runFor(Duration.ofSeconds(4));
        cluster.network().heal();
      }
      case SPLIT -> assertThat(cluster.await(cluster.split(SHARD)).failure()).isEmpty();
      default -> {
        undeploy(leader);
        cluster.runFor(Duration.ofSeconds(5)); // longer than requests wait for a successor
        deploy(leader);
      }
    }
  }

  private void stepDown(SimulatedNode leader) {
    cluster.elect(SHARD, cluster.node((cluster.nodes().indexOf(leader) + 1) % 3));
    cluster.runUntil("another node leads", () -> cluster.leaderOf(SHARD) != null && cluster.leaderOf(SHARD) != leader);
  }

  private void assertStoredInOrder(int count, Interruption interruption) {
    cluster.runFor(Duration.ofSeconds(2)); // for a write that comes late
    assertThat(cluster.await(client.call(borough -> borough.partition(NAME).get(KEY))).getInt(0)).isEqualTo(count - 1);
    assertThat(stored).hasSize(count);
    // A deposed leader that was out of reach may yet call its handler, between the calls of its successor.
    boolean twoLeaders = interruption == Interruption.HANG || interruption == Interruption.CUT;
    int last = -1;
    for (int number : seen) {
      assertThat(number).as("the number after %d", last).isLessThanOrEqualTo(last + 1);
      last = twoLeaders ? Math.max(last, number) : number;
    }
    System.out.printf("%s: %d calls for %d messages, %d at once%n", interruption, seen.size(), count, mostOpen);
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private List<String> logged() {
    return cluster.world().trace().lines().stream().filter(line -> line.contains("SendFailures")).toList();
  }
}
