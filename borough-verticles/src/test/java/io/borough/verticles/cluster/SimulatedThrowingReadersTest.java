package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Channel;
import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.CapturedLog;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a handler throws while it reads fails a call that would time out. The times are the simulation's. */
@NodeTest
class SimulatedThrowingReadersTest {
  private static final String HANDLER = "log/a";
  private static final String ACTOR = "actor/a";

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final List<Throwable> uncaught = new ArrayList<>();
  private Function<Request, Future<Payload>> handler;
  private Function<Payload, Future<Payload>> actor;
  private RuntimeException fault = new IllegalStateException("on purpose");
  private SimulatedCluster cluster;
  private SimulatedNode node;
  private SimulatedNode client;

  enum Thrower { ITEMS, BYTES, END_OF_ITEMS, END_OF_BYTES, EXCEPTION_HANDLER, PIPED }

  @BeforeEach
  void start() {
    cluster = scenario.cluster().options(options -> options.setShards(1)).start(1);
    cluster.world().expectError("HandlerFailureLog");
    node = cluster.node(0);
    node.vertx().exceptionHandler(uncaught::add);
    client = cluster.addClient();
    cluster.await(node.call(borough -> node.vertx().deployVerticle(new RequestVerticle("log/*") {
      @Override
      protected Future<Payload> handle(Request request) {
        return handler.apply(request);
      }
    })));
    scenario.borough(node).turns("actor/*", turn -> actor.apply(turn.payload()));
    cluster.awaitSettled();
    scenario.await(scenario.borough(client).partition("any").get(Buffer.buffer("key")));
  }

  private void stumble() {
    throw fault;
  }

  private void read(Payload asked, Thrower thrower) {
    switch (thrower) {
      case ITEMS -> asked.items("body", Integer.class).handler(number -> stumble());
      case BYTES -> asked.stream("body").handler(bytes -> stumble()).resume();
      case END_OF_ITEMS -> asked.items("body", Integer.class).exceptionHandler(cause -> { })
          .endHandler(end -> stumble()).handler(number -> { });
      case END_OF_BYTES -> asked.stream("body").endHandler(end -> stumble()).handler(bytes -> { }).resume();
      case EXCEPTION_HANDLER -> asked.items("body", Boolean[].class).exceptionHandler(cause -> stumble())
          .handler(flags -> { });
      default -> {
        Channel<Integer> between = Channel.create();
        asked.items("body", Integer.class).pipeTo(between);
        between.reader().handler(number -> stumble());
      }
    }
  }

  private static Payload replyWith(Channel<Integer> channel) {
    return Payload.of(null).items("body", Integer.class, channel.reader());
  }

  /** Uploads a number, and returns the numbers of the reply as they are after this time. */
  private Future<List<Integer>> call(String partition, long ms) {
    Channel<Integer> numbers = Channel.create();
    numbers.end(1);
    Future<List<Integer>> outcome = client.call(borough -> borough.request(partition, replyWith(numbers))
        .compose(reply -> reply.stream("body") == null ? Future.succeededFuture(List.<Integer>of())
            : reply.items("body", Integer.class).collect(Collectors.toList())));
    cluster.runFor(Duration.ofMillis(ms));
    return outcome;
  }

  private static void assertFailed(Future<?> call, ErrorCode code) {
    assertThat(call.cause()).hasMessageContaining("on purpose");
    assertThat(Failures.of(call.cause()).code()).isEqualTo(code);
  }

  /** The handler of the guide without its exception handler, which throws once at its third line. */
  private Future<List<Integer>> exchangeFiveLines() {
    List<Integer> seen = new ArrayList<>();
    handler = request -> {
      ItemStream<Integer> lines = request.payload().items("body", Integer.class);
      Channel<Integer> acks = request.channel();
      lines.endHandler(end -> acks.end()).handler(line -> {
        seen.add(line);
        if (seen.size() == 3) {
          stumble();
        }
        lines.pause();
        acks.write(line).onComplete(taken -> lines.resume(), acks::fail);
      });
      return Future.succeededFuture(replyWith(acks));
    };
    Exchange<Integer, Integer> exchange = scenario.borough(client).exchange(HANDLER, Integer.class, Integer.class);
    Future<List<Integer>> answers = exchange.collect(Collectors.toList());
    List<Future<Void>> writes = IntStream.rangeClosed(1, 5).mapToObj(exchange::write).toList();
    exchange.end();
    cluster.runFor(Duration.ofMillis(150));
    assertThat(writes.subList(0, 2)).allMatch(Future::succeeded);
    return answers;
  }

  @Test
  void anExchangeFailsAfterItsEarlierAnswersAndTheLogHasTheStackTrace() {
    try (CapturedLog log = new CapturedLog()) {
      assertFailed(exchangeFiveLines(), ErrorCode.HANDLER_FAILED);
      assertThat(log.text()).contains("failed a request for partition " + HANDLER, "IllegalStateException: on purpose");
    }
    assertThat(uncaught).hasSize(1);
  }

  /** As the {@code await} of a write throws it on a virtual thread. */
  @Test
  void anExchangeGoesOnWhenItsHandlerThrowsABreak() {
    fault = ErrorCode.NOT_LEADER.failure("on purpose");
    assertThat(scenario.await(exchangeFiveLines())).containsExactly(1, 2, 3, 4, 5);
  }

  @ParameterizedTest
  @EnumSource(Thrower.class)
  void anUploadAndADuplexRequestFail(Thrower thrower) {
    actor = asked -> {
      read(asked, thrower);
      return Promise.<Payload>promise().future();
    };
    handler = request -> actor.apply(request.payload());
    assertFailed(call(HANDLER, 700), ErrorCode.HANDLER_FAILED);
    assertFailed(call(ACTOR, 700), ErrorCode.TURN_FAILED);
    actor = asked -> {
      read(asked, thrower);
      return Future.succeededFuture(replyWith(Channel.create()));
    };
    assertFailed(call(HANDLER, 700), ErrorCode.HANDLER_FAILED);
    assertFailed(call(ACTOR, 700), ErrorCode.HANDLER_FAILED);
  }

  @Test
  void aThrownRefusalIsTheAnswer() {
    fault = new HandlerException(422, "REFUSED", "on purpose");
    handler = request -> {
      read(request.payload(), Thrower.BYTES);
      return Future.succeededFuture(replyWith(request.channel()));
    };
    assertFailed(call(HANDLER, 700), ErrorCode.HANDLER_REFUSED);
  }

  @Test
  void theFunctionOfAMappedScanFailsTheCall() {
    handler = request -> request.partition().put(Buffer.buffer("key"), Buffer.buffer()).compose(stored ->
        Future.future(reply -> request.partition().scan(new ScanOptions()).map(entry -> {
          stumble();
          return entry;
        }).endHandler(end -> reply.complete()).handler(entry -> { })));
    assertFailed(call(HANDLER, 700), ErrorCode.HANDLER_FAILED);
  }

  @Test
  void aHandlerThatRepliesAnywayOrTakesTheFailureKeepsItsOutcome() {
    handler = request -> {
      read(request.payload(), Thrower.ITEMS);
      return node.vertx().timer(400).mapEmpty();
    };
    assertThat(call(HANDLER, 700).result()).isEmpty();
    handler = request -> Future.<Throwable>future(taken -> request.payload().items("body", Integer.class)
        .exceptionHandler(taken::complete).handler(number -> stumble()))
        .compose(cause -> node.vertx().timer(3_000)).mapEmpty();
    assertThat(call(HANDLER, 4_000).result()).isEmpty();
  }

  @Test
  void aReplyThatGoesOnByItselfArrivesWhole() {
    handler = request -> {
      read(request.payload(), Thrower.ITEMS);
      Channel<Integer> export = request.channel();
      IntStream.range(0, 10).forEach(number -> node.vertx().setTimer(1 + number * 400L, due -> export.write(number)));
      node.vertx().setTimer(4_000, due -> export.end());
      return Future.succeededFuture(replyWith(export));
    };
    assertThat(call(HANDLER, 5_000).result()).hasSize(10);
  }
}
