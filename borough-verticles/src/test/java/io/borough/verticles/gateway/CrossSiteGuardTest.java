package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Which hosts are let in by which options. */
@UnitTest
@ExtendWith(VertxExtension.class)
class CrossSiteGuardTest {
  private Vertx vertx;

  @BeforeEach
  void take(Vertx vertx) {
    this.vertx = vertx;
  }

  private int status(BoroughOptions options, String... headers) throws Exception {
    GatewayVerticle gateway = Gateways.of(new MemoryNode(), options.setHttpPort(0));
    await(vertx.deployVerticle(gateway));
    try (RawHttp http = new RawHttp(gateway.port())) {
      return http.send("GET /ring HTTP/1.1\r\n" + String.join("\r\n", headers) + "\r\n\r\n").read().status();
    }
  }

  @Test
  void theNodesOwnHostIsLetIn() throws Exception {
    assertThat(status(new BoroughOptions().setHost("localhost"), "Host: 127.0.0.1")).isEqualTo(200);
    assertThat(status(new BoroughOptions().setHost("0.0.0.0"), "Host: 127.0.0.1")).isEqualTo(200);
    assertThat(status(new BoroughOptions().setHost("0.0.0.0"), "Host: node-1")).isEqualTo(421);
  }

  @Test
  void theAdvertisedHostIsLetInBesideTheBoundOne() throws Exception {
    BoroughOptions options = new BoroughOptions().setHost("inner.example").setAdvertisedHost("n1.example");
    GatewayVerticle gateway = new GatewayVerticle(new MemoryNode(), options.setHttpPort(0), "127.0.0.1", null);
    await(vertx.deployVerticle(gateway));
    assertThat(List.of("n1.example:8001", "inner.example", "n2.example")).map(host -> {
      try (RawHttp http = new RawHttp(gateway.port())) {
        return http.send("GET /ring HTTP/1.1\r\nHost: " + host + "\r\n\r\n").read().status();
      }
    }).containsExactly(200, 200, 421);
  }

  /** For a gateway behind something that checks: then its name may be any, and still no page of another site. */
  @Test
  void anAsteriskLetsEveryNameIn() throws Exception {
    BoroughOptions options = new BoroughOptions().setHttpHosts(List.of("node-1", "*"));
    assertThat(status(options, "Host: evil.example:1")).isEqualTo(200);
    assertThat(status(options, "Host: evil.example", "Origin: http://other.example")).isEqualTo(403);
    assertThat(status(options, "Host: evil/example")).isEqualTo(400);
    assertThat(status(options, "Host: a", "Host: b")).isEqualTo(400);
  }

  @Test
  void pagesOfNamedSitesAreLetInAndNoOthers() throws Exception {
    GatewayVerticle gateway = Gateways.of(new MemoryNode(), new BoroughOptions().setHttpPort(0)
        .setHttpCors(List.of("https://app.example")).setSecurity(new SecurityOptions().setHttpToken("token")));
    await(vertx.deployVerticle(gateway));
    String page = "Origin: https://app.example";
    RawHttp.Answer preflight = RawHttp.ask(gateway.port(), "OPTIONS", "/partitions/p/entries/k", page,
        "Access-Control-Request-Method: PUT", "Access-Control-Request-Headers: authorization, if-match",
        "Sec-Fetch-Site: cross-site");
    assertThat(preflight.status()).isEqualTo(204);
    assertThat(preflight.header("Access-Control-Allow-Origin")).isEqualTo("https://app.example");
    assertThat(preflight.header("Access-Control-Allow-Headers")).contains("Authorization");
    RawHttp.Answer refused = RawHttp.ask(gateway.port(), "GET", "/ring", page);
    assertThat(refused.status()).isEqualTo(401);
    assertThat(refused.header("Access-Control-Allow-Origin")).as("so that the page sees why").isNotNull();
    assertThat(RawHttp.ask(gateway.port(), "GET", "/ring", page, "Authorization: Bearer token").status())
        .isEqualTo(200);
    for (String other : new String[] {"Origin: https://app.example.evil", "Origin: http://app.example",
        page + "\r\nOrigin: https://evil.example", "Sec-Fetch-Site: cross-site"}) {
      RawHttp.Answer answer = RawHttp.ask(gateway.port(), "OPTIONS", "/ring", other,
          "Access-Control-Request-Method: PUT", "Authorization: Bearer token");
      assertThat(answer.status()).as(other).isEqualTo(403);
      assertThat(answer.header("Access-Control-Allow-Origin")).isNull();
    }
  }

  /** A page whose name was redirected to the gateway has no token. One of another site is refused with a token too. */
  @Test
  void aGatewayThatRequiresATokenAnswersToEveryName() throws Exception {
    BoroughOptions options = new BoroughOptions().setSecurity(new SecurityOptions().setHttpToken("token"));
    assertThat(status(options, "Host: db.example")).isEqualTo(401);
    for (String authorization : new String[] {"Bearer token", "Bearer other"}) {
      assertThat(status(options, "Host: db.example", "Authorization: " + authorization))
          .isEqualTo(authorization.equals("Bearer token") ? 200 : 401);
      assertThat(status(options, "Host: localhost", "Origin: null", "Authorization: " + authorization)).isEqualTo(403);
    }
  }
}
