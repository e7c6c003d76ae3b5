package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.Subscribers;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.ShardId;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.CalmPhase;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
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
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A handler's live stream continues or fails when its partition moves, or else the log names it. */
@NodeTest
class SimulatedChannelsTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final List<String> ROOMS = IntStream.range(0, 18).mapToObj(i -> "room/" + i).toList();
  private static final List<String> FORMS = List.of("items", "stream", "piped", "mapped", "published");

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final List<Listener> listeners = new ArrayList<>(); // of all nodes
  private final Map<SimulatedNode, String> deployments = new LinkedHashMap<>();
  private Function<Request, Future<Payload>> other; // answers the body "other"
  private SimulatedCluster cluster;
  private SimulatedNode client;

  private record Listener(SimulatedNode node, String room, Channel<?> channel, Function<Integer, Future<Void>> tell) {}

  /** Passes each number that it is sent to those who listen to the partition on this node. */
  private final class Rooms extends RequestVerticle {
    private final SimulatedNode node;

    Rooms(SimulatedNode node) {
      super("room/*");
      this.node = node;
    }

    @Override
    protected Future<Payload> handle(Request request) {
      String form = request.payload().body(String.class);
      Payload reply = Payload.of(null);
      switch (form) {
        case "other" -> {
          return other.apply(request);
        }
        case "items" -> reply.items("body", Integer.class, listen(request, request.channel(), number -> number));
        case "plain" -> reply.items("body", Integer.class, listen(request, Channel.create(), number -> number));
        case "stream" -> reply.stream("body", listen(request, request.channel(), line -> Buffer.buffer(line + "\n")));
        case "mapped" -> reply.stream("body", new Lines(listen(request, request.channel(), number -> number)));
        case "published" -> reply.items("body", Integer.class,
            ItemStream.of(listen(request, request.<Integer>channel(), number -> number).toPublisher()));
        case "piped" -> {
          Channel<Integer> outer = Channel.create();
          listen(request, request.<Integer>channel(), number -> number).pipeTo(outer);
          reply.items("body", Integer.class, outer.reader());
        }
        default -> listeners.stream()
            .filter(each -> each.node() == node && each.room().equals(request.partition().name()))
            .forEach(each -> each.tell().apply(Integer.valueOf(form)));
      }
      return Future.succeededFuture(reply);
    }

    private <T> ItemStream<T> listen(Request request, Channel<T> channel, Function<Integer, T> item) {
      Listener listener = new Listener(node, request.partition().name(), channel, item.andThen(channel::write));
      listeners.add(listener);
      return channel.exceptionHandler(cause -> listeners.remove(listener)).reader();
    }
  }

  /** An application's wrapper, which maps numbers to lines. */
  private record Lines(ReadStream<Integer> numbers) implements ReadStream<Buffer> {
    @Override
    public Lines handler(Handler<Buffer> next) {
      numbers.handler(next == null ? null : number -> next.handle(Buffer.buffer(number + "\n")));
      return this;
    }

    @Override
    public Lines exceptionHandler(Handler<Throwable> next) {
      numbers.exceptionHandler(next);
      return this;
    }

    @Override
    public Lines endHandler(Handler<Void> next) {
      numbers.endHandler(next);
      return this;
    }

    @Override
    public Lines pause() {
      numbers.pause();
      return this;
    }

    @Override
    public Lines resume() {
      return fetch(Long.MAX_VALUE);
    }

    @Override
    public Lines fetch(long amount) {
      numbers.fetch(amount);
      return this;
    }
  }

  private void start(int nodes, int shards) {
    cluster = scenario.cluster().options(options -> options.setShards(shards))
        .onStart(node -> node.borough().deploy(() -> new Rooms(node), new DeploymentOptions())
            .onSuccess(id -> deployments.put(node, id)))
        .start(nodes);
    client = cluster.addClient();
    cluster.awaitSettled();
    scenario.await(scenario.borough(client).partition("any").get(Buffer.buffer("key")));
  }

  private void run(long ms) {
    cluster.runFor(Duration.ofMillis(ms));
  }

  private Future<ReadStream<Integer>> subscribe(String room, String form) {
    return client.borough().request(room, Payload.of(form)).map(reply -> reply.items("body", Integer.class));
  }

  private Future<List<Integer>> read(String room, String form) {
    return client.call(node -> subscribe(room, form).compose(numbers -> numbers.collect(Collectors.toList())));
  }

  private List<Future<List<Integer>>> readEachForm() {
    List<Future<List<Integer>>> all =
        IntStream.range(0, ROOMS.size()).mapToObj(i -> read(ROOMS.get(i), FORMS.get(i % FORMS.size()))).toList();
    scenario.until(Duration.ofSeconds(10), () -> listeners.size() == all.size());
    run(100);
    return all;
  }

  private void publish(int number) {
    ROOMS.forEach(room -> scenario.await(client.call(node -> node.request(room, Payload.of("" + number)))));
    run(200);
  }

  private void undeploy(SimulatedNode host) {
    cluster.await(host.call(node -> host.vertx().undeploy(deployments.get(host))));
  }

  private SimulatedNode follower() {
    return cluster.node(cluster.node(0) == cluster.leaderOf(SHARD) ? 1 : 0);
  }

  private static boolean isReset(Future<?> future) {
    return future.failed() && Failures.of(future.cause()).code() == ErrorCode.STREAM_RESET;
  }

  @Test
  void whenTwoNodesJoinEveryFollowerContinuesAndTheLogNamesThePlainChannels() {
    start(3, 6);
    Map<String, SimulatedNode> before = ROOMS.stream().collect(Collectors.toMap(room -> room, cluster::leaderOf));
    Map<String, List<Integer>> heard = new LinkedHashMap<>();
    for (String room : ROOMS) {
      heard.put(room, new ArrayList<>());
      client.call(node -> Future.succeededFuture(
          node.follow(0, last -> subscribe(room, "items"), number -> number).handler(heard.get(room)::add)));
    }
    List<Future<List<Integer>>> plain = ROOMS.stream().map(room -> read(room, "plain")).toList();
    run(1_000);
    publish(1);
    Stream.of(cluster.join(), cluster.join()).toList().forEach(node -> scenario.await(node.started()));
    scenario.until(Duration.ofMinutes(5), () -> ROOMS.stream().map(cluster::leaderOf)
        .anyMatch(leader -> leader == cluster.node(3) || leader == cluster.node(4)));
    cluster.awaitSettled();
    run(15_000);
    publish(2);
    assertThat(heard.values()).allMatch(List.of(1, 2)::equals);
    List<String> moved = ROOMS.stream().filter(room -> cluster.leaderOf(room) != before.get(room)).toList();
    assertThat(moved).isNotEmpty().allMatch(room -> plain.get(ROOMS.indexOf(room)).failed());
    assertThat(listeners).hasSize(2 * ROOMS.size() - (int) plain.stream().filter(Future::failed).count());
  }

  @ParameterizedTest
  @ValueSource(strings = {"election", "there and back", "stop", "undeployment", "cut off", "cut off in a split"})
  void aChannelFailsForItsWriterAndItsCallerHoweverItIsAttached(String event) {
    start(3, 1);
    List<Future<List<Integer>>> all = readEachForm();
    SimulatedNode leader = cluster.leaderOf(SHARD);
    switch (event) {
      case "election" -> cluster.elect(SHARD, follower());
      case "there and back" -> {
        for (SimulatedNode next : List.of(follower(), leader)) { // within milliseconds
          cluster.elect(SHARD, next);
          cluster.runUntil("the election", () -> cluster.leaderOf(SHARD) == next);
        }
      }
      case "stop" -> cluster.await(leader.stop());
      case "undeployment" -> undeploy(leader);
      default -> {
        if (event.endsWith("split")) {
          cluster.split(SHARD);
          cluster.runUntil("the split", () -> leader.routes().ring().split().isOpen());
        }
        cluster.nodes().stream().filter(node -> node != leader).forEach(node -> { // the caller still reaches it
          cluster.network().cut(node, leader);
          cluster.network().cut(leader, node);
        });
        run(10_000);
      }
    }
    run(500);
    assertThat(all).allMatch(SimulatedChannelsTest::isReset);
    assertThat(listeners).isEmpty();
  }

  @Test
  void channelsStayOpenThroughASplitAndOnlyThoseOfAHalfThatMovesFail() {
    start(1, 1);
    List<Future<List<Integer>>> all = readEachForm();
    SimulatedNode leader = cluster.leaderOf(SHARD);
    assertThat(cluster.await(cluster.split(SHARD)).failure()).isEmpty();
    run(500);
    assertThat(all).noneMatch(Future::isComplete);
    SimulatedNode next = cluster.join();
    scenario.until(Duration.ofMinutes(5), () -> ROOMS.stream().anyMatch(room -> cluster.leaderOf(room) == next));
    run(500);
    publish(1);
    listeners.forEach(each -> each.channel().end());
    run(500);
    for (int i = 0; i < ROOMS.size(); i++) {
      assertThat(all.get(i)).as(ROOMS.get(i)).matches(cluster.leaderOf(ROOMS.get(i)) == leader
          ? read -> List.of(1).equals(read.result()) : SimulatedChannelsTest::isReset);
    }
    assertThat(all).anyMatch(Future::succeeded).anyMatch(Future::failed);
  }

  @Test
  void aLeadershipThatIsLostBeforeTheReplyFailsTheChannelsMadeBeforeAndAfter() {
    start(3, 1);
    List<Request> requests = new ArrayList<>();
    Promise<Payload> answer = Promise.promise();
    other = request -> {
      requests.add(request);
      return answer.future();
    };
    SimulatedNode leader = cluster.leaderOf(SHARD);
    Future<Payload> reply =
        client.call(node -> node.request("room/0", Payload.of("other"), new RequestOptions().setTimeoutMs(60_000)));
    run(100);
    Request request = requests.get(0);
    Channel<Integer> early = scenario.await(leader.call(node -> Future.succeededFuture(request.<Integer>channel())));
    cluster.elect(SHARD, follower());
    run(500);
    assertThat(early.write(1)).matches(SimulatedChannelsTest::isReset);
    leader.call(node -> {
      answer.complete(Payload.of(null).items("early", Integer.class, early.reader())
          .items("late", Integer.class, request.<Integer>channel().reader()));
      return answer.future();
    });
    Payload got = scenario.await(reply);
    List<Future<Long>> reads = Stream.of("early", "late")
        .map(name -> client.call(node -> got.items(name, Integer.class).collect(Collectors.counting()))).toList();
    run(500);
    assertThat(reads).allMatch(SimulatedChannelsTest::isReset);
    assertThatThrownBy(request::channel).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void theWriterLearnsOfAChannelThatIsNotSent() {
    start(1, 1);
    List<Function<Request, Future<Payload>>> answers = List.of(
        request -> Future.succeededFuture(),
        request -> Future.failedFuture(ErrorCode.UNAVAILABLE.failure("on purpose")),
        request -> Promise.<Payload>promise().future(),
        request -> {
          Channel<Integer> sent = request.channel();
          sent.end(1);
          return Future.succeededFuture(Payload.of(null).items("body", Integer.class, sent.reader()));
        });
    for (Function<Request, Future<Payload>> answer : answers) {
      List<Future<Void>> writes = new ArrayList<>();
      other = request -> {
        writes.add(request.<Integer>channel().write(1));
        writes.add(request.<Integer>channel().end(1));
        writes.add(Future.future(told -> request.<Integer>channel().exceptionHandler(told::fail)));
        return answer.apply(request);
      };
      client.call(node -> node.request("room/0", Payload.of("other"), new RequestOptions().setTimeoutMs(1_000))
          .compose(reply -> reply.items("body", Integer.class).collect(Collectors.counting())));
      run(3_000);
      assertThat(writes).as("answer %d", answers.indexOf(answer)).hasSize(3).allMatch(SimulatedChannelsTest::isReset);
    }
    undeploy(cluster.node(0));
    new CalmPhase(cluster).verifyNoLeaks();
  }

  @Test
  void aPlainChannelMayFinishAfterAMoveAndOnlyTheStreamsThatAreSilentFail() {
    start(3, 1);
    Future<List<Integer>> export = read("room/0", "plain");
    Channel<Integer> busy = Channel.create();
    Channel<Buffer> unread = Channel.create();
    unread.write(Buffer.buffer(new byte[8 << 20])); // more than a window
    other = request -> Future.succeededFuture(Payload.of(null)
        .items("subscribers", Integer.class, new Subscribers<Integer>().add())
        .items("publisher", Integer.class, ItemStream.<Integer>of(subscriber -> { }))
        .stream("consumer", Vertx.currentContext().owner().eventBus().<Buffer>localConsumer("news").bodyStream())
        .stream("wrapped", new Lines(Channel.<Integer>create().reader()))
        .items("busy", Integer.class, busy.reader())
        .stream("unread", unread.reader())
        .items("own", Integer.class, request.<Integer>channel().reader())
        .stream("own and wrapped", new Lines(request.<Integer>channel().reader())));
    List<String> failed = new ArrayList<>();
    client.call(node -> node.request("room/1", Payload.of("other")).onSuccess(reply -> reply.streamNames().stream()
        .filter(name -> !name.equals("unread"))
        .forEach(name -> reply.stream(name).exceptionHandler(_ -> failed.add(name)).handler(_ -> { }).resume())));
    run(6_000);
    cluster.elect(SHARD, follower());
    run(2_000);
    assertThat(failed).containsExactlyInAnyOrder("own", "own and wrapped");
    failed.clear();
    listeners.get(0).tell().apply(1);
    listeners.get(0).channel().end();
    for (int i = 0; i < 5; i++) {
      busy.write(i);
      run(2_000);
    }
    assertThat(failed).containsExactlyInAnyOrder("subscribers", "publisher", "consumer", "wrapped");
    run(12_000);
    assertThat(failed).hasSize(5).endsWith("busy");
    assertThat(export.result()).containsExactly(1);
  }
}
