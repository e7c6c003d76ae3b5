package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Channel;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An undeployment waits for what can finish, and ends all else as a break. The times are the simulation's. */
@NodeTest
class SimulatedUndeploymentsTest {
  private static final String PATTERN = "log/*";
  private static final String NAME = "log/a";
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(600_000);

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private Function<Request, Future<Payload>> work;
  private Supplier<Future<?>> stop = Future::succeededFuture;
  private int calls;
  private SimulatedCluster cluster;
  private SimulatedNode node;
  private SimulatedNode client;
  private String deployment;

  enum Way { BY_VERTX, BY_NODE_WITH_OWN_PATTERN, BY_NODE_WITH_PATTERN, BY_NODE_WITHOUT_PATTERN }

  private class Plain extends RequestVerticle {
    Plain() {}

    Plain(String pattern) {
      super(pattern);
    }

    @Override
    protected Future<Payload> handle(Request request) {
      calls++;
      return "ping".equals(request.payload().body()) ? Future.succeededFuture(Payload.of("pong")) : work.apply(request);
    }

    @Override
    public Future<?> stop() {
      return stop.get();
    }
  }

  @BeforeEach
  void start() {
    cluster = scenario.cluster().options(options -> options.setShards(1)).start(1);
    node = cluster.node(0);
    client = cluster.addClient();
    cluster.awaitSettled();
    scenario.await(scenario.borough(client).partition("any").get(Buffer.buffer("key")));
    run(4_000); // requests wait no longer for the handlers of a node that starts
  }

  private Future<String> deploying(Way way, int instances) {
    DeploymentOptions options = new DeploymentOptions().setInstances(instances);
    return switch (way) {
      case BY_VERTX -> node.vertx().deployVerticle(() -> new Plain(PATTERN), options);
      case BY_NODE_WITH_OWN_PATTERN -> node.borough().deploy(() -> new Plain(PATTERN), options);
      case BY_NODE_WITH_PATTERN -> node.borough().deploy(PATTERN, Plain::new, options);
      case BY_NODE_WITHOUT_PATTERN -> node.borough().deploy(Plain::new, options);
    };
  }

  private void deploy(Way way, int instances) {
    deployment = cluster.await(node.call(borough -> deploying(way, instances)));
    run(100);
  }

  private Future<Void> undeploy() {
    return node.call(borough -> node.vertx().undeploy(deployment));
  }

  private Future<String> redeploy(Way way) {
    return node.call(borough -> node.vertx().undeploy(deployment).compose(gone -> deploying(way, 1)));
  }

  private void run(long ms) {
    cluster.runFor(Duration.ofMillis(ms));
  }

  private long millisOf(Supplier<Future<?>> step) {
    long before = scenario.nanos();
    cluster.await(step.get());
    return (scenario.nanos() - before) / 1_000_000;
  }

  /** Returns the future of a timer, which never completes once the calling verticle is undeployed. */
  private Future<Long> after(long ms) {
    return Future.future(passed -> node.vertx().setTimer(ms, passed::complete));
  }

  private Future<Payload> ask(Payload payload, RequestOptions options) {
    int before = calls;
    Future<Payload> reply = client.call(borough -> borough.request(NAME, payload, options));
    cluster.runUntil("the handler is called", () -> calls > before);
    return reply;
  }

  private Future<List<Integer>> read(Payload payload) {
    return client.call(borough -> borough.request(NAME, payload, PATIENT)
        .compose(reply -> reply.items("body", Integer.class).collect(Collectors.toList())));
  }

  private static Future<Payload> replyWith(Channel<Integer> channel) {
    return Future.succeededFuture(Payload.of(null).items("body", Integer.class, channel.reader()));
  }

  private static Payload upload(Channel<Integer> numbers) {
    return Payload.of(null).items("body", Integer.class, numbers.reader());
  }

  /** The handler of the guide, which needs some time for a number. A request without a stream is a subscription. */
  private Future<Payload> acknowledge(Request request, long eachMs) {
    Channel<Integer> acks = request.channel();
    if (request.payload().stream("body") != null) {
      ItemStream<Integer> numbers = request.payload().items("body", Integer.class);
      numbers.exceptionHandler(acks::fail).endHandler(end -> acks.end()).handler(number -> {
        numbers.pause();
        after(eachMs).compose(stored -> acks.write(number)).onComplete(taken -> numbers.resume(), acks::fail);
      });
    }
    return replyWith(acks);
  }

  private static ErrorCode codeOf(Future<?> future) {
    assertThat(future.failed()).as("has failed: %s", future).isTrue();
    return Failures.of(future.cause()).code();
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void noIdleExchangeSubscriptionOrSocketDelaysARedeployment(Way way) {
    work = request -> acknowledge(request, 1);
    deploy(way, 4);
    List<Exchange<Integer, Integer>> exchanges = new ArrayList<>();
    List<Future<List<Integer>>> readers = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      Channel<Integer> socket = Channel.create();
      socket.write(1);
      readers.addAll(List.of(read(upload(socket)), read(Payload.of(null))));
    }
    run(1_000);
    for (int i = 0; i < 8; i++) {
      exchanges.add(scenario.borough(client).exchange(NAME, Integer.class, Integer.class).handler(ack -> { }));
      scenario.await(exchanges.get(i).write(1));
    }

    assertThat(millisOf(() -> redeploy(way))).isLessThan(100);
    exchanges.forEach(exchange -> scenario.await(exchange.end(2)));
    assertThat(readers).allMatch(reader -> codeOf(reader) == ErrorCode.STREAM_RESET);
  }

  @Test
  void thousandsOfIdleExchangesDelayNoRedeployment() {
    work = request -> acknowledge(request, 1);
    deploy(Way.BY_VERTX, 4);
    for (int i = 0; i < 30; i++) {
      cluster.await(client.call(borough -> Future.all(IntStream.range(0, 100)
          .mapToObj(each -> borough.exchange(NAME, Integer.class, Integer.class).handler(ack -> { }).write(each))
          .toList())));
    }

    assertThat(millisOf(() -> redeploy(Way.BY_VERTX))).isLessThan(100);
    assertThat(cluster.await(ask(Payload.of("ping"), new RequestOptions())).<String>body()).isEqualTo("pong");
  }

  /** Without the break, the channel's end would be one without the answer. */
  @ParameterizedTest
  @EnumSource(Way.class)
  void aBusyExchangeIsBrokenBeforeItsHandlerStops(Way way) {
    Channel<Integer> acks = Channel.create();
    work = request -> replyWith(acks);
    stop = () -> acks.end().otherwiseEmpty().compose(ended -> after(20));
    deploy(way, 1);
    Exchange<Integer, Integer> exchange = scenario.borough(client).exchange(NAME, Integer.class, Integer.class);
    Future<List<Integer>> answers = exchange.collect(Collectors.toList());
    exchange.end(1);
    run(100);
    work = request -> acknowledge(request, 1);

    assertThat(millisOf(() -> redeploy(way))).isLessThan(100);
    assertThat(scenario.await(answers)).containsExactly(1);
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void noBusySubscriptionOrSocketDelaysARedeployment(Way way) {
    work = request -> {
      if (request.payload().stream("body") != null) {
        return acknowledge(request, 2_000);
      }
      Channel<Integer> ticks = request.channel();
      node.vertx().setPeriodic(50, timer -> ticks.write(0));
      return replyWith(ticks);
    };
    deploy(way, 4);
    Channel<Integer> socket = Channel.create();
    socket.write(1);
    List<Future<List<Integer>>> readers = List.of(read(upload(socket)), read(Payload.of(null)));
    run(1_000);

    assertThat(millisOf(() -> redeploy(way))).isLessThan(100);
    run(100);
    assertThat(readers).allMatch(reader -> codeOf(reader) == ErrorCode.STREAM_RESET);
  }

  @Test
  void aSilentChannelOfNoRequestMayFinishAlsoBesideAChannelOfTheRequest() {
    work = request -> {
      Channel<Integer> export = Channel.create();
      after(4_000).onSuccess(due -> export.end(0));
      return replyWith(export).map(reply -> reply.items("news", Integer.class, request.<Integer>channel().reader()));
    };
    assertFinishes(Payload.of(null), 1);
  }

  @Test
  void aStopMayWriteTheLastItemOfAnIdleChannel() {
    work = request -> {
      Channel<Integer> news = request.channel();
      stop = () -> news.end(0).compose(taken -> after(50));
      return replyWith(news);
    };
    assertFinishes(Payload.of(null), 1);
  }

  private void assertFinishes(Payload asked, int count) {
    deploy(Way.BY_VERTX, 1);
    Future<List<Integer>> numbers = read(asked);
    run(1_000);
    assertThat(millisOf(this::undeploy)).isLessThan(4_000);
    assertThat(cluster.await(numbers)).isEqualTo(IntStream.range(0, count).boxed().toList());
  }

  @Test
  void aChannelThatHasEndedWaitsForItsSlowReader() {
    work = request -> {
      Channel<Integer> export = request.channel();
      export.end(0);
      return replyWith(export);
    };
    deploy(Way.BY_VERTX, 1);
    Payload reply = cluster.await(ask(Payload.of(null), PATIENT));
    Future<Void> undeployed = undeploy();
    run(3_000);
    assertThat(undeployed.isComplete()).isFalse();
    Future<List<Integer>> numbers =
        client.call(borough -> reply.items("body", Integer.class).collect(Collectors.toList()));
    assertThat(cluster.await(numbers)).containsExactly(0);
    cluster.await(undeployed);
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void idempotentSendsThatWaitForATimerAreStoredAcrossARedeployment(Way way) {
    Set<Integer> stored = new HashSet<>();
    work = request -> after(2_000).compose(due -> request.partition().put(Buffer.buffer("key"), Buffer.buffer()))
        .onSuccess(revision -> stored.add(request.payload().<Integer>body())).mapEmpty();
    deploy(way, 1);
    cluster.await(client.call(borough -> borough.expose("logs", PATTERN, new BusOptions().setIdempotent(true))));
    client.call(borough -> {
      IntStream.range(0, 5).forEach(number ->
          client.vertx().eventBus().send("logs", number, new DeliveryOptions().addHeader("partition", NAME)));
      return Future.succeededFuture();
    });
    run(500);
    redeploy(way);
    run(3_000);

    assertThat(stored).hasSize(5);
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void anOpenRequestFinishesWithItsStreamAndANewOneWaitsForTheSuccessor(Way way) {
    work = request -> after(2_000).compose(due -> {
      Channel<Integer> export = Channel.create();
      after(1_000).onSuccess(later -> export.end(0));
      return replyWith(export);
    });
    deploy(way, 4);
    Future<List<Integer>> numbers = read(Payload.of(null));
    run(100);
    redeploy(way);
    run(125);
    Future<Payload> next = client.call(borough -> borough.request(NAME, Payload.of("ping")));
    run(4_000);

    assertThat(numbers.result()).containsExactly(0);
    assertThat(next.map(Payload::<String>body).result()).isEqualTo("pong");
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void aRequestThatOutlastsItsTimeFailsAsABreak(Way way) {
    Promise<Payload> query = Promise.promise();
    stop = () -> Future.succeededFuture(query.tryFail("the handler's client was closed"));
    work = request -> request.payload().body().equals("query") ? query.future() : after(100_000).mapEmpty();
    deploy(way, 1);
    Future<Payload> plain = ask(Payload.of("silent"), PATIENT);
    RequestOptions idempotent = new RequestOptions(PATIENT).setIdempotent(true);
    List<Future<Payload>> repeated =
        List.of(ask(Payload.of("silent"), idempotent), ask(Payload.of("query"), idempotent));
    work = request -> Future.succeededFuture();

    redeploy(way);
    run(29_900);
    assertThat(plain.isComplete()).isFalse();
    run(1_200);
    if (way == Way.BY_VERTX || way == Way.BY_NODE_WITH_OWN_PATTERN) {
      assertThat(codeOf(plain)).isEqualTo(ErrorCode.CONNECTION_LOST);
    } else {
      assertThat(plain.isComplete()).as("a request that nobody has waited for keeps its deadline").isFalse();
    }
    assertThat(repeated).allMatch(Future::succeeded);
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void aStuckRequestCostsOtherPartitionsNoExchangeAndNoSendInARedeployment(Way way) {
    List<Integer> sent = new ArrayList<>();
    work = request -> request.exchange() != null ? acknowledge(request, 1)
        : request.payload().body() == null ? Promise.<Payload>promise().future()
        : Future.succeededFuture(Payload.of(sent.add(request.payload().<Integer>body())));
    deploy(way, 4);
    cluster.await(client.call(borough -> borough.expose("logs", PATTERN, new BusOptions().setIdempotent(true))));
    ask(Payload.of(null), PATIENT);
    Future<String> redeployed = node.call(borough -> node.vertx().undeploy(deployment)
        .compose(gone -> after(1_000)).compose(due -> deploying(way, 4)));
    run(100);

    for (int i = 0; i < 40; i++) {
      int number = i;
      assertThat(millisOf(() -> client.call(borough -> {
        client.vertx().eventBus().send("logs", number, new DeliveryOptions().addHeader("partition", "log/b"));
        return borough.exchange("log/b", Integer.class, Integer.class).handler(ack -> { }).end(number);
      }))).isLessThan(4_500);
      run(1_000);
    }
    assertThat(redeployed.succeeded()).isTrue();
    assertThat(sent).isEqualTo(IntStream.range(0, 40).boxed().toList());
  }

  @Test
  void aReplyThatBeginsWhileAnUndeploymentIsHeldUpGetsItsTime() {
    Promise<Payload> slow = Promise.promise();
    work = request -> slow.future();
    deploy(Way.BY_VERTX, 1);
    ask(Payload.of(null), PATIENT);
    undeploy();
    run(4_000);
    work = request -> {
      Channel<Integer> export = Channel.create();
      after(100).onSuccess(due -> slow.complete());
      after(2_000).onSuccess(due -> export.end(0));
      return replyWith(export);
    };
    Future<List<Integer>> numbers = client.call(borough ->
        borough.request(NAME, Payload.of(null), new RequestOptions().setIdempotent(true))
            .compose(reply -> reply.items("body", Integer.class).collect(Collectors.toList())));

    assertThat(cluster.await(numbers)).containsExactly(0);
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void aNewExchangeWaitsForTheSuccessor(Way way) {
    work = request -> acknowledge(request, 1);
    deploy(way, 1);
    cluster.await(undeploy());
    Future<Void> ended =
        scenario.borough(client).exchange(NAME, Integer.class, Integer.class).handler(ack -> { }).end(1);
    run(1_000);
    deploy(way, 1);

    scenario.await(ended);
  }

  @ParameterizedTest
  @EnumSource(names = {"BY_NODE_WITH_PATTERN", "BY_NODE_WITHOUT_PATTERN"})
  void aLongPollHardlyDelaysAHandlerThatStopsFirstAndIsStillAnswered(Way way) {
    Promise<Payload> poll = Promise.promise();
    work = request -> poll.future();
    deploy(way, 1);
    Future<Payload> reply = ask(Payload.of("poll"), PATIENT);
    Future<Payload> hasty = ask(Payload.of("poll"), new RequestOptions().setTimeoutMs(10_000));

    assertThat(millisOf(() -> redeploy(way))).isLessThan(3_100);
    run(120_000);
    assertThat(codeOf(hasty)).isEqualTo(ErrorCode.TIMEOUT);
    node.call(borough -> Future.succeededFuture(poll.tryComplete(Payload.of("news"))));
    assertThat(cluster.await(reply).<String>body()).isEqualTo("news");
  }

  @ParameterizedTest
  @EnumSource(names = {"BY_NODE_WITH_PATTERN", "BY_NODE_WITHOUT_PATTERN"})
  void aHandlerWithoutAPatternOfItsOwnStopsAtOnceAndMayAnswerThere(Way way) {
    Promise<Payload> poll = Promise.promise();
    Channel<Integer> endless = Channel.create();
    work = request -> request.payload().body() == null ? replyWith(endless) : poll.future();
    stop = () -> Future.succeededFuture(poll.tryComplete(Payload.of("bye")));
    deploy(way, 1);
    Future<List<Integer>> numbers = read(Payload.of(null));
    run(100);
    Future<Payload> reply = ask(Payload.of("poll"), new RequestOptions());

    assertThat(millisOf(this::undeploy)).isLessThan(100);
    assertThat(cluster.await(reply).<String>body()).isEqualTo("bye");
    run(100);
    assertThat(codeOf(numbers)).isEqualTo(ErrorCode.STREAM_RESET);
  }

  @ParameterizedTest
  @EnumSource(names = {"BY_NODE_WITH_PATTERN", "BY_NODE_WITHOUT_PATTERN"})
  void aRequestThatWaitsForTheUndeploymentOfItsHandlerIsAnswered(Way way) {
    work = request -> node.vertx().undeploy(deployment).map(Payload.of("gone"));
    deploy(way, 1);
    Future<Payload> reply = ask(Payload.of(null), new RequestOptions());

    assertThat(cluster.await(reply).<String>body()).isEqualTo("gone");
  }

  @ParameterizedTest
  @EnumSource(Way.class)
  void theUndeploymentOfAParentLetsAnOpenRequestFinish(Way way) {
    work = request -> after(2_000).map(Payload.of("late"));
    deployment = cluster.await(node.call(borough -> node.vertx().deployVerticle(parent -> deploying(way, 1))));
    run(100);
    Future<Payload> reply = ask(Payload.of(null), new RequestOptions());
    cluster.await(undeploy());

    assertThat(cluster.await(reply).<String>body()).isEqualTo("late");
  }

  @ParameterizedTest
  @EnumSource(names = {"BY_VERTX", "BY_NODE_WITHOUT_PATTERN"})
  void aNodeThatStopsBreaksTheRequestsThatAreLeft(Way way) {
    work = request -> Promise.<Payload>promise().future();
    deploy(way, 1);
    Future<Payload> reply = ask(Payload.of(null), PATIENT);

    assertThat(millisOf(node::stop)).isLessThan(15_000);
    run(100);
    assertThat(codeOf(reply)).isEqualTo(ErrorCode.CONNECTION_LOST);
  }

  @Test
  void aDeploymentThatFailsLeavesNoIdempotentRequestAndNoInstance() {
    cluster.world().expectError("");
    work = request -> after(100_000).mapEmpty();
    List<Plain> made = new ArrayList<>();
    Future<String> deployed = node.call(borough -> borough.deploy(() -> {
      made.add(new Plain() {
        @Override
        public Future<?> start() {
          return made.get(0) == this ? Future.succeededFuture()
              : after(1_000).compose(due -> Future.failedFuture("on purpose"));
        }
      });
      return made.get(made.size() - 1);
    }, new DeploymentOptions().setInstances(2)));
    run(100);
    Future<Payload> reply = ask(Payload.of(null), PATIENT);
    Future<Payload> repeated = ask(Payload.of(null), new RequestOptions(PATIENT).setIdempotent(true));
    run(35_000);
    Future<Payload> next = client.call(borough -> borough.request(NAME, Payload.of("ping")));
    run(100);

    assertThat(deployed.failed()).isTrue();
    assertThat(repeated.failed()).isTrue();
    assertThat(reply.isComplete()).as("a request that nobody has waited for keeps its deadline").isFalse();
    assertThat(codeOf(next)).isEqualTo(ErrorCode.NO_HANDLER);
  }
}
