package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.gateway.TlsGateway.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Payload;
import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.ListStream;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.StreamResetException;
import io.vertx.core.net.HostAndPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The gateway over TLS: the same service by HTTP/2 and HTTP/1.1, and who gets in by which certificate. */
@UnitTest
class TlsHttpTest {
  @TempDir
  private static Path folder;

  private static TlsGateway gateway;
  private static SecurityOptions nodeCertificate;

  @BeforeAll
  static void start() throws IOException {
    Path tokens = Files.writeString(folder.resolve("tokens"),
        "{\"certificate\":\"shop\",\"roles\":[\"writer\"],\"prefixes\":[\"cart\"]}\n");
    gateway = new TlsGateway(folder.resolve("pem"),
        security -> security.setTokensPath(tokens.toString()).setHttpToken("token"));
    nodeCertificate = gateway.authority.issue("other", "borough://borough/node/other");
  }

  @AfterAll
  static void stop() {
    gateway.close();
  }

  @ParameterizedTest
  @EnumSource(value = HttpVersion.class, names = {"HTTP_1_1", "HTTP_2"})
  void entriesScansAndStreamsAreServedByBothVersions(HttpVersion version) {
    HttpClient client = gateway.client(version, nodeCertificate);
    String path = "/partitions/" + version + "/entries/";
    assertThat(ask(client, HttpMethod.GET, path + "a")).satisfies(answer -> {
      assertThat(answer.status()).isEqualTo(404);
      assertThat(answer.version()).isEqualTo(version);
    });
    assertThat(ask(client, HttpMethod.PUT, path + "a", "value", request -> { }).status()).isEqualTo(204);
    assertThat(ask(client, HttpMethod.GET, path + "a").body()).isEqualTo("value");
    assertThat(ask(client, HttpMethod.GET, path.substring(0, path.length() - 1) + "?encoding=utf8").body())
        .startsWith("{\"key\":\"a\",\"value\":\"value\"").endsWith("}\n");
    gateway.node.handler = request ->
        Future.succeededFuture(Payload.of(null).stream("body", request.stream("body")));
    String longBody = "0123456789".repeat(100_000);
    assertThat(ask(client, HttpMethod.POST, "/partitions/p/requests", longBody, request -> { }).body())
        .isEqualTo(longBody);
  }

  @Test
  void aLineLimitsACertificateAlsoIfItsNameMatchesThoseOfNodes() throws IOException {
    HttpClient shop = gateway.client(HttpVersion.HTTP_1_1, gateway.authority.issue("shop", "shop.example.org"));

    assertThat(ask(shop, HttpMethod.PUT, "/partitions/wallet%2Fann/entries/k").status()).isEqualTo(403);
    assertThat(ask(shop, HttpMethod.PUT, "/partitions/cart%2Fann/entries/k").status()).isEqualTo(204);
  }

  /** With HTTP/2 all requests of a client share a connection: what is refused must not end the others. */
  @Test
  void aRefusedBodyEndsOnlyItsOwnStream() {
    HttpClient client = gateway.client(HttpVersion.HTTP_2, nodeCertificate);
    assertThat(ask(client, HttpMethod.PUT, "/partitions/p/entries/a", "value", request -> { }).status())
        .isEqualTo(204);
    int port = portOf(client);
    assertThat(ask(client, HttpMethod.PUT, "/partitions/p/entries/a", "v".repeat(3_000_000), request -> { }).status())
        .isEqualTo(413);
    assertThat(portOf(client)).isEqualTo(port);
  }

  /** The reset that ends an endless upload also drops the rest of the reply, and curl takes 0 for a normal end. */
  @Test
  void aReplyThatIsDroppedWithItsEndlessUploadIsResetWithAnError() {
    Buffer part = Buffer.buffer(new byte[10_000]);
    gateway.node.handler = request ->
        Future.succeededFuture(Payload.of(null).stream("body", new ListStream<>(List.of(part), null)));
    HttpClient client = gateway.client(HttpVersion.HTTP_2, nodeCertificate);
    HttpClientRequest endless = await(client.request(HttpMethod.POST, "/partitions/p/requests")).setChunked(true);
    await(endless.connection().updateSettings(new Http2Settings().setInitialWindowSize(1_000)));
    Promise<Throwable> broken = Promise.promise();
    endless.putHeader("Content-Type", "application/octet-stream").exceptionHandler(broken::tryComplete).response()
        .onSuccess(response -> response.pause().exceptionHandler(broken::tryComplete));

    assertThatThrownBy(() -> IntStream.range(0, 10_000).forEach(i -> await(endless.write(part))));

    assertThat(await(broken.future())).isInstanceOfSatisfying(StreamResetException.class,
        reset -> assertThat(reset.getCode()).isNotZero());
  }

  /** Returns the client's own port on the connection that it uses for a request. */
  private static int portOf(HttpClient client) {
    Future<Integer> port = client.request(HttpMethod.GET, "/ring").compose(request ->
        request.send().map(request.connection().localAddress().port()));
    return await(port);
  }

  /** HTTP/2 has no Host header: pages must not get round the checks of it. */
  @Test
  void pagesOfOtherSitesAreRefusedByHttp2Too() {
    HttpClient client = gateway.client(HttpVersion.HTTP_2, nodeCertificate);
    assertThat(ask(client, HttpMethod.GET, "/ring", "",
        request -> request.authority(HostAndPort.create("evil.example", 443))).status()).isEqualTo(421);
    assertThatThrownBy(() -> ask(client, HttpMethod.GET, "/ring", "",
        request -> request.putHeader("Host", "evil.example"))).isInstanceOf(StreamResetException.class);
    assertThat(ask(client, HttpMethod.GET, "/ring", "",
        request -> request.putHeader("Origin", "https://evil.example")).status()).isEqualTo(403);
    assertThat(ask(client, HttpMethod.GET, "/ring", "",
        request -> request.putHeader("Origin", "https://127.0.0.1:" + gateway.port())).status()).isEqualTo(200);
  }

  @Test
  void theConsoleAndItsCallsAreOfOneOriginByHttp2() {
    HttpClient browser = gateway.client(HttpVersion.HTTP_2, null);
    Map.of("https://node.example", HostAndPort.authority("node.example"),
        "https://[::1]:8443", HostAndPort.create("[::1]", 8443)).forEach((origin, authority) -> {
          assertThat(ask(browser, HttpMethod.GET, "/console/lib/uplot.js", "", request -> request.authority(authority)
              .putHeader("Origin", origin).putHeader("Sec-Fetch-Site", "same-origin")).status()).isEqualTo(200);
          assertThat(ask(browser, HttpMethod.PUT, "/partitions/console/entries/a", "v", request -> request
              .authority(authority).putHeader("Origin", origin).putHeader("Sec-Fetch-Site", "same-origin")
              .putHeader("Authorization", "Bearer token")).status()).isEqualTo(204);
        });
  }

  @Test
  void aCertificateOpensWhatItsLineSaysAndThatOfANodeEverything() throws IOException {
    HttpClient nobody = gateway.client(HttpVersion.HTTP_2, null);
    assertThat(ask(nobody, HttpMethod.GET, "/ring").status()).isEqualTo(401);
    assertThat(ask(nobody, HttpMethod.GET, "/health/live").status()).isEqualTo(200);
    assertThat(ask(nobody, HttpMethod.GET, "/ring", "",
        request -> request.putHeader("Authorization", "Bearer token")).status()).isEqualTo(200);

    HttpClient shop = gateway.client(HttpVersion.HTTP_2,
        gateway.authority.issue("shop", "borough://borough/client/shop"));
    assertThat(ask(shop, HttpMethod.PUT, "/partitions/cart1/entries/a", "v", request -> { }).status()).isEqualTo(204);
    assertThat(ask(shop, HttpMethod.GET, "/partitions/p/entries/a").status()).isEqualTo(403);
    assertThat(ask(shop, HttpMethod.POST, "/nodes/node-1/leave").status()).isEqualTo(403);
    assertThat(ask(shop, HttpMethod.GET, "/ring", "",
        request -> request.putHeader("Authorization", "Bearer wrong")).status()).isEqualTo(401);

    HttpClient unknown = gateway.client(HttpVersion.HTTP_1_1,
        gateway.authority.issue("unknown", "borough://borough/client/unknown"));
    assertThat(ask(unknown, HttpMethod.GET, "/ring").status()).isEqualTo(403);
    HttpClient node = gateway.client(HttpVersion.HTTP_1_1, nodeCertificate);
    assertThat(ask(node, HttpMethod.POST, "/nodes/node-1/leave").status()).isEqualTo(501); // MemoryNode does not leave
  }

  @Test
  void aCertificateOfAnotherAuthorityOrClusterIsRefused() throws IOException {
    SecurityOptions stranger = Certificates.selfSigned(folder.resolve("pem"), "stranger");
    SecurityOptions foreign = gateway.authority.issue("foreign", "borough://elsewhere/node/foreign");
    // a client does not even show a certificate of an authority that the gateway does not name
    assertThat(ask(gateway.client(HttpVersion.HTTP_1_1, stranger), HttpMethod.GET, "/ring").status()).isEqualTo(401);
    HttpClient client = gateway.client(HttpVersion.HTTP_1_1, foreign);
    assertThatThrownBy(() -> ask(client, HttpMethod.GET, "/health/live")).isNotNull();
  }

  @Test
  void aChangedCertificateIsShownToNewConnections() throws IOException {
    try (TlsGateway own = new TlsGateway(folder.resolve("changed"), security -> { })) {
      String before = shown(own);
      SecurityOptions next = own.authority.issue("next", "borough://borough/node/next");
      Certificates.replace(own.security, next);
      own.certificates.reload();
      assertThat(before).isEqualTo("CN=server");
      assertThat(shown(own)).isEqualTo("CN=next");
    }
  }

  private static String shown(TlsGateway own) {
    return await(own.client(HttpVersion.HTTP_2, null).request(HttpMethod.GET, "/health/live").compose(request -> {
      try {
        X509Certificate first = (X509Certificate) request.connection().sslSession().getPeerCertificates()[0];
        return request.send().map(first.getSubjectX500Principal().getName());
      } catch (IOException e) {
        return Future.failedFuture(e);
      }
    }));
  }
}
