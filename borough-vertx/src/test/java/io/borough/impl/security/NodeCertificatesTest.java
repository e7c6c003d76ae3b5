package io.borough.impl.security;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.UnitTest;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Certificates on real connections: each end learns who the other is, and changed files need no restart. */
@UnitTest
@ExtendWith(VertxExtension.class)
class NodeCertificatesTest {
  @TempDir
  private static Path folder;

  private static Vertx vertx;
  private static Certificates authority;
  private static SecurityOptions node;
  private static SecurityOptions client;

  @BeforeAll
  static void open(Vertx shared) throws Exception {
    vertx = shared;
    authority = new Certificates(folder.resolve("ca"));
    node = authority.issue("node", "borough://borough/node/one");
    client = authority.issue("client", "borough://borough/client/shop");
  }

  private static NodeCertificates load(SecurityOptions files, Role role) {
    return NodeCertificates.open(new BoroughOptions().setRole(role).setSecurity(files));
  }

  @Test
  void filesThatWereSavedAsUtf16OrWithAByteOrderMarkAreRead() throws Exception {
    for (Charset encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      SecurityOptions files = authority.issue(encoding.name(), "borough://borough/node/one");
      for (Path file : List.of(Path.of(files.getCertPath()), Path.of(files.getKeyPath()))) {
        Files.writeString(file, "\ufeff" + Files.readString(file).replace("\n", "\r\n"), encoding);
      }
      assertThatCode(() -> load(files, Role.DATA).close()).doesNotThrowAnyException();
    }
  }

  private static NetServer listen(NodeCertificates certificates, boolean nodesOnly) {
    NetServerOptions options = new NetServerOptions().setSsl(true).setClientAuth(ClientAuth.REQUIRED)
        .setKeyCertOptions(certificates.keyCertOptions()).setTrustOptions(certificates.trustOptions(nodesOnly));
    return await(vertx.createNetServer(options).connectHandler(socket -> {
      try {
        socket.write(certificates.identify(socket.sslSession()).name());
      } catch (SSLPeerUnverifiedException e) {
        socket.close();
      }
    }).listen(0, "127.0.0.1"));
  }

  /** Returns what the server calls this end, and what this end calls the server. */
  private static String greet(NodeCertificates certificates, NetServer server) throws Exception {
    NetClient connector = vertx.createNetClient(new NetClientOptions().setSsl(true)
        .setHostnameVerificationAlgorithm("HTTPS")
        .setKeyCertOptions(certificates.keyCertOptions()).setTrustOptions(certificates.trustOptions(true)));
    try {
      Promise<Buffer> answer = Promise.promise();
      NetSocket socket = await(connector.connect(server.actualPort(), "127.0.0.1").onSuccess(connected ->
          connected.handler(answer::tryComplete).closeHandler(closed -> answer.tryFail("closed"))
              .exceptionHandler(answer::tryFail))); // on the event loop: bytes that come before a handler are lost
      return await(answer.future()) + " and " + certificates.identify(socket.sslSession()).name();
    } finally {
      await(connector.close());
    }
  }

  @Test
  void eachEndLearnsWhoTheOtherIsAndAClientDoesNotReachWhatIsForNodes() throws Exception {
    try (NodeCertificates one = load(node, Role.DATA); NodeCertificates shop = load(client, Role.CLIENT)) {
      NetServer forAll = listen(one, false);
      NetServer forNodes = listen(one, true);
      assertThat(greet(shop, forAll)).isEqualTo("shop and one");
      assertThat(greet(one, forNodes)).isEqualTo("one and one");
      assertThat(one.refusals()).isZero();
      assertThatThrownBy(() -> greet(shop, forNodes)).isNotInstanceOf(AssertionError.class);
      assertThat(one.refusals()).isEqualTo(1);
    }
  }

  /** A node with the certificate of a client would be refused by the others, after it has founded a cluster. */
  @Test
  void aDataNodeNeedsTheCertificateOfANodeOfItsCluster() {
    assertThatThrownBy(() -> load(client, Role.DATA))
        .hasMessageStartingWith("security.certPath: ").hasMessageContaining("security.nodeNames");
    assertThatThrownBy(() -> NodeCertificates.open(new BoroughOptions().setClusterName("c").setSecurity(node)))
        .hasMessageStartingWith("security.certPath: ").hasMessageContaining("it is of cluster borough, not c");
  }

  @Test
  void changedFilesAreUsedByOpenServersAndWhatDoesNotFitIsNot() throws Exception {
    SecurityOptions files = authority.issue("changing", "borough://borough/node/before");
    SecurityOptions next = authority.issue("next", "borough://borough/node/after");
    try (NodeCertificates changing = load(files, Role.DATA); NodeCertificates other = load(node, Role.DATA)) {
      NetServer server = listen(changing, true);
      assertThat(greet(other, server)).isEqualTo("one and before");

      byte[] key = Files.readAllBytes(Path.of(files.getKeyPath()));
      Files.copy(Path.of(next.getKeyPath()), Path.of(files.getKeyPath()),
          StandardCopyOption.REPLACE_EXISTING);
      changing.reload();
      assertThat(changing.failedReloads()).as("half written, perhaps").isZero();
      changing.reload();
      changing.reload();
      assertThat(changing.failedReloads()).isEqualTo(1);
      assertThat(greet(other, server)).isEqualTo("one and before");
      Files.write(Path.of(files.getKeyPath()), key);

      Certificates.replace(files, next);
      changing.reload();
      assertThat(greet(other, server)).isEqualTo("one and after");
      assertThat(greet(changing, server)).isEqualTo("after and after");
    }
  }
}
