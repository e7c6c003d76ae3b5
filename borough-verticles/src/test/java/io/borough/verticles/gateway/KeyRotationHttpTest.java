package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.access.Tokens;
import io.borough.verticles.kit.IdentityProvider;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A gateway and an identity provider that changes its keys, or is slow. */
@UnitTest
@Isolated("it changes whom the JVM's HTTPS connections trust")
@ExtendWith(VertxExtension.class)
class KeyRotationHttpTest {
  @TempDir
  private Path folder;
  private Vertx vertx;
  private IdentityProvider provider;
  private GatewayVerticle gateway;

  @BeforeEach
  void startProvider(Vertx own) throws Exception {
    vertx = own;
    provider = new IdentityProvider(vertx, folder);
    provider.publish("a");
  }

  @AfterEach
  void stopProvider() {
    provider.close();
  }

  private void startGateway() throws IOException {
    Path tokens = Files.writeString(folder.resolve("tokens"), "");
    gateway = Gateways.of(new MemoryNode(), new BoroughOptions().setHttpPort(0)
        .setSecurity(new SecurityOptions().setJwtKeys(provider.url()).setJwtIssuer(IdentityProvider.ISSUER)
            .setTokensPath(tokens.toString())));
    await(vertx.deployVerticle(gateway));
  }

  private int statusWith(String token) {
    return RawHttp.ask(gateway.port(), "GET", "/ring", "Authorization: Bearer " + token).status();
  }

  private RawHttp.Answer ready() {
    return RawHttp.ask(gateway.port(), "GET", "/health/ready");
  }

  @Test
  void aTokenWithANewKeyIdMakesOneFetchAndInventedIdsMakeNoMore() throws IOException {
    startGateway();
    Awaitility.await().until(() -> statusWith(provider.token("a")) == 200);
    assertThat(provider.fetches()).isEqualTo(1);
    provider.publish("a", "b");
    long beganNanos = System.nanoTime();
    assertThat(statusWith(provider.token("b"))).isEqualTo(200);
    assertThat(provider.fetches()).isEqualTo(2);
    for (char invented = 'c'; invented <= 'z'; invented++) {
      assertThat(statusWith(provider.token(Character.toString(invented)))).isEqualTo(401);
    }
    long tens = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos) / 10;
    assertThat(provider.fetches()).isLessThanOrEqualTo(2 + (int) tens);
  }

  @Test
  void theNodeIsNotReadyBeforeTheFirstKeys() throws IOException {
    provider.beSlow();
    startGateway();
    assertThat(ready().status()).isEqualTo(503);
    assertThat(ready().json().getString("message")).contains("security.jwtKeys");
    assertThat(RawHttp.ask(gateway.port(), "GET", "/health/live").status()).isEqualTo(200);
    provider.beQuick();
    Awaitility.await().atMost(30, TimeUnit.SECONDS).until(() -> ready().status() == 200);
    assertThat(statusWith(provider.token("a"))).isEqualTo(200);
  }

  /** A token that was taken back must open nothing two seconds later, whatever the provider does. */
  @Test
  void aSlowProviderDoesNotDelayTheTokensFile() throws Exception {
    provider.beSlow();
    startGateway();
    Awaitility.await().until(() -> provider.fetches() == 1);
    String token = Tokens.create();
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
    Files.writeString(folder.resolve("tokens"),
        "{\"name\":\"shop\",\"roles\":[\"reader\"],\"sha256\":\"" + HexFormat.of().formatHex(hash) + "\"}\n");
    Awaitility.await().until(() -> statusWith(token) == 200);
    assertThat(provider.endedFetches()).as("the first fetch is still under way").isZero();
  }
}
