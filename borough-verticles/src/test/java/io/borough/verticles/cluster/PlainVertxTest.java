package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.node.UnusedOptions;
import io.borough.impl.node.VertxCloseHook;
import io.borough.info.Health;
import io.borough.info.NodeInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.options.Transport;
import io.borough.testing.Certificates;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes on an application's Vert.x that is not clustered. */
@NodeTest
class PlainVertxTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final Buffer VALUE = Buffer.buffer("v");
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(30_000);

  @TempDir
  private Path folder;

  private final List<Vertx> instances = new ArrayList<>();
  private final List<String> events = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    await(Future.join(instances.stream().map(Vertx::close).toList()));
  }

  private Vertx plain() {
    Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
    instances.add(vertx);
    return vertx;
  }

  private BoroughOptions options(String node) {
    BoroughOptions options = new BoroughOptions().setShards(1).setRequestTimeoutMs(30_000)
        .setDataDir(folder.resolve(node).toString());
    options.getPlacement().setTickMs(100);
    return options;
  }

  private static int freePort() {
    return new FreePorts(InetAddress.getLoopbackAddress()).choose("port", 0, 0);
  }

  private static void awaitSettled(Borough node, int nodes) {
    Awaitility.await().atMost(LIMIT).until(() -> await(node.ring()),
        ring -> ring.nodes().size() == nodes && ring.isSettled());
  }

  /** A handler that says when it is undeployed, and whether its node ran then. */
  private final class Echo extends RequestVerticle {
    private final Borough node;

    Echo(Borough node) {
      this.node = node;
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(Payload.of("echo"));
    }

    @Override
    public Future<?> stop() {
      return node.ring().transform(ring ->
          Future.succeededFuture(events.add("handler stops, node " + (ring.failed() ? "stopped" : "runs"))));
    }
  }

  /** An application's verticle, which is the parent of its handler. */
  private final class Main extends VerticleBase {
    private final Borough node;
    private final Supplier<Future<?>> atStop;

    Main(Borough node, Supplier<Future<?>> atStop) {
      this.node = node;
      this.atStop = atStop;
    }

    @Override
    public Future<?> start() {
      return node.start(() -> node.deploy(() -> new Echo(node), new DeploymentOptions()));
    }

    @Override
    public Future<?> stop() {
      return atStop.get().andThen(done -> events.add("application stops: " + done.result() + " " + done.cause()));
    }
  }

  /** Transport BUS leaves the folders that AUTO left in releases: no node has a port. */
  @Test
  void foldersOfALocalBusOpenOnSocketsAndGrowAndANodeServesItsApplicationUntilTheEnd() {
    Vertx vertx = plain();
    List<Borough> former = List.of(Borough.create(vertx, options("a").setTransport(Transport.BUS)),
        Borough.create(vertx, options("b"))); // which follows the first onto the bus
    former.forEach(node -> await(node.start()));
    awaitSettled(former.get(0), 2);
    await(former.get(1).partition("p").put(KEY, VALUE));
    assertThat(await(former.get(0).ring()).nodes()).extracting(NodeInfo::port).containsOnly(0);
    former.forEach(node -> await(node.stop()));

    int port = freePort();
    Borough a = Borough.create(vertx, options("a").setPort(port));
    Borough b = Borough.create(vertx, options("b").setBusPort(freePort())); // the node only warns of that
    List.of(a, b).forEach(node ->
        await(FunctionHandler.deploy(node, request -> Future.succeededFuture(Payload.of("echo")))));
    await(Future.all(a.start(), b.start()));
    Vertx other = plain();
    Borough c = Borough.create(other, options("c").setBase(List.of("127.0.0.1:" + port)));
    await(other.deployVerticle(new Main(c, () -> c.readiness().compose(health -> {
      events.add("ready: " + health.isUp());
      return c.partition("p").put(KEY, VALUE); // which needs the other nodes
    }).compose(written -> c.request("p", Payload.of(null), PATIENT)).map(Payload::<String>body))));
    awaitSettled(c, 3);
    assertThat(await(c.partition("p").get(KEY))).isEqualTo(VALUE);
    assertThat(await(c.ring()).nodes()).extracting(NodeInfo::port).contains(port).doesNotContain(0);
    Awaitility.await().atMost(LIMIT).until(() -> await(c.readiness()), Health::isUp);

    await(other.close());
    assertThat(events)
        .containsExactly("ready: false", "application stops: echo null", "handler stops, node stopped");
    assertThat(await(a.partition("p").get(KEY))).isEqualTo(VALUE);
  }

  @Test
  void nodesOfTheSameOptionsAndAClientFindEachOtherWithoutBaseAlsoWithCertificates() throws IOException {
    Vertx vertx = plain();
    int port = freePort();
    SecurityOptions security = new Certificates(folder).issue("node", "borough://borough/node/n", "127.0.0.1");
    Borough a = Borough.create(vertx, options("a").setPort(port).setSecurity(security));
    Borough b = Borough.create(vertx, options("b").setPort(port).setSecurity(security));
    Borough client = Borough.create(vertx, options("client").setRole(Role.CLIENT).setStartTimeoutMs(30_000));
    assertThat(await(client.readiness()).isUp()).isFalse();
    Future<Void> early = client.start();
    Awaitility.await().atMost(LIMIT).until(() -> !vertx.deploymentIDs().isEmpty()); // it has chosen its certificate
    await(Future.all(early, a.start(), b.start()));

    assertThat(await(a.ring()).clusterId()).isEqualTo(await(b.ring()).clusterId());
    await(client.partition("p").put(KEY, VALUE));
    assertThat(await(b.partition("p").get(KEY))).isEqualTo(VALUE);
    awaitSettled(client, 2); // a client learns of a join after the node that has joined
    assertThat(await(client.ring()).nodes()).extracting(NodeInfo::port).containsOnlyOnce(port);
    Awaitility.await().atMost(LIMIT).until(() -> await(client.readiness()), Health::isUp);
    Borough onBus = Borough.create(vertx, options("client").setRole(Role.CLIENT).setTransport(Transport.BUS));
    await(onBus.start()); // releases let BUS and AUTO stand side by side
    assertThat(await(onBus.partition("p").get(KEY))).isEqualTo(VALUE);

    await(Future.all(a.stop(), b.stop()));
    Awaitility.await().atMost(LIMIT).until(() -> !await(client.readiness()).isUp());
  }

  @Test
  void theWarningOfAnUnusedOptionSaysWhatToSet() {
    assertThat(UnusedOptions.onSockets(options("n").setBusPort(7_000))).contains("busPort: not used", "set port");
    assertThat(UnusedOptions.onLocalBus(options("n").setPort(7_000).setBase(List.of("127.0.0.1:1"))))
        .contains("port, base: not used", "AUTO");
  }

  @Test
  void addressesThatANewNodeCannotUseAreRefusedAndLeaveNoFolder() {
    Vertx vertx = plain();
    assertRefused(vertx, options("n").setHost("0.0.0.0").setAdvertisedHost("127.0.0.1"), "host", "security.insecure");

    int taken = await(vertx.createNetServer().connectHandler(socket -> { }).listen(freePort(), "127.0.0.1"))
        .actualPort(); // Vert.x would give every other connection to this server
    assertThat(failureCode(Borough.create(vertx, options("n").setPort(taken)).start(), LIMIT))
        .isEqualTo(ErrorCode.ADDRESS_IN_USE);
    assertThat(folder.resolve("n")).doesNotExist();
  }

  private static void assertRefused(Vertx vertx, BoroughOptions options, String... words) {
    BoroughException refusal = failure(Borough.create(vertx, options).start(), LIMIT);
    assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_OPTION);
    assertThat(refusal).hasMessageContainingAll(words);
  }

  @Test
  void aVerticleThatDoesNotStopDelaysTheNodeOnlyUntilTheLimit() {
    Vertx vertx = plain();
    VertxCloseHook.of(vertx).setApplicationMs(100);
    int port = freePort();
    int advertised = freePort();
    Borough node = Borough.create(vertx, options("a").setPort(port).setAdvertisedPort(advertised));
    await(vertx.deployVerticle(new Main(node, () -> Promise.promise().future())));
    assertThat(await(node.ring()).nodes()).extracting(NodeInfo::port).containsExactly(advertised);

    await(vertx.close());
    assertThat(events).containsExactly("handler stops, node stopped");
  }
}
