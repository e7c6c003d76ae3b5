package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.Entry;
import io.borough.ItemStream;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Request;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.borough.impl.stream.StreamTransport;
import io.borough.impl.topology.ShardId;
import io.borough.options.RequestOptions;
import io.borough.options.StorageOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.WatchedStream;
import io.borough.verticles.simulation.CalmPhase;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every stream of a request or a reply ends once on each side, and leaves nothing open. */
@NodeTest
class SimulatedStreamEndsTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final Buffer KEY = Buffer.buffer("film");
  private static final int TIMEOUT_MS = 5_000;
  private static final int WINDOW_BYTES = 16_384;
  private static final RequestOptions IDLE = new RequestOptions().setTimeoutMs(1_000).setIdleTimeoutMs(2_000);

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final Map<String, Exchange> exchanges = new LinkedHashMap<>();
  private Function<Request, Future<Payload>> handler =
      request -> exchanges.get(request.partition().name()).serve(request);
  private Function<ReadTurn, Future<Payload>> actor = turn -> exchanges.get(turn.partition()).serve(turn.payload());
  private SimulatedCluster cluster;
  private SimulatedNode leader;
  private SimulatedNode client;
  private Random random;

  private enum Server { HANDLER, KEEPING_HANDLER, ACTOR }

  private enum Event { ANSWER, END, FAILURE, CANCELLATION, TIMEOUT }

  /** A request with a stream, whose reply may have one too. */
  private final class Exchange {
    private final Server server;
    private final String partition;
    private final WatchedStream up = new WatchedStream();
    private final WatchedStream down = new WatchedStream();
    private final Promise<Context> called = Promise.promise();
    private final Promise<Payload> answer = Promise.promise();
    private final Future<Payload> reply;
    private Request request; // null for an actor

    Exchange(Server server, SimulatedNode caller, RequestOptions options, String label) {
      this.server = server;
      this.partition = server + "/" + exchanges.size() + " from " + caller + " " + label;
      exchanges.put(partition, this);
      reply = caller.call(node -> node.request(partition, up.attachTo(Payload.of(null)), options).onSuccess(got -> {
        if (!got.streamNames().isEmpty()) {
          down.readFrom(got);
        }
      }));
    }

    Future<Payload> serve(Request asked) {
      request = asked;
      if (server == Server.KEEPING_HANDLER) {
        asked.keepReading();
      }
      return serve(asked.payload());
    }

    Future<Payload> serve(Payload payload) {
      up.readFrom(payload);
      called.complete(Vertx.currentContext());
      return answer.future();
    }

    void answer(Runnable how) {
      called.future().onSuccess(context -> context.runOnContext(now -> how.run()));
    }

    void replyWithStream() {
      answer(() -> answer.complete(down.attachTo(Payload.of(null))));
    }

    void play(Event event) {
      WatchedStream stream = random.nextBoolean() ? up : down;
      stream.write(random.nextInt(8) == 0 ? 2 * WINDOW_BYTES : 0);
      switch (event) {
        case END -> stream.end();
        case FAILURE -> stream.fail();
        case CANCELLATION -> stream.close();
        case ANSWER -> {
          switch (random.nextInt(4)) {
            case 0 -> answer(() -> answer.fail(new HandlerException(415, "NO", "refused on purpose")));
            case 1 -> answer(answer::complete);
            default -> replyWithStream();
          }
        }
        default -> { } // the deadline comes by itself
      }
    }

    void verify() {
      assertThat(reply.isComplete()).as(partition).isTrue();
      up.verifySender("the upload of " + partition);
      up.verifyReader("the upload of " + partition);
      down.verifySender("the download of " + partition);
      down.verifyReader("the download of " + partition);
    }
  }

  private void start(int nodes) {
    start(nodes, StorageOptions.DEFAULT_MAX_OPEN_SCANS);
  }

  private void start(int nodes, int maxOpenScans) {
    cluster = scenario.cluster().options(options -> options.setShards(1).setRedundancy(2)
            .setStorage(options.getStorage().setMaxOpenScans(maxOpenScans)).getStream()
            .setWindowBytes(WINDOW_BYTES).setMaxFrameBytes(WINDOW_BYTES / 4))
        .onStart(node -> FunctionHandler.deploy(node.borough(), request -> handler.apply(request)))
        .onStart(node -> node.borough()
            .deployActor(Server.ACTOR + "/*", () -> new PartitionActor() {
              @Override
              public Future<Payload> turn(Turn turn) {
                return actor.apply(turn);
              }

              @Override
              public Future<Payload> read(ReadTurn turn) {
                return actor.apply(turn);
              }
            }, new DeploymentOptions()))
        .start(nodes);
    client = cluster.addClient();
    scenario.await(scenario.borough(client).partition("any").get(KEY));
    leader = cluster.leaderOf(SHARD);
    random = cluster.world().choices().of("events");
  }

  private void intercept() {
    leader.borough().interceptIncoming((call, next) -> next.proceed());
    Stream.of(leader, client).forEach(node -> node.borough().interceptOutgoing((call, next) -> next.proceed()));
  }

  private void run(long ms) {
    cluster.runFor(Duration.ofMillis(ms));
  }

  private static ErrorCode codeOf(Future<?> future) {
    assertThat(future.failed()).as("%s has failed", future).isTrue();
    return Failures.of(future.cause()).code();
  }

  private void verifyAll() {
    exchanges.values().forEach(Exchange::verify);
    Stream.concat(cluster.running().stream(), Stream.of(client)).forEach(SimulatedStreamEndsTest::assertNothingIsOpen);
    new CalmPhase(cluster).verifyNoLeaks();
  }

  private static void assertNothingIsOpen(SimulatedNode node) {
    StreamTransport.Stats stats = node.streams().stats();
    assertThat(stats).as(node.name()).isEqualTo(new StreamTransport.Stats(0, 0, stats.receivedBytes(), 0));
  }

  private static Stream<List<Event>> ordersOf(List<Event> events) {
    return events.isEmpty() ? Stream.of(List.of()) : events.stream().flatMap(first ->
        ordersOf(events.stream().filter(other -> other != first).toList())
            .map(rest -> Stream.concat(Stream.of(first), rest.stream()).toList()));
  }

  /** The seed chooses each event's stream, the kind of answer, and whether the events race. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void allOrdersOfEventsEndEachStreamOnceOnEachSide(boolean intercepted) {
    start(1);
    if (intercepted) {
      intercept();
    }
    for (List<Event> order : ordersOf(List.of(Event.values())).toList()) {
      for (Server server : Server.values()) {
        Stream.of(leader, client).forEach(caller -> schedule(server, caller, order));
      }
      run(50);
    }
    run(3 * TIMEOUT_MS);
    for (Exchange each : exchanges.values()) { // only these may rightly be open still
      if (each.reply.succeeded()) {
        each.down.end();
        if (each.server == Server.KEEPING_HANDLER) {
          each.up.end();
        }
      }
    }
    run(1_000);
    verifyAll();
    assertThat(exchanges.values()).anyMatch(each -> each.up.isWhole() && each.down.isWhole())
        .anyMatch(each -> each.reply.failed() && codeOf(each.reply) == ErrorCode.TIMEOUT);
  }

  private void schedule(Server server, SimulatedNode caller, List<Event> order) {
    RequestOptions options = new RequestOptions().setTimeoutMs(TIMEOUT_MS).setIdempotent(random.nextBoolean())
        .setIdleTimeoutMs(random.nextInt(3) == 0 ? TIMEOUT_MS : 0);
    Exchange exchange = new Exchange(server, caller, options, order.toString());
    long micros = 0;
    for (Event event : order) {
      micros = event == Event.TIMEOUT ? 1_000L * (TIMEOUT_MS + List.of(0, 500, 2_000).get(random.nextInt(3)))
          : micros + 1 + random.nextInt(random.nextBoolean() ? 500 : 50_000);
      cluster.world().after(1_000 * micros, () -> exchange.play(event));
    }
  }

  private List<Exchange> ofEachKind(RequestOptions options) {
    return Stream.of(Server.values())
        .flatMap(server -> Stream.of(leader, client).map(caller -> new Exchange(server, caller, options, ""))).toList();
  }

  private void flow(List<Exchange> all, Function<Exchange, WatchedStream> stream, int seconds) {
    for (int i = 0; i < seconds; i++) {
      all.forEach(each -> stream.apply(each).write(0));
      run(1_000);
    }
  }

  /** The leadership returns at once, so the first attempt finds a leader when it arrives at last. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theStreamOfAReplyThatAnotherAttemptHasOvertakenIsReset(boolean read) {
    start(3);
    List<WatchedStream> downloads = new ArrayList<>();
    actor = turn -> {
      downloads.add(new WatchedStream());
      return Future.succeededFuture(downloads.getLast().attachTo(Payload.of(null)));
    };
    cluster.network().slow(client, leader, Duration.ofMillis(800));
    Future<Payload> reply = client.call(node -> node
        .request("ACTOR/1", Payload.of(null), new RequestOptions().setRead(read))
        .onSuccess(got -> got.streamNames().forEach(name -> ItemStream.of(got.stream(name)).close())));
    run(10);
    cluster.elect(SHARD, cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow());

    scenario.await(reply);
    run(3_000);

    assertThat(downloads).as("the answered attempts").hasSizeGreaterThan(1);
    cluster.running().forEach(SimulatedStreamEndsTest::assertNothingIsOpen);
  }

  @Test
  void progressExtendsOnlyTheDeadlineOfARequestWithAnIdleTimeout() {
    start(1);
    intercept();
    List<Exchange> fixed = ofEachKind(new RequestOptions());
    List<Exchange> moving = ofEachKind(IDLE);
    flow(List.copyOf(exchanges.values()), each -> each.up, 20);
    assertThat(fixed).allMatch(each -> each.reply.failed());
    assertThat(fixed.get(0).reply.cause()).hasMessageContaining("with idleTimeoutMs");
    moving.forEach(Exchange::replyWithStream);
    flow(moving, each -> each.up, 5); // either direction keeps the other one open
    flow(moving, each -> each.down, 5);
    moving.forEach(each -> each.up.end());
    run(500);
    moving.forEach(each -> each.down.end());
    run(500);
    assertThat(moving).allMatch(each -> each.up.sent().succeeded() && each.down.sent().succeeded());
    verifyAll();
  }

  @Test
  void stalledStreamsFailBeforeAndAfterTheReplyButAHandlerHasItsTimeAfterTheUpload() {
    start(1);
    RequestOptions options = new RequestOptions(IDLE).setTimeoutMs(60_000);
    List<Exchange> unanswered = ofEachKind(options);
    List<Exchange> answered = ofEachKind(options);
    List<Exchange> uploaded = ofEachKind(options);
    answered.forEach(Exchange::replyWithStream);
    uploaded.forEach(each -> each.up.end());
    run(3_000);
    assertThat(unanswered).allMatch(each -> codeOf(each.reply) == ErrorCode.TIMEOUT && each.up.received().failed());
    answered.forEach(each -> assertThat(each.down.received().cause()).hasMessageContaining("idleTimeoutMs = 2000"));
    run(10_000);
    Stream.concat(uploaded.stream(), unanswered.stream()).forEach(each -> each.answer(each.answer::complete));
    run(1_000);
    assertThat(uploaded).allMatch(each -> each.reply.succeeded());
    verifyAll();
  }

  /** All buffers fit into one window, so the sender has nothing left to send. */
  @Test
  void aSlowReaderMakesProgressToo() {
    start(1);
    handler = request -> Future.future(reply -> {
      ReadStream<Buffer> body = request.payload().stream("body").pause();
      body.exceptionHandler(reply::fail).endHandler(end -> reply.complete())
          .handler(bytes -> leader.vertx().setTimer(1_000, later -> body.fetch(1))).fetch(1);
    });
    Exchange exchange = new Exchange(Server.HANDLER, client, IDLE, "");
    for (int i = 0; i < 10; i++) {
      exchange.up.write(0);
      run(50);
    }
    exchange.up.end();
    scenario.await(exchange.reply);
  }

  @Test
  void eachItemOfOneBufferIsProgress() {
    start(1);
    handler = request -> Future.future(reply -> {
      ReadStream<Integer> items = request.payload().items("body", Integer.class).pause();
      items.exceptionHandler(reply::fail).endHandler(end -> reply.complete())
          .handler(item -> leader.vertx().setTimer(1_000, later -> items.fetch(1))).fetch(1);
    });
    Channel<Buffer> lines = Channel.create();
    lines.end(Buffer.buffer("1\n".repeat(10)));
    scenario.await(client.call(node -> node.request("log", Payload.of(null).stream("body", lines.reader()), IDLE)));
  }

  private static Future<Payload> readCarelessly(Payload asked) {
    Channel<Integer> acks = Channel.create();
    asked.items("body", Integer.class).handler(acks::write).endHandler(end -> acks.end());
    return asked.<String>body().equals("duplex")
        ? Future.succeededFuture(Payload.of(null).items("body", Integer.class, acks.reader()))
        : Promise.<Payload>promise().future();
  }

  private void assertRefused(String partition, Payload asked, String reason) {
    Future<Long> call = client.call(node -> node.request(partition, asked)
        .compose(reply -> reply.items("body", Integer.class).collect(Collectors.counting())));
    run(1_000);
    assertThat(call.cause()).as(partition + " " + asked.<String>body())
        .isInstanceOfSatisfying(HandlerException.class, refusal -> assertThat(refusal.reason()).isEqualTo(reason));
  }

  @Test
  void aBadItemFailsItsCallByNameAlsoWithoutAnExceptionHandlerAndItsPayloadIsSpent() {
    start(1);
    handler = request -> readCarelessly(request.payload());
    actor = turn -> readCarelessly(turn.payload());
    for (String partition : List.of("log", Server.ACTOR + "/log")) {
      for (String form : List.of("upload", "duplex")) {
        Channel<Buffer> lines = Channel.create();
        lines.write(Buffer.buffer("1\nbad\n"));
        Payload asked = Payload.of(form).stream("body", lines.reader());
        assertRefused(partition, asked, "UNREADABLE_ITEM");
        assertThat(scenario.await(client.call(node -> node.request(partition, asked)).map("")
            .otherwise(Throwable::getMessage))).contains("was sent before");
        assertRefused(partition, Payload.of(form), "MISSING_STREAM");
      }
    }
    verifyAll();
  }

  /** A mapping as an application writes it, which does not even pass a removed handler on. */
  private record Wrapper<T>(ReadStream<T> source, Function<T, Buffer> mapping) implements ReadStream<Buffer> {
    @Override
    public ReadStream<Buffer> handler(Handler<Buffer> next) {
      source.handler(item -> next.handle(mapping.apply(item)));
      return this;
    }

    @Override
    public ReadStream<Buffer> exceptionHandler(Handler<Throwable> next) {
      source.exceptionHandler(next);
      return this;
    }

    @Override
    public ReadStream<Buffer> endHandler(Handler<Void> next) {
      source.endHandler(next);
      return this;
    }

    @Override
    public ReadStream<Buffer> pause() {
      source.pause();
      return this;
    }

    @Override
    public ReadStream<Buffer> resume() {
      return fetch(Long.MAX_VALUE);
    }

    @Override
    public ReadStream<Buffer> fetch(long amount) {
      source.fetch(amount);
      return this;
    }
  }

  @Test
  void aScanAndAChannelAreReleasedThroughAWrapperOfTheApplication() {
    start(1, 1);
    for (int i = 0; i < 10; i++) {
      scenario.await(client.borough().partition("rows").put(Buffer.buffer("k" + i), Buffer.buffer(new byte[10_000])));
    }
    ReadStream<Entry> scan = leader.borough().partition("rows").scan(new ScanOptions().setPageSize(1));
    Channel<String> texts = Channel.create();
    handler = request -> Future.succeededFuture(Payload.of(null).stream("rows", new Wrapper<>(scan, Entry::value))
        .stream("texts", new Wrapper<>(texts.reader(), Buffer::buffer)));
    Payload reply = scenario.await(client.call(node -> node.request("rows", Payload.of(null))));
    run(500);
    reply.streamNames().forEach(name -> reply.items(name, Buffer.class).close());
    run(2_000);
    Future<Void> written = texts.write("late");
    Future<Long> nextScan = leader.call(node ->
        node.partition("rows").scan(new ScanOptions().setPageSize(1)).collect(Collectors.counting()));
    run(500);
    assertThat(codeOf(written)).isEqualTo(ErrorCode.STREAM_RESET);
    assertThat(nextScan.result()).as("the only place for a scan is free").isEqualTo(10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandlerStoresASteadyUploadOfAnyDurationAndNothingOfAStalledOne(boolean stalls) {
    start(1);
    handler = request -> request.partition().putBlob(KEY, request.payload().stream("body")).otherwiseEmpty().mapEmpty();
    Channel<Buffer> film = Channel.create();
    Future<Payload> reply =
        client.call(node -> node.request("films", Payload.of(null).stream("body", film.reader()), IDLE));
    for (int i = 0; i < 60; i++) {
      film.write(Buffer.buffer(new byte[40_000]));
      run(1_000);
    }
    run(stalls ? 2_000 : 0);
    film.end();
    run(1_000);
    assertThat(reply.failed()).isEqualTo(stalls);
    assertThat(scenario.await(client.borough().partition("films").list(new ScanOptions().setValues(false))).isEmpty())
        .isEqualTo(stalls);
    verifyAll();
  }

  @Test
  void aRequestThatReachesNoHandlerEndsItsStreams() {
    start(1);
    Borough node = client.borough();
    List<Function<Payload, Future<Payload>>> calls = List.of(
        payload -> node.request("", payload),
        payload -> node.request("p", payload, null),
        payload -> node.request("p", payload, new RequestOptions().setRead(true)),
        payload -> node.request("p", payload, new RequestOptions().addHeader("x", "y".repeat(100_000))),
        payload -> node.request("p", payload),
        payload -> node.interceptOutgoing((call, next) -> Future.failedFuture("refused")).request("p", payload));
    scenario.await(leader.call(own -> FunctionHandler.undeployAll(own).mapEmpty()));
    for (Function<Payload, Future<Payload>> call : calls) {
      WatchedStream up = new WatchedStream();
      Future<Payload> reply = client.call(same -> call.apply(up.attachTo(Payload.of(null))));
      run(TIMEOUT_MS);
      assertThat(codeOf(up.sent())).isEqualTo(codeOf(reply));
      up.verifySender("call " + calls.indexOf(call));
    }
    verifyAll();
  }

  private List<Exchange> duplexes() {
    List<Exchange> all = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      all.add(new Exchange(Server.KEEPING_HANDLER, client, new RequestOptions(), ""));
    }
    all.forEach(Exchange::replyWithStream);
    flow(all, each -> each.up, 8);
    return all;
  }

  @Test
  void keptStreamsAndTheirWritesGoOnThroughASplit() {
    start(1);
    List<Exchange> all = duplexes();
    assertThatThrownBy(all.get(0).request::keepReading).isInstanceOf(IllegalStateException.class);
    all.forEach(each -> each.down.end());
    assertThat(cluster.await(cluster.split(SHARD)).failure()).isEmpty();
    flow(all, each -> each.up, 2);
    all.forEach(each -> scenario.await(leader.call(node -> each.request.partition().put(KEY, KEY))));
    all.forEach(each -> each.up.end());
    run(500);
    assertThat(all).allMatch(each -> each.up.sent().succeeded());
    verifyAll();
  }

  @ParameterizedTest
  @ValueSource(strings = {"election", "stop", "leader's crash", "caller's crash"})
  void keptStreamsFailOnEachSideThatIsLeft(String event) {
    start(3);
    List<Exchange> all = duplexes();
    switch (event) {
      case "election" -> cluster.elect(SHARD, cluster.node(cluster.node(0) == leader ? 1 : 0));
      case "stop" -> cluster.await(leader.stop());
      case "leader's crash" -> leader.crash();
      default -> client.crash();
    }
    run(15_000);
    if (client.isAlive()) {
      assertThat(all).allMatch(each -> each.up.sent().failed() && each.down.received().failed());
      assertNothingIsOpen(client);
    }
    if (!event.equals("leader's crash")) {
      assertThat(all).allMatch(each -> each.down.sent().failed() && each.up.received().failed());
    }
    cluster.running().forEach(SimulatedStreamEndsTest::assertNothingIsOpen);
  }

  @Test
  void anUploadThatADeadLeaderNeverBeganGoesToTheNextOne() {
    start(3);
    leader.crash();
    Exchange exchange =
        new Exchange(Server.HANDLER, client, new RequestOptions().setIdempotent(true).setTimeoutMs(60_000), "");
    exchange.up.write(0);
    exchange.up.end();
    scenario.await(exchange.up.received());
    scenario.await(exchange.up.sent());
  }
}
