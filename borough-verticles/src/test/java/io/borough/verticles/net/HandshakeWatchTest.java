package io.borough.verticles.net;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.impl.node.OwnPlainVertx;
import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.UnitTest;
import io.borough.verticles.access.AuditLog;
import io.borough.verticles.access.HandshakeGuard;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.bus.NodeTransport;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections to a port of the node's own Vert.x before their TLS handshakes have ended. */
@UnitTest
class HandshakeWatchTest {
  @TempDir
  private Path folder;

  private final List<String> reasons = new CopyOnWriteArrayList<>();
  private final HandshakeGuard guard = new HandshakeGuard("port", 16,
      new AuditLog(line -> reasons.add(new JsonObject(line).getString("reason")), Ticker.SYSTEM), Ticker.SYSTEM);
  private final PortGuards guards = new PortGuards(Ticker.SYSTEM);
  private final OwnPlainVertx own = new OwnPlainVertx(new NodeTransport(guards));
  private final AtomicInteger served = new AtomicInteger();
  private final List<NetClient> clients = new ArrayList<>(); // Vert.x closes a client that is collected as garbage
  private Certificates authority;
  private Vertx vertx;
  private NetServer server;

  @BeforeEach
  void listen() throws IOException {
    authority = new Certificates(folder);
    vertx = await(own.open());
    SecurityOptions security = authority.issue("server");
    server = await(vertx.createNetServer(new NetServerOptions().setSsl(true).setClientAuth(ClientAuth.REQUIRED)
        .setKeyCertOptions(key(security)).setTrustOptions(trust(security)))
        .connectHandler(socket -> served.incrementAndGet())
        .listen(0, "127.0.0.1"));
    guards.bind(server.actualPort(), guard);
  }

  @AfterEach
  void close() {
    await(own.close());
  }

  private static PemKeyCertOptions key(SecurityOptions security) {
    return new PemKeyCertOptions().setCertPath(security.getCertPath()).setKeyPath(security.getKeyPath());
  }

  private static PemTrustOptions trust(SecurityOptions security) {
    return new PemTrustOptions().addCertPath(security.getTrustPath());
  }

  private NetClientOptions client(SecurityOptions security) {
    NetClientOptions options = new NetClientOptions().setSsl(true).setHostnameVerificationAlgorithm("")
        .setTrustAll(true);
    return security == null ? options : options.setKeyCertOptions(key(security));
  }

  private void connect(NetClientOptions options) {
    NetClient client = vertx.createNetClient(options);
    clients.add(client);
    client.connect(server.actualPort(), "127.0.0.1");
  }

  private void awaitRefusals(int count) {
    Awaitility.await().until(() -> guard.refusals() == count && guard.opening() == 0);
  }

  @Test
  void handshakesWithoutATrustedCertificateAreCounted() throws IOException {
    connect(client(null));
    awaitRefusals(1);
    connect(client(new Certificates(folder.resolve("other")).issue("stranger"))); // by an authority of the same name
    awaitRefusals(2);
    connect(client(authority.issue("late", Duration.ofSeconds(-1))));
    awaitRefusals(3);
    try (Socket plain = new Socket("127.0.0.1", server.actualPort())) {
      plain.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes());
      awaitRefusals(4);
    }
    new Socket("127.0.0.1", server.actualPort()).close(); // as who looks whether the node is there
    connect(client(authority.issue("friend")));
    Awaitility.await().until(() -> served.get() == 1 && guard.opening() == 0);
    assertThat(guard.refusals()).isEqualTo(4);
    assertThat(reasons).containsExactly("NO_CERTIFICATE", "CERTIFICATE", "EXPIRED", "NOT_TLS");
  }

  /** Who sends a byte, and then nothing, is no better than who sends nothing. */
  @Test
  void aHandshakeThatDoesNotGoOnIsGivenUp() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(false);
    SslHandler tls = new SslHandler(engine);
    tls.setHandshakeTimeoutMillis(0);
    EmbeddedChannel connection = new EmbeddedChannel();
    connection.freezeTime();
    connection.pipeline().addLast(new HandshakeWatch(guard), tls);
    connection.writeInbound(Unpooled.buffer().writeByte(22));
    connection.advanceTimeBy(HandshakeGuard.TIMEOUT_MS - 1, TimeUnit.MILLISECONDS);
    connection.runScheduledPendingTasks();
    assertThat(connection.isOpen()).isTrue();
    connection.advanceTimeBy(1, TimeUnit.MILLISECONDS);
    connection.runScheduledPendingTasks();
    assertThat(connection.isOpen()).isFalse();
    assertThat(reasons).containsExactly("SILENT");
  }

  /** Each silent connection holds a file descriptor, which Raft and the stores need. */
  @Test
  void silentConnectionsAreBoundedAndKeepNobodyOut() throws IOException {
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 40; i++) {
        silent.add(new Socket("127.0.0.1", server.actualPort()));
      }
      Awaitility.await().until(() -> guard.refusals() == 24);
      assertThat(guard.opening()).isEqualTo(16);
      connect(client(authority.issue("friend")));
      Awaitility.await().until(() -> served.get() == 1);
    } finally {
      for (Socket each : silent) {
        each.close();
      }
    }
  }
}
