package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.JWTOptions;
import io.vertx.ext.auth.jwt.JWTAuth;
import io.vertx.ext.auth.jwt.JWTAuthOptions;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPoint;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON web tokens of an identity provider. */
@UnitTest
@ExtendWith(VertxExtension.class)
class WebTokensHttpTest {
  private static final String SHOP = "{\"roles\":[\"writer\"],\"prefixes\":[\"cart\"]}";

  @TempDir
  private static Path folder;

  private static JWTAuth provider;
  private static JWTAuth stranger;
  private static GatewayVerticle gateway;

  @BeforeAll
  static void start(Vertx vertx, VertxTestContext test) throws IOException, GeneralSecurityException {
    JsonObject key = newKey();
    provider = JWTAuth.create(vertx, new JWTAuthOptions().addJwk(key));
    stranger = JWTAuth.create(vertx, new JWTAuthOptions().addJwk(newKey()));
    JsonObject published = key.copy();
    published.remove("d");
    Path file = Files.writeString(folder.resolve("keys"),
        new JsonObject().put("keys", new JsonArray().add(published)).encode());
    gateway = Gateways.of(new MemoryNode(), new BoroughOptions().setHttpPort(0).setSecurity(
        new SecurityOptions().setJwtKeys(file.toString()).setJwtIssuer("https://id.example")
            .setTokensPath(Files.writeString(folder.resolve("tokens"), """
                {"name":"billing","roles":["reader"],"sha256":"%s"}
                {"certificate":"reports","roles":["reader"]}
                """.formatted("0".repeat(64))).toString())));
    vertx.deployVerticle(gateway).onComplete(test.succeedingThenComplete());
  }

  private static JsonObject newKey() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair keys = generator.generateKeyPair();
    ECPoint point = ((ECPublicKey) keys.getPublic()).getW();
    return new JsonObject().put("kty", "EC").put("crv", "P-256").put("alg", "ES256").put("use", "sig").put("kid", "k1")
        .put("x", text(point.getAffineX())).put("y", text(point.getAffineY()))
        .put("d", text(((ECPrivateKey) keys.getPrivate()).getS()));
  }

  private static String text(BigInteger number) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(number.toByteArray());
  }

  private static String token(JWTAuth signer, String grant, JWTOptions options) {
    return signer.generateToken(new JsonObject().put("sub", "shop").put("borough", new JsonObject(grant)),
        options.setAlgorithm("ES256"));
  }

  private static JWTOptions valid() {
    return new JWTOptions().setExpiresInSeconds(60).addAudience("borough").setIssuer("https://id.example");
  }

  private static int put(String partition, String token) {
    return RawHttp.ask(gateway.port(), "PUT", "/partitions/" + partition + "/entries/k",
        "v".repeat(200_000).getBytes(StandardCharsets.UTF_8), "Authorization: Bearer " + token).status();
  }

  @Test
  void aTokenOpensWhatItsClaimSays() {
    String token = token(provider, SHOP, valid());
    for (int i = 0; i < 2; i++) { // checked by a worker, while the body arrives, and then known
      assertThat(put("cart1", token)).isEqualTo(204);
      assertThat(put("p", token)).isEqualTo(403);
    }
    assertThat(RawHttp.ask(gateway.port(), "GET", "/partitions/cart1/entries/k", "Authorization: Bearer " + token)
        .body()).hasSize(200_000);
  }

  @Test
  void otherTokensDoNot() {
    String good = token(provider, SHOP, valid());
    String unsigned = good.substring(0, good.lastIndexOf('.'));
    String none = Base64.getUrlEncoder().withoutPadding().encodeToString("{\"alg\":\"none\"}".getBytes(
        StandardCharsets.UTF_8)) + good.substring(good.indexOf('.'), good.lastIndexOf('.') + 1);
    for (String token : new String[] {
        token(stranger, SHOP, valid()),
        token(provider, SHOP, valid().setExpiresInSeconds(0)), // for ever
        token(provider, SHOP, new JWTOptions().setExpiresInSeconds(60).setIssuer("https://id.example")),
        token(provider, SHOP, valid().setIssuer("https://evil.example")),
        token(provider, "{\"roles\":[\"king\"]}", valid()), token(provider, "{}", valid()),
        provider.generateToken(new JsonObject(), valid().setAlgorithm("ES256")),
        unsigned, unsigned + ".", none, "ey.ey.ey", "ey."}) {
      assertThat(put("cart1", token)).as(token).isEqualTo(401);
    }
    assertThat(RawHttp.ask(gateway.port(), "GET", "/ring").status()).isEqualTo(401);
  }

  @ParameterizedTest
  @ValueSource(strings = {"billing", "reports", "security.httpToken", "node n1"})
  void aSubjectThatIsTheNameOfOtherCredentialsIsRefused(String subject) {
    String token = provider.generateToken(JsonObject.of("sub", subject, "borough", new JsonObject(SHOP)),
        valid().setAlgorithm("ES256"));
    for (int i = 0; i < 2; i++) { // checked, and then known
      assertThat(put("cart3", token)).isEqualTo(401);
    }
  }

  @Test
  void anEmptyListOfPrefixesOpensNothing() {
    assertThat(put("p", token(provider, "{\"roles\":[\"writer\"],\"prefixes\":[]}", valid()))).isEqualTo(401);
  }

  private static String tokenThatEnded(int secondsAgo) {
    return provider.generateToken(
        new JsonObject().put("borough", new JsonObject(SHOP)).put("exp", Instant.now().getEpochSecond() - secondsAgo),
        valid().setExpiresInSeconds(0).setAlgorithm("ES256"));
  }

  /** Clocks may differ by 10 seconds. A token that is known is not checked by a worker again. */
  @Test
  void anExpiredTokenIsRefusedAlsoWhenItWasAcceptedBefore() {
    assertThat(put("cart2", tokenThatEnded(11))).isEqualTo(401);
    String accepted = Awaitility.await() // a slow machine may miss the last seconds of a token
        .until(() -> tokenThatEnded(8), token -> put("cart2", token) == 204);
    Awaitility.await().pollInterval(Duration.ofMillis(100)).until(() -> put("cart2", accepted) == 401);
  }

  /** Without a key that it knows, Vert.x would accept what nobody has signed. */
  @ParameterizedTest
  @ValueSource(strings = {"{}", "{\"keys\":[]}", "{\"keys\":[{\"kty\":\"new\"}]}", "secret", "{\"keys\":[1]}"})
  void aKeySetWithoutUsableKeysIsRefused(String content, Vertx vertx) throws IOException {
    Path file = Files.writeString(Files.createTempFile(folder, "bad", ""), content);
    BoroughOptions options = new BoroughOptions().setHttpPort(0)
        .setSecurity(new SecurityOptions().setJwtKeys(file.toString()));
    assertThatThrownBy(() -> await(vertx.deployVerticle(Gateways.of(new MemoryNode(), options))))
        .hasMessageContaining("security.jwtKeys: " + file).hasMessageNotContaining("secret");
  }
}
