package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Channel;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StatusMessages.RefusalCount;
import io.borough.options.RequestOptions;
import io.borough.options.StreamOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a node has no room for a stream, idle exchanges give theirs up, and busy ones keep them. */
@NodeTest
class SimulatedIdleExchangesTest {
  private static final int MAX_STREAMS = 40;

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final List<SimulatedNode> callers = new ArrayList<>();
  private final List<Throwable> breaks = new ArrayList<>(); // which handlers have seen
  private SimulatedCluster cluster;
  private SimulatedNode leader;
  private boolean takesFailures = true;
  private int requests;
  private int items;
  private int ends;

  /** Answers each item with itself, after as many milliseconds as it says. */
  private Future<Payload> echo(Request request) {
    requests++;
    ItemStream<Long> delays = request.payload().items("body", Long.class);
    Channel<Long> answers = request.channel();
    if (takesFailures) {
      delays.exceptionHandler(cause -> {
        breaks.add(cause);
        answers.fail(cause);
      });
    }
    delays.endHandler(end -> {
      ends++;
      answers.end();
    }).handler(delayMs -> {
      items++;
      delays.pause();
      Vertx.currentContext().owner().timer(delayMs).compose(waited -> answers.write(delayMs))
          .onComplete(taken -> delays.resume(), answers::fail);
    });
    return Future.succeededFuture(Payload.of(null).items("body", Long.class, answers.reader()));
  }

  /** Starts one node, which is also the caller if it has no clients. */
  private void start(int clients, Consumer<StreamOptions> limits) {
    cluster = scenario.cluster().options(options -> limits.accept(options.setShards(1).getStream()))
        .onStart(node -> node.borough().deploy("log/*", () -> new RequestVerticle() {
          @Override
          protected Future<Payload> handle(Request request) {
            return echo(request);
          }
        }, new DeploymentOptions().setInstances(2))).start(1);
    leader = cluster.node(0);
    IntStream.range(0, clients).forEach(each -> callers.add(cluster.addClient()));
    if (clients == 0) {
      callers.add(leader);
    }
    callers.forEach(caller -> scenario.await(scenario.borough(caller).partition("any").get(Buffer.buffer("key"))));
  }

  private void start(int clients) {
    start(clients, limits -> limits.setMaxStreams(MAX_STREAMS));
  }

  private Exchange<Long, Long> open(int number, long timeoutMs) {
    return scenario.await(callers.get(number % callers.size()).call(node -> Future.succeededFuture(
        node.exchange("log/" + number, Long.class, Long.class, new RequestOptions().setTimeoutMs(timeoutMs))
            .exceptionHandler(cause -> { }).handler(answer -> { }))));
  }

  private List<Exchange<Long, Long>> openIdle(int count) {
    List<Exchange<Long, Long>> exchanges = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      exchanges.add(open(i, 30_000));
      scenario.await(exchanges.get(i).write(1L));
    }
    return exchanges;
  }

  /** Takes all streams of the leader for a time, by exchanges that wait for an answer. */
  private Future<?> occupy(int clients, long ms) {
    List<Future<Void>> writes = new ArrayList<>();
    for (int i = 0; i < MAX_STREAMS / (clients == 0 ? 4 : 2); i++) {
      writes.add(open(i, 30_000).write(ms));
      run(20);
    }
    assertThat(requests).isEqualTo(writes.size());
    return Future.all(writes);
  }

  private void run(long ms) {
    cluster.runFor(Duration.ofMillis(ms));
  }

  private BoroughException failureOf(Future<?> future) {
    cluster.runUntil("the failure", future::isComplete);
    assertThat(future.failed()).as("%s has failed", future).isTrue();
    return Failures.of(future.cause());
  }

  private List<String> reachedLimits() {
    return leader.messenger().overloads().recent().stream().map(RefusalCount::limit).toList();
  }

  /** With 12 clients only the leader's streams run short. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 12})
  void manyIdleExchangesWriteAgainInTurnAndAllAtOnce(int clients) {
    start(clients);
    List<Exchange<Long, Long>> exchanges = openIdle(120);
    exchanges.forEach(exchange -> scenario.await(exchange.write(1L)));
    assertThat(items).as("no item was sent twice").isEqualTo(240);
    assertThat(reachedLimits()).isEmpty();

    scenario.await(Future.all(exchanges.stream().map(exchange -> exchange.write(50L)).toList()));
    assertThat(ends).isZero();
    assertThat(breaks).isNotEmpty().allMatch(cause -> Failures.of(cause).code() == ErrorCode.STREAM_RESET);
    scenario.await(Future.all(exchanges.stream().map(Exchange::end).toList()));
    run(100);
    assertThat(leader.streams().stats()).extracting("sending", "receiving").containsExactly(0, 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 12})
  void idleExchangesLeaveAllStreamsToOtherRequests(int clients) {
    start(clients);
    openIdle(60);
    List<Channel<Long>> uploads = new ArrayList<>();
    List<Future<List<Long>>> answers = new ArrayList<>();
    for (int i = 0; i < MAX_STREAMS / (clients == 0 ? 4 : 2); i++) {
      Channel<Long> upload = Channel.create();
      uploads.add(upload);
      answers.add(callers.get(0).call(node -> node
          .request("log/plain", Payload.of(null).items("body", Long.class, upload.reader()))
          .compose(reply -> reply.items("body", Long.class).collect(Collectors.toList()))));
    }
    run(100);
    uploads.forEach(upload -> upload.end(1L));
    answers.forEach(each -> assertThat(scenario.await(each)).containsExactly(1L));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 12})
  void upToTheLimitEveryIdleExchangeKeepsItsRequest(int clients) {
    start(clients);
    List<Exchange<Long, Long>> exchanges = openIdle(MAX_STREAMS / (clients == 0 ? 4 : 2));
    run(2_000);
    scenario.await(Future.all(exchanges.stream().map(exchange -> exchange.end(1L)).toList()));
    assertThat(breaks).isEmpty();
    assertThat(List.of(requests, ends)).containsOnly(exchanges.size());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 12})
  void aBurstThatFitsTheLimitIsNotRefused(int clients) {
    start(clients);
    List<Exchange<Long, Long>> exchanges =
        IntStream.range(0, MAX_STREAMS / (clients == 0 ? 4 : 2)).mapToObj(number -> open(number, 30_000)).toList();
    scenario.await(Future.all(exchanges.stream().map(exchange -> exchange.write(1_000L)).toList()));
    assertThat(List.of(requests, items)).containsOnly(exchanges.size());
    assertThat(reachedLimits()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 12})
  void anExchangeThatWaitsForAnAnswerKeepsItsRequest(int clients) {
    start(clients);
    Exchange<Long, Long> slow = open(0, 30_000);
    scenario.await(slow.write(1L));
    Future<Void> answered = slow.write(10_000L);
    openIdle(60);
    assertThat(answered.isComplete()).isFalse();
    scenario.await(answered);
    assertThat(List.of(requests, items)).containsExactly(61, 62);
  }

  /** A failure that reaches a context fails the scenario. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 12})
  void aHandlerWithoutAnExceptionHandlerHasNothingLogged(int clients) {
    takesFailures = false;
    start(clients);
    openIdle(60);
    run(100);
    assertThat(ends).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 12})
  void anExchangeOutlastsAShortageOrFailsWithItsCause(int clients) {
    start(clients);
    Future<?> busy = occupy(clients, 8_000);
    int before = requests;
    Future<Void> patient = open(0, 30_000).write(1L);
    run(50);
    assertThat(reachedLimits()).contains("stream.maxStreams");

    BoroughException refusal = failureOf(open(1, 2_000).write(1L));
    assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(refusal).hasMessageContaining("stream.maxStreams");
    assertThat(requests).as("no handler was called in vain").isEqualTo(before);
    scenario.await(patient);
    scenario.await(busy);
  }

  @Test
  void aRefusedStreamOfAPlainRequestIsCounted() {
    start(12);
    occupy(12, 8_000);
    callers.get(0).call(node ->
        node.request("log/plain", Payload.of(null).items("body", Long.class, Channel.<Long>create().reader())));
    cluster.runUntil("the refusal", () -> !breaks.isEmpty());
    assertThat(breaks.get(0)).hasMessageContaining("stream.maxStreams");
    assertThat(reachedLimits()).contains("stream.maxStreams");
  }
}
