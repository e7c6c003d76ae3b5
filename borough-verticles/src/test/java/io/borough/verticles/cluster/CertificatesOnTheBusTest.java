package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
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
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The data of a node with certificates crosses no event bus that others can read or write. */
@NodeTest
class CertificatesOnTheBusTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final Buffer VALUE = Buffer.buffer("value");

  @TempDir
  private Path folder;

  private final VertxCluster members = new VertxCluster();
  private final List<Borough> nodes = new ArrayList<>();
  private final List<Vertx> built = new CopyOnWriteArrayList<>();
  private SecurityOptions security;

  @BeforeEach
  void issue() throws IOException {
    security = new Certificates(folder.resolve("authority")).issue("node", "127.0.0.1");
  }

  @AfterEach
  void stop() {
    await(Future.join(nodes.stream().map(Borough::stop).toList()));
    built.forEach(vertx -> await(vertx.close()));
    members.close();
  }

  @Test
  void aClusterThatBeganOnItsOwnBusUsesSocketsOnceItHasCertificates() {
    Borough before = track(Borough.create(options()));
    await(before.start().compose(up -> before.partition("p").put(KEY, VALUE)));
    assertThat(await(before.ring()).nodes().getFirst().busPort()).isPositive();
    await(before.stop());

    int port = new FreePorts("127.0.0.1").choose("port", 0, 0);
    await(track(Borough.create(options().setPort(port).setSecurity(security))).start());

    Borough client = track(Borough.create(new BoroughOptions().setRole(Role.CLIENT).setTransport(Transport.SOCKETS)
        .setBase(List.of("127.0.0.1:" + port)).setSecurity(security)));
    await(client.start());
    assertThat(await(client.partition("p").get(KEY))).isEqualTo(VALUE);
  }

  static Stream<Arguments> gaps() {
    return Stream.of(gap("has no TLS", bus -> bus.setSsl(false)), gap("trustAll", bus -> bus.setTrustAll(true)),
        gap("trustOptions", bus -> bus.setTrustOptions(null)),
        gap("clientAuth", bus -> bus.setClientAuth(ClientAuth.REQUEST)));
  }

  private static Arguments gap(String words, Consumer<EventBusOptions> slip) {
    return Arguments.of(words, slip);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("gaps")
  void neitherANodeNorAClientStartsOnAnApplicationsBusThatIsOpen(String words, Consumer<EventBusOptions> slip) {
    EventBusOptions bus = mutualTls();
    slip.accept(bus);
    Vertx vertx = members.start(bus);

    for (Role role : Role.values()) {
      Future<Void> start = track(Borough.create(vertx, options().setRole(role).setSecurity(security))).start();
      assertThat(Futures.failureCode(start)).isEqualTo(ErrorCode.INVALID_OPTION);
      assertThat(start.cause()).hasMessageContainingAll(words, "ClusteredVertx.builder", "SOCKETS");
    }
    assertThat(folder.resolve("data")).doesNotExist();
  }

  @Test
  void aNodeStartsOnAnApplicationsBusWithMutualTls() {
    Borough node = track(Borough.create(members.start(mutualTls()), options().setSecurity(security)));

    await(node.start().compose(up -> node.partition("p").put(KEY, VALUE)));

    assertThat(await(node.ring()).nodes().getFirst().busPort()).isPositive();
  }

  @Test
  void aNodeThatLimitsACertificateDoesNotStartOnABusThatWouldAdmitIt() throws IOException {
    Path tokens = Files.writeString(folder.resolve("tokens"), "{\"certificate\":\"a\",\"roles\":[\"reader\"]}");
    BoroughOptions limiting = options().setSecurity(new SecurityOptions(security).setTokensPath(tokens.toString()));

    assertThat(Futures.failure(track(Borough.create(members.start(mutualTls()), limiting)).start()))
        .hasMessageContainingAll("security.tokensPath", "ClusteredVertx.builder", "SOCKETS");
    await(track(Borough.create(await(ClusteredVertx.builder(limiting).buildClustered().onSuccess(built::add)),
        limiting)).start());
  }

  private EventBusOptions mutualTls() {
    return new EventBusOptions().setSsl(true).setTrustAll(false).setClientAuth(ClientAuth.REQUIRED)
        .setTrustOptions(new PemTrustOptions().addCertPath(security.getTrustPath()))
        .setKeyCertOptions(
            new PemKeyCertOptions().setCertPath(security.getCertPath()).setKeyPath(security.getKeyPath()));
  }

  private BoroughOptions options() {
    return new BoroughOptions().setDataDir(folder.resolve("data").toString()).setShards(1).setRequestTimeoutMs(30_000);
  }

  private Borough track(Borough node) {
    nodes.add(node);
    return node;
  }
}
