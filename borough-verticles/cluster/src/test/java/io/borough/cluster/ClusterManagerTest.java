package io.borough.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.ChangeStream;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What Vert.x's own tests of cluster managers do not show: deaths, lapses, outages, many addresses and refusals. */
@NodeTest
class ClusterManagerTest {
  @RegisterExtension
  static final LocalCluster CLUSTER = LocalCluster.ofThree().withShards(1).onRunningTime();

  private static final Duration SHORT = Duration.ofSeconds(2);
  private static final Duration LONG = Duration.ofMinutes(10);

  private final String name = UUID.randomUUID().toString();
  private final Partition stored = CLUSTER.node(0).partition(".shared/" + name + "/members");
  private final List<Vertx> instances = new ArrayList<>();
  private final List<Borough> clients = new ArrayList<>();

  private record Node(Vertx vertx, BoroughClusterManager manager) {
    String id() {
      return manager.getNodeId();
    }

    MessageConsumer<String> echo(String address) {
      return vertx.eventBus().consumer(address, message -> message.reply(address));
    }

    Future<String> ask(String address) {
      return vertx.eventBus().<String>request(address, "").map(Message::body);
    }

    List<RegistrationInfo> registrations(String address) {
      Promise<List<RegistrationInfo>> found = Promise.promise();
      manager.getRegistrations(address, found);
      return await(found.future());
    }

    boolean reaches(String address) {
      return await(ask(address).map(true).recover(failure ->
          failure instanceof ReplyException e && e.failureType() == ReplyFailure.NO_HANDLERS
              ? Future.succeededFuture(false) : Future.failedFuture(failure)));
    }
  }

  @AfterEach
  void close() {
    instances.forEach(vertx -> await(vertx.close()));
    clients.forEach(client -> await(client.stop()));
  }

  @Test
  void aLookUpSeesEveryRegistrationThatHasCompletedElsewhere() {
    Node server = join(CLUSTER.node(1), LONG);
    Node caller = join(CLUSTER.node(2), LONG);
    for (int i = 0; i < 100; i++) {
      MessageConsumer<String> consumer = server.echo("a" + i);
      await(consumer.completion());
      assertThat(await(caller.ask("a" + i))).isEqualTo("a" + i);
      await(consumer.unregister());
      assertThat(caller.registrations("a" + i)).isEmpty();
    }
  }

  @Test
  void tenThousandAddressesTakeFewWritesAndGoWithTheirMember() {
    Node server = join(CLUSTER.node(1), LONG);
    long before = await(stored.getEntry(Buffer.buffer("h"))).revision();
    Promise<Object> registered = Promise.promise();
    server.vertx().runOnContext(begun -> Future.all(IntStream.range(0, 10_000)
        .mapToObj(i -> server.echo("a" + i).completion()).toList()).onComplete(registered));
    await(registered.future());
    List<Long> revisions =
        await(stored.scan(new ScanOptions()).collect(Collectors.mapping(Entry::revision, Collectors.toList())));
    assertThat(revisions).hasSize(10_002).allMatch(revision -> revision > before);
    assertThat(revisions.stream().distinct().count()).isLessThan(100);

    Node caller = join(CLUSTER.node(2), LONG);
    await(Future.all(IntStream.range(0, 10_000).mapToObj(i -> caller.ask("a" + i)).toList()));
    await(server.vertx().close());
    eventually(() -> caller.manager().getNodes().equals(List.of(caller.id())));
    assertThat(caller.reaches("a9999")).isFalse();
    assertThat(storedRegistrations()).isZero();
  }

  @Test
  void aMemberThatDiesLosesItsRegistrationsAndGetsThemBackWhenItReturns() {
    Node survivor = join(CLUSTER.node(0), SHORT);
    List<String> events = listen(survivor);
    Borough client = client();
    Node dying = join(client, SHORT);
    await(dying.echo("a").completion());
    eventually(() -> survivor.reaches("a"));

    await(client.stop());
    eventually(() -> events.contains("left " + dying.id()) && !survivor.reaches("a") && storedRegistrations() == 0);
    assertThat(survivor.manager().getNodes()).containsExactly(survivor.id());
    assertThat(await(dying.ask("a"))).as("its own consumers").isEqualTo("a");

    await(client.start());
    eventually(() -> survivor.reaches("a") && events.get(events.size() - 1).equals("added " + dying.id()));
  }

  @Test
  void aLapseIsLoggedOnBothSidesAndAnOrderlyLeaveIsNot() {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger("io.borough.cluster.impl.members.Member");
    log.setFilter(line -> lines.add(line.getLevel() + " " + line.getMessage()));
    try {
      Node survivor = join(CLUSTER.node(0), LONG);
      Node leaving = join(CLUSTER.node(1), LONG);
      Borough client = client();
      Node dying = join(client, SHORT);
      await(leaving.vertx().close());
      await(client.stop());
      String where = "127.0.0.1:" + dying.manager().getNodeInfo().port();
      eventually(() -> Stream.of("at " + where + " is removed", "has not renewed").allMatch(text -> lines.stream()
          .anyMatch(line -> line.startsWith("WARNING") && line.contains(dying.id()) && line.contains(text))));
      assertThat(survivor.manager().getNodes()).doesNotContain(leaving.id());
      assertThat(lines).noneMatch(line -> line.contains(leaving.id()));
    } finally {
      log.setFilter(null);
    }
  }

  /** Vert.x drops the failure of a {@code consumer} or {@code put} whose future nobody reads. */
  @Test
  void aRefusalIsLoggedOnceAndUsersTextStaysText() {
    List<String> lines = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger("io.borough.cluster.impl.CallWarnings");
    log.setFilter(line -> lines.add(line.getLevel() + " " + line.getMessage()));
    try {
      Node node = join(CLUSTER.node(0), LONG);
      AsyncMap<String, Object> map = await(node.vertx().sharedData().getAsyncMap("a\nb"));
      failure(map.put("k", Locale.ROOT));
      failure(map.put("l", Locale.ROOT));
      failure(map.put("k", new byte[2 << 20]));
      failure(node.echo("c".repeat(16_385)).completion());
      assertThat(lines).allMatch(line -> line.startsWith("WARNING") && line.length() < 1_000).satisfiesExactly(
          line -> assertThat(line).contains("map/a?b", "java.util.Locale is not allowed"),
          line -> assertThat(line).contains("map/a?b", "byte[]"),
          line -> assertThat(line).contains("consumer of ccc", "16385 characters"));
    } finally {
      log.setFilter(null);
    }
  }

  /** The listener of Vert.x's high availability ends a failover by writing to a map. */
  @Test
  void aListenerThatRunsWhileItsMemberLeavesStillHasTheMaps() {
    Node node = join(CLUSTER.node(0), LONG);
    Promise<Void> left = Promise.promise();
    Promise<String> written = Promise.promise();
    node.manager().nodeListener(new NodeListener() {
      @Override
      public void nodeAdded(String id) {
        node.manager().leave(left);
        Map<String, String> map = node.manager().getSyncMap("failover");
        Future.succeededFuture().map(none -> map.put("k", "v")).map(former -> map.remove("k")).onComplete(written);
      }

      @Override
      public void nodeLeft(String id) {}
    });
    join(CLUSTER.node(1), LONG);
    assertThat(await(written.future())).isEqualTo("v");
    await(left.future());
  }

  @Test
  void aJoinOutlastsASnapshotThatTakesLongerThanItsLease() {
    Borough slow = Slowed.of(CLUSTER.node(0), "changes", ChangeStream.class,
        feed -> await(Future.fromCompletionStage(new CompletableFuture<ChangeStream>()
            .completeOnTimeout(feed, 1_500, TimeUnit.MILLISECONDS))));
    assertThat(join(slow, Duration.ofSeconds(1)).manager().isActive()).isTrue();
  }

  @Test
  void aFeedThatHasFailedReturnsSoonWhateverTheLease() {
    Node server = join(CLUSTER.node(1), LONG);
    Borough client = client();
    Node caller = join(client, Duration.ofHours(1));
    await(client.stop());
    await(server.echo("a").completion());
    await(client.start());
    eventually(() -> caller.reaches("a"));
  }

  /** With these leases only a release can move it in time. */
  @Test
  void aSingletonMovesWhenItsMemberCloses() {
    List<Node> started = new CopyOnWriteArrayList<>();
    for (Node node : List.of(join(CLUSTER.node(1), LONG), join(CLUSTER.node(2), LONG))) {
      await(node.manager().sharedData().singleton("s", () -> own -> Future.succeededFuture(started.add(node))));
    }
    eventually(() -> started.size() == 1);
    await(started.get(0).vertx().close());
    eventually(() -> started.size() == 2);
    assertThat(started).doesNotHaveDuplicates();
  }

  @Test
  void aMemberWhoseEntriesAreGoneWritesEverythingAgain() {
    Node server = join(CLUSTER.node(1), SHORT);
    await(Future.all(server.echo("a").completion(), server.echo("b").completion(),
        server.vertx().eventBus().localConsumer("local", message -> { }).completion()));
    await(stored.drop());
    eventually(() -> storedRegistrations() == 2);
    Node caller = join(CLUSTER.node(2), SHORT);
    eventually(() -> caller.reaches("a") && caller.reaches("b"));
    assertThat(caller.reaches("local")).isFalse();
  }

  /** The cache of the event bus ignores that registrations were lost, and would keep its addresses for ever. */
  @Test
  void aMemberThatWasCutOffLearnsWhatHasChangedAndRepeatsItsRemovals() {
    Node server = join(CLUSTER.node(1), LONG);
    Borough client = client();
    Node cutOff = join(client, SHORT);
    MessageConsumer<String> theirs = server.echo("theirs");
    MessageConsumer<String> own = cutOff.echo("own");
    await(Future.all(theirs.completion(), own.completion(), server.echo("unused").completion()));
    assertThat(cutOff.registrations("unused")).hasSize(1);
    assertThat(await(cutOff.ask("theirs"))).isEqualTo("theirs");

    await(client.stop());
    await(theirs.unregister());
    assertCode(failure(own.unregister()), ErrorCode.STOPPED);
    assertCode(failure(cutOff.echo("refused").completion()), ErrorCode.STOPPED);
    assertThat(await(cutOff.ask("unused"))).isEqualTo("unused");

    await(client.start());
    // a write succeeds as long as the event bus knows a node for its address
    eventually(() -> await(cutOff.vertx().eventBus().sender("theirs").write("").map(false)
        .otherwise(ReplyException.class::isInstance)));
    await(cutOff.echo("later").completion());
    assertThat(server.registrations("own")).isEmpty();
    assertThat(server.registrations("refused")).isEmpty();
  }

  @Test
  void messagesFlowWhileAllDataNodesRestartAndNoMemberIsGivenUp() {
    Duration lease = SharedDataOptions.DEFAULT_LEASE;
    Node server = join(client(), lease);
    Node caller = join(client(), lease);
    await(server.echo("a").completion());
    assertThat(await(caller.ask("a"))).isEqualTo("a");
    List<String> events = listen(caller);
    List<Future<String>> traffic = new CopyOnWriteArrayList<>();
    long timer = caller.vertx().setPeriodic(10, fired -> traffic.add(caller.ask("a")));

    await(Future.join(CLUSTER.nodes().stream().map(Borough::stop).toList()));
    try {
      Future<Void> lapsed = caller.vertx().timer(lease.toMillis());
      assertThat(failure(server.echo("b").completion())).isInstanceOf(BoroughException.class);
      await(lapsed);
    } finally {
      await(Future.join(CLUSTER.nodes().stream().map(Borough::start).toList()));
      CLUSTER.awaitSettled();
    }
    eventually(() -> server.echo("c").completion().map(true).otherwise(false).await());
    eventually(() -> caller.ask("c").map(true).otherwise(false).await());
    caller.vertx().cancelTimer(timer);

    await(Future.all(List.copyOf(traffic)));
    assertThat(traffic).isNotEmpty();
    assertThat(events).isEmpty();
    assertThat(caller.registrations("a")).hasSize(1);
    assertThat(caller.registrations("b")).isEmpty();
  }

  /** Vert.x runs its close hooks, which end ordinary feeds, before it undeploys the verticles. */
  @Test
  void aVerticleThatStopsWithItsVertxReachesANewAddress() {
    Node server = join(CLUSTER.node(1), LONG);
    Node closing = join(CLUSTER.node(2), LONG);
    Promise<Void> stopping = Promise.promise();
    Promise<Void> registered = Promise.promise();
    Promise<String> reply = Promise.promise();
    await(closing.vertx().deployVerticle(new VerticleBase() {
      @Override
      public Future<?> stop() {
        stopping.complete();
        return registered.future().compose(go -> closing.ask("late")).andThen(reply);
      }
    }));
    closing.vertx().close();
    await(stopping.future());
    server.echo("late").completion().onComplete(registered);
    assertThat(await(reply.future())).isEqualTo("late");
  }

  @Test
  void theSynchronousMapIsTheSharedOneAndRefusesAnEventLoop() {
    Node node = join(CLUSTER.node(0), LONG);
    Map<String, String> map = node.manager().getSyncMap("m");
    assertThat(map.put("k", "1")).isNull();
    assertThat(map.put("k", "2")).isEqualTo("1");
    assertThat(await(await(node.manager().sharedData().<String, String>getAsyncMap("m")).get("k"))).isEqualTo("2");
    Promise<String> read = Promise.promise();
    node.vertx().runOnContext(begun -> Future.succeededFuture("k").map(map::get).onComplete(read));
    assertCode(failure(read.future()), ErrorCode.UNSUPPORTED);
  }

  @Test
  void whatCannotWorkIsRefused() {
    Borough unstarted = Borough.create(CLUSTER.options(9));
    BoroughClusterManager early = new BoroughClusterManager(unstarted, name);
    assertThatThrownBy(early::sharedData).hasMessageContaining("no Vert.x was built");
    Throwable refusal = failure(Vertx.builder().withClusterManager(early).buildClustered());
    assertCode(refusal, ErrorCode.NOT_STARTED);
    assertThat(refusal).hasMessageContaining("a Vert.x of its own");

    Node node = join(CLUSTER.node(0), LONG);
    assertThatThrownBy(() -> node.manager().init(node.vertx())).hasMessageContaining("create one for each");
    assertCode(failure(node.echo("a".repeat(16_385)).completion()), ErrorCode.INVALID_ARGUMENT);
    await(node.echo("ä".repeat(16_384)).completion());
    assertThat(node.manager().getNodeInfo().host()).isEqualTo("127.0.0.1");

    assertThatThrownBy(() -> new BoroughClusterManager(unstarted, "a/b")).hasMessageContaining("namespace");
    assertThatThrownBy(() -> new BoroughClusterManager(unstarted, "a", new SharedDataOptions().setNamespace("b")))
        .hasMessageContaining("namespace is b");
  }

  private Node join(Borough borough, Duration lease) {
    BoroughClusterManager manager = new BoroughClusterManager(borough, name, new SharedDataOptions().setLease(lease));
    Vertx vertx = await(Vertx.builder().withClusterManager(manager).buildClustered());
    instances.add(vertx);
    return new Node(vertx, manager);
  }

  private Borough client() {
    Borough client = CLUSTER.client();
    clients.add(client);
    await(client.start());
    return client;
  }

  private static List<String> listen(Node node) {
    List<String> events = new CopyOnWriteArrayList<>();
    node.manager().nodeListener(new NodeListener() {
      @Override
      public void nodeAdded(String id) {
        events.add("added " + id);
      }

      @Override
      public void nodeLeft(String id) {
        events.add("left " + id);
      }
    });
    return events;
  }

  private int storedRegistrations() {
    return await(stored.list(new ScanOptions().setRange(KeyRange.prefix(Buffer.buffer("r"))))).size();
  }

  private static void eventually(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(20)).ignoreExceptions()
        .until(condition);
  }

  private static void assertCode(Throwable failure, ErrorCode code) {
    assertThat(failure).isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
