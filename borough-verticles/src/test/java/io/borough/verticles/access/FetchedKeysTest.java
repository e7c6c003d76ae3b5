package io.borough.verticles.access;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.UnitTest;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.ext.auth.JWTOptions;
import io.vertx.ext.auth.jwt.JWTAuth;
import io.vertx.ext.auth.jwt.JWTAuthOptions;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The keys of JSON web tokens come from an identity provider's HTTPS server. */
@UnitTest
@Isolated("it changes whom the JVM's HTTPS connections trust")
@ExtendWith(VertxExtension.class)
class FetchedKeysTest {
  private static final Duration RETRY = Duration.ofSeconds(10);
  private static final Duration REFRESH = Duration.ofMinutes(5);
  private static final JsonObject FIRST = key("a");
  private static final JsonObject SECOND = key("b");

  @TempDir
  private Path folder;
  private final SSLSocketFactory usual = HttpsURLConnection.getDefaultSSLSocketFactory();
  private final Map<JsonObject, String> signed = new HashMap<>(); // one token for each key, so that it becomes known
  private final AtomicInteger fetches = new AtomicInteger();
  private volatile int status = 200;
  private volatile String published = keySet(FIRST);
  private Vertx vertx;
  private WebTokens tokens;
  private long nowNanos;

  private static JsonObject key(String letter) {
    return new JsonObject().put("kty", "oct").put("alg", "HS256").put("kid", letter).put("k", letter.repeat(44));
  }

  private static String keySet(JsonObject key) {
    return JsonObject.of("keys", JsonArray.of(key)).encode();
  }

  @BeforeEach
  void start(Vertx vertx) throws Exception {
    this.vertx = vertx;
    SecurityOptions files = new Certificates(folder).issue("provider");
    int port = await(vertx.createHttpServer(new HttpServerOptions().setSsl(true)
        .setKeyCertOptions(new PemKeyCertOptions().setCertPath(files.getCertPath()).setKeyPath(files.getKeyPath())))
        .requestHandler(request -> {
          fetches.incrementAndGet();
          request.response().setStatusCode(status).end(published);
        }).listen(0, "127.0.0.1")).actualPort();
    SSLContext trusting = SSLContext.getInstance("TLS");
    trusting.init(null,
        new PemTrustOptions().addCertPath(files.getTrustPath()).getTrustManagerFactory(vertx).getTrustManagers(), null);
    HttpsURLConnection.setDefaultSSLSocketFactory(trusting.getSocketFactory());
    tokens = new WebTokens(vertx, new SecurityOptions().setJwtKeys("https://127.0.0.1:" + port + "/keys"));
    nowNanos = System.nanoTime();
  }

  @AfterEach
  void stop() {
    HttpsURLConnection.setDefaultSSLSocketFactory(usual);
  }

  private void reloadAfter(Duration time) {
    nowNanos += time.toNanos();
    tokens.reload(nowNanos);
  }

  private boolean accepts(JsonObject key) {
    String token = signed.computeIfAbsent(key, absent -> JWTAuth.create(vertx, new JWTAuthOptions().addJwk(key))
        .generateToken(JsonObject.of("borough", JsonObject.of("roles", JsonArray.of("reader"))),
            new JWTOptions().setExpiresInSeconds(600).addAudience("borough")));
    return await(tokens.grantOf(token)) != null;
  }

  @Test
  void aNewKeyCountsAfterFiveMinutesAndKnownTokensOfTheOldOneEnd() {
    reloadAfter(Duration.ZERO);
    published = keySet(SECOND);
    reloadAfter(REFRESH.minusSeconds(1));
    assertThat(accepts(FIRST)).isTrue();
    assertThat(accepts(SECOND)).isFalse();
    reloadAfter(Duration.ofSeconds(1));
    assertThat(accepts(FIRST)).isFalse();
    assertThat(accepts(SECOND)).isTrue();
  }

  @Test
  void aProviderThatFailsAtFirstIsAskedAgainAfterTenSeconds() {
    status = 500;
    reloadAfter(Duration.ZERO);
    status = 200;
    reloadAfter(RETRY.minusSeconds(1));
    assertThat(accepts(FIRST)).isFalse();
    reloadAfter(Duration.ofSeconds(1));
    assertThat(accepts(FIRST)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"500, {}", "200, <html>", "200, {}"})
  void theKeysStayWhenTheProviderFailsLater(int laterStatus, String laterBody) {
    reloadAfter(Duration.ZERO);
    status = laterStatus;
    published = laterBody;
    reloadAfter(REFRESH);
    assertThat(fetches).hasValue(2);
    assertThat(accepts(FIRST)).isTrue();
    assertThat(accepts(SECOND)).isFalse();
  }

  /** Whoever can answer in the provider's place could sign any grant. */
  @Test
  void aServerThatIsNotTrustedGivesNoKeys() {
    HttpsURLConnection.setDefaultSSLSocketFactory(usual);
    reloadAfter(Duration.ZERO);
    assertThat(accepts(FIRST)).isFalse();
  }
}
