package io.borough.verticles.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.ClusteredVertx;
import io.borough.error.ErrorCode;
import io.borough.impl.transport.VertxCluster;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.options.Transport;
import io.borough.testing.Certificates;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.CapturedLog;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.shareddata.SharedData;
import io.vertx.micrometer.MicrometerMetricsOptions;
import io.vertx.micrometer.backends.BackendRegistries;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clustered Vert.x that an application builds from its node's options. */
@NodeTest
class ClusteredVertxTest {
  private static final String HOST = "127.0.0.1";
  private static final String STORED = "a value of a partition";
  private static final String SENT = "a body of a message";

  @TempDir
  private Path folder;

  private final FreePorts free = new FreePorts(HOST);
  private final List<Vertx> members = new ArrayList<>();
  private final Vertx taps = Vertx.vertx();
  private final NetClient tapClient = taps.createNetClient();
  private final List<StringBuffer> tapped = new CopyOnWriteArrayList<>(); // each direction of each connection

  @AfterEach
  void close() {
    members.reversed().forEach(member -> await(member.close()));
    await(taps.close());
  }

  /** Without certificates the taps must find both texts: otherwise they could find none with certificates either. */
  @ParameterizedTest(name = "with certificates: {0}")
  @ValueSource(booleans = {true, false})
  void onlyWithoutCertificatesDoValuesCrossAPortInTheClear(boolean hasCertificates) throws IOException {
    Certificates authority = new Certificates(folder.resolve("authority"), "secp256r1", Duration.ofDays(365));
    BoroughOptions ofNode = tappedOptions();
    BoroughOptions ofClient = tappedOptions().setRole(Role.CLIENT)
        .setBase(List.of("localhost:" + ofNode.getAdvertisedPort()));
    ofNode.setDataDir(folder.resolve("data").toString()).setShards(1);
    if (hasCertificates) {
      ofNode.setSecurity(authority.issue("node", Duration.ofDays(365), HOST));
      ofClient.setSecurity(authority.issue("shop", Duration.ofDays(365), "borough://borough/client/shop"));
    }

    try (CapturedLog log = new CapturedLog()) {
      Vertx first = join(ClusteredVertx.builder(ofNode));
      await(first.deployVerticle(new BoroughVerticle(ofNode)));
      await(first.eventBus().consumer("echo", message -> message.reply(message.body())).completion());
      Vertx second = join(ClusteredVertx.builder(ofClient));
      await(second.deployVerticle(new BoroughVerticle(ofClient)));

      await(Borough.shared(second).partition("p").put(Buffer.buffer("k"), Buffer.buffer(STORED)));
      assertThat(await(Borough.shared(second).partition("p").get(Buffer.buffer("k")))).hasToString(STORED);
      assertThat(await(second.eventBus().<String>request("echo", SENT)).body()).isEqualTo(SENT);
      assertThat(log.text().lines()).noneMatch(line -> line.contains("WARN io.borough"));
    }

    for (String text : List.of(STORED, SENT)) {
      assertThat(tapped.stream().anyMatch(bytes -> bytes.indexOf(text) >= 0)).as(text).isNotEqualTo(hasCertificates);
    }
  }

  @ParameterizedTest(name = "with certificates: {0}")
  @ValueSource(booleans = {true, false})
  void aMessageBeyondTheLimitFailsItsSenderAndNoOtherMessage(boolean hasCertificates) throws IOException {
    SecurityOptions security = hasCertificates ? Certificates.selfSigned(folder, "node") : new SecurityOptions();
    BoroughOptions first = new BoroughOptions().setPort(free.choose("port", 0, 0)).setSecurity(security);
    await(join(ClusteredVertx.builder(first)).eventBus()
        .<byte[]>consumer("length", message -> message.reply(message.body().length)).completion());
    Vertx sender = join(ClusteredVertx.builder(
        new BoroughOptions().setBase(List.of(HOST + ":" + first.getPort())).setSecurity(security)));

    Future<?> tooLarge = sender.eventBus().request("length", new byte[34 << 20]);
    Future<Integer> next = sender.eventBus().<Integer>request("length", new byte[33 << 20]).map(reply -> reply.body());

    assertThat(await(next)).isEqualTo(33 << 20);
    assertThat(tooLarge.cause()).hasMessageContaining("may have 33 MiB").isInstanceOfSatisfying(ReplyException.class,
        failure -> assertThat(failure.failureCode()).isEqualTo(ErrorCode.PAYLOAD_TOO_LARGE.number()));
  }

  @Test
  void aCertificateOfAnotherClusterOfTheSameAuthorityGetsNoMessage() throws IOException {
    Certificates authority = new Certificates(folder);
    SecurityOptions other = authority.issue("other", "borough://other/node/other");
    List<Buffer> received = new CopyOnWriteArrayList<>();
    int otherPort = await(taps.createNetServer(new NetServerOptions().setSsl(true)
        .setKeyCertOptions(new PemKeyCertOptions().setCertPath(other.getCertPath()).setKeyPath(other.getKeyPath())))
        .connectHandler(socket -> socket.handler(received::add)).listen(0, HOST)).actualPort();
    BoroughOptions first = new BoroughOptions().setPort(free.choose("port", 0, 0))
        .setBusPort(free.choose("busPort", 0, 0)).setAdvertisedBusPort(otherPort)
        .setSecurity(authority.issue("node", HOST));
    await(join(ClusteredVertx.builder(first)).eventBus().consumer("secrets", message -> { }).completion());
    Vertx sender = join(ClusteredVertx.builder(
        new BoroughOptions().setBase(List.of(HOST + ":" + first.getPort())).setSecurity(first.getSecurity())));

    assertThatThrownBy(sender.eventBus().request("secrets", SENT)::await)
        .hasMessageContaining("its certificate is refused");
    assertThat(received).isEmpty();
  }

  @Test
  void aMemberWithoutANodePublishesItsLostConsumersAgain() {
    Vertx vertx = join(ClusteredVertx.builder(new BoroughOptions()));
    await(vertx.eventBus().consumer("mine", message -> { }).completion());
    var entries = ((RejoiningClusterManager) ((VertxInternal) vertx).clusterManager()).current().getHazelcastInstance()
        .getMultiMap("__vertx.subs");

    assertThat(entries.remove("mine")).hasSize(1);

    Awaitility.await().atMost(Futures.PATIENCE).until(() -> entries.containsKey("mine"));
  }

  @Test
  void aNodeCountsWhatTheBusOfItsVertxRefuses() throws IOException {
    BoroughOptions options = new BoroughOptions().setDataDir(folder.resolve("data").toString()).setShards(1)
        .setBusPort(free.choose("busPort", 0, 0)).setHttpPort(free.choose("httpPort", 0, 0));
    await(join(ClusteredVertx.builder(options)).deployVerticle(new BoroughVerticle(options)));
    HttpApi gateway = new HttpApi("http://" + HOST + ":" + options.getHttpPort());

    try (Socket stranger = new Socket(HOST, options.getBusPort())) {
      stranger.getOutputStream().write(Buffer.buffer().appendInt(Integer.MAX_VALUE).getBytes());
      Awaitility.await().atMost(Futures.PATIENCE).until(() -> gateway.metric("borough_message_refusals_total") == 1);
    }
  }

  /** Vert.x's launcher changes the options after it has given them to the builder. */
  @Test
  void theApplicationsOwnOptionsHold() {
    VertxOptions own = new VertxOptions();
    VertxBuilder builder = ClusteredVertx.builder(new BoroughOptions()).with(own);
    own.setEventLoopPoolSize(3)
        .setMetricsOptions(new MicrometerMetricsOptions().setEnabled(true).setRegistryName("application"));

    Vertx vertx = join(builder);

    assertThat(((VertxInternal) vertx).nettyEventLoopGroup()).hasSize(3);
    assertThat(BackendRegistries.getNow("application")).isNotNull();
    assertThat(own.getEventBusOptions().toJson()).isEqualTo(new EventBusOptions().toJson());
  }

  @Test
  void aConfigurationIsReadAsANodeReadsIt() {
    int port = free.choose("port", 0, 0);
    JsonObject config = JsonObject.of("borough", new JsonObject(), "BOROUGH_PORT", "" + port, "http.port", 80);

    assertThat(BusAddresses.of(join(ClusteredVertx.builder(config))).port()).isEqualTo(port);
    assertRefused(ClusteredVertx.builder((JsonObject) null), ErrorCode.INVALID_OPTION, "no configuration");
    assertRefused(ClusteredVertx.builder(config.put("BOROUGH_PORT", "x")), ErrorCode.INVALID_OPTION, "port");
  }

  @Test
  void withoutClusteringTheBuilderOpensNoPort() {
    members.add(ClusteredVertx.builder(new BoroughOptions().setTransport(Transport.SOCKETS)).build());

    assertThat(members.getFirst().isClustered()).isFalse();
  }

  @Test
  void whatContradictsTheOptionsIsRefusedByName() throws IOException {
    VertxOptions other = new VertxOptions()
        .setEventBusOptions(new EventBusOptions().setPort(1).setSsl(true).setHost(HOST).setReceiveBufferSize(1 << 20));
    assertRefused(ClusteredVertx.builder(new BoroughOptions()).with(other), ErrorCode.INVALID_OPTION,
        "Borough sets port, ssl itself");
    assertRefused(ClusteredVertx.builder(new BoroughOptions().setTransport(Transport.SOCKETS)),
        ErrorCode.INVALID_OPTION, "a port and base of its own");
    assertRefused(ClusteredVertx.builder(new BoroughOptions().setHost("0.0.0.0").setAdvertisedHost(HOST)),
        ErrorCode.INVALID_OPTION, "without certificates");
    assertRefused(ClusteredVertx.builder(new BoroughOptions().setAdvertisedPort(1)), ErrorCode.INVALID_OPTION,
        "advertisedPort");
    assertRefused(ClusteredVertx.builder(new BoroughOptions().setPort(5701).setBusPort(5701)), ErrorCode.INVALID_OPTION,
        "5701 is also port");
    assertRefused(ClusteredVertx.builder(new BoroughOptions()).with(new VertxOptions().setHAEnabled(true)),
        ErrorCode.INVALID_OPTION, "haEnabled");
    assertRefused(ClusteredVertx.builder(new BoroughOptions().setSecurity(
        new Certificates(folder).issue("shop", "borough://shop/client/shop"))), ErrorCode.INVALID_OPTION, "shop");
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
      assertRefused(ClusteredVertx.builder(new BoroughOptions().setBusPort(taken.getLocalPort())),
          ErrorCode.ADDRESS_IN_USE, "busPort");
    }
    VertxBuilder builder = ClusteredVertx.builder(new BoroughOptions());
    assertThatThrownBy(() -> builder.withClusterManager(VertxCluster.manager("other", null)))
        .hasMessageContaining("its own cluster manager");
    assertThatThrownBy(() -> builder.withTransport(io.vertx.core.transport.Transport.NIO))
        .hasMessageContaining("its own transport");
  }

  @Test
  void hazelcastKeepsNoSharedData() {
    SharedData shared = join(ClusteredVertx.builder(new BoroughOptions())).sharedData();

    assertThat(List.of(shared.getAsyncMap("map"), shared.getClusterWideMap("map"), shared.getCounter("counter"),
        shared.getLock("lock"))).map(Futures::failure).allSatisfy(failure ->
            assertThat(failure).hasMessageContaining("BoroughSharedData"));
  }

  private static void assertRefused(VertxBuilder builder, ErrorCode code, String words) {
    Future<Vertx> built = builder.buildClustered();
    assertThat(Futures.failureCode(built)).isEqualTo(code);
    assertThat(built.cause()).hasMessageContaining(words);
  }

  private Vertx join(VertxBuilder builder) {
    members.add(await(builder.buildClustered()));
    return members.getLast();
  }

  /** Returns options by which others reach Hazelcast and the event bus only through taps. */
  private BoroughOptions tappedOptions() {
    BoroughOptions options = new BoroughOptions().setRequestTimeoutMs(30_000);
    return options.setAdvertisedPort(tap(options::setPort)).setAdvertisedBusPort(tap(options::setBusPort));
  }

  /** Gives {@code bind} a free port, and returns another one that leads to it and records what passes. */
  private int tap(IntConsumer bind) {
    int bound = free.choose("port", 0, 0);
    bind.accept(bound);
    return await(taps.createNetServer().connectHandler(outer -> {
      outer.pause();
      tapClient.connect(bound, HOST).onFailure(cause -> outer.close()).onSuccess(inner -> {
        record(inner, outer);
        record(outer, inner);
      });
    }).listen(0, HOST)).actualPort();
  }

  private void record(NetSocket from, NetSocket to) {
    StringBuffer bytes = new StringBuffer();
    tapped.add(bytes);
    from.closeHandler(closed -> to.close()).handler(buffer -> {
      bytes.append(buffer.toString(StandardCharsets.ISO_8859_1));
      to.write(buffer);
    }).resume();
  }
}
