package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.info.NodeInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.options.Transport;
import io.borough.testing.Certificates;
import io.borough.testing.Futures;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.CapturedLog;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A certificate of the user's own authority can do only what its line in the tokens file says, at every port. */
@NodeTest
class LimitedCertificatesTest {
  private static final Buffer KEY = Buffer.buffer("balance");

  @TempDir
  private Path folder;

  private final List<Borough> started = new ArrayList<>();
  private Certificates authority;

  @BeforeEach
  void createTheAuthority() throws IOException {
    authority = new Certificates(folder.resolve("authority"));
  }

  @AfterEach
  void stop() {
    started.reversed().forEach(each -> await(each.stop()));
  }

  @Test
  void aNodeWhoseCertificateSaysNothingDoesNotStartWithoutNodeNames() throws IOException {
    assertThat(failure(start(node(issue("node-1"))))).hasMessageContainingAll("security.nodeNames", "node-1");
    assertThat(folder.resolve("data")).doesNotExist();
  }

  @Test
  void aClientThatTakesNoCertificateForANodesNamesTheOption() throws IOException {
    int port = portOf(node(issue("node-1").setNodeNames(List.of("node-*"))));

    try (CapturedLog log = new CapturedLog()) {
      assertRefused(start(client(Transport.SOCKETS, port, issue("shop"))), log, "see security.nodeNames");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SOCKETS", "BUS"})
  void aLineThatLimitsACertificateKeepsItFromThePortsAlsoWhenItIsConnected(Transport transport) throws IOException {
    Path tokens = Files.writeString(folder.resolve("tokens"), """
        {"certificate":"reports","roles":["reader"],"prefixes":["cart/"]}
        {"certificate":"billing","roles":["writer","caller"]}
        """);
    int port = portOf(node(issue("n", "borough://borough/node/n").setTokensPath(tokens.toString()))
        .setTransport(transport));
    Borough node = started.getFirst();
    await(start(client(transport, port, issue("billing"))));
    Borough billing = started.getLast();
    await(billing.partition("wallet/ann").put(KEY, Buffer.buffer("1")));

    try (CapturedLog log = new CapturedLog()) {
      assertRefused(start(client(transport, port, issue("reports", "reports.example.org"))), log,
          "the line of reports in the tokens file");

      Files.writeString(tokens, "{\"certificate\":\"billing\",\"roles\":[\"reader\"]}\n");
      log.awaitLine("the line of billing in the tokens file");
      failure(billing.partition("wallet/ann").put(KEY, Buffer.buffer("2")));
    }
    assertThat(await(node.partition("wallet/ann").get(KEY))).hasToString("1");
  }

  @Test
  void aNodeWithoutTheTokensFileTakesNoClientWhileAnotherLimitsCertificates() throws IOException {
    assertSecondNodeTakesNoClient(Transport.SOCKETS);
  }

  @LongTest
  @Test
  void theEventBusOfANodeWithoutTheTokensFileTakesNoClientEither() throws IOException {
    assertSecondNodeTakesNoClient(Transport.BUS);
  }

  private void assertSecondNodeTakesNoClient(Transport transport) throws IOException {
    Path tokens =
        Files.writeString(folder.resolve("tokens"), "{\"certificate\":\"reports\",\"roles\":[\"reader\"]}\n");
    int first = portOf(node(issue("n", "borough://borough/node/n").setTokensPath(tokens.toString()))
        .setTransport(transport));

    try (CapturedLog log = new CapturedLog()) {
      await(start(node(issue("m", "borough://borough/node/m")).setTransport(transport)
          .setDataDir(folder.resolve("second").toString()).setBase(List.of("127.0.0.1:" + first))));
      int second = await(started.getLast().ring()).nodes().stream().mapToInt(NodeInfo::port)
          .filter(port -> port != first).findAny().orElseThrow();

      assertRefused(start(client(transport, second, issue("reports"))), log, "and this node has no tokens file");
      assertThat(log.text()).contains("Give this node the same security.tokensPath");
    }
  }

  private static void assertRefused(Future<Void> start, CapturedLog log, String words) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> start.isComplete() || log.text().contains(words));
    assertThat(start.succeeded()).as("whether the client has started").isFalse();
    assertThat(log.text()).contains(words);
  }

  /** Returns the files with no other option. */
  private SecurityOptions issue(String name, String... names) throws IOException {
    return authority.issue(name, names).setNodeNames(SecurityOptions.DEFAULT_NODE_NAMES);
  }

  private BoroughOptions node(SecurityOptions security) {
    return new BoroughOptions().setDataDir(folder.resolve("data").toString()).setShards(1).setSecurity(security)
        .setRequestTimeoutMs(Futures.PATIENCE.toMillis());
  }

  private static BoroughOptions client(Transport transport, int port, SecurityOptions security) {
    return new BoroughOptions().setRole(Role.CLIENT).setTransport(transport).setBase(List.of("127.0.0.1:" + port))
        .setSecurity(security);
  }

  private int portOf(BoroughOptions node) {
    return await(start(node).compose(up -> started.getLast().ring())).nodes().getFirst().port();
  }

  private Future<Void> start(BoroughOptions options) {
    started.add(Borough.create(options));
    return started.getLast().start();
  }
}
