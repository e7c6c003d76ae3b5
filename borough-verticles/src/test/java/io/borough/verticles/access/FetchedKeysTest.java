package io.borough.verticles.access;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.options.SecurityOptions;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.kit.IdentityProvider;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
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

  @TempDir
  private Path folder;
  private Context loop;
  private IdentityProvider provider;
  private WebTokens tokens;
  private final ManualTicker ticker = new ManualTicker();

  @BeforeEach
  void start(Vertx vertx) throws Exception {
    loop = vertx.getOrCreateContext();
    provider = new IdentityProvider(vertx, folder);
    provider.publish("a");
    tokens = new WebTokens(vertx, new SecurityOptions().setJwtKeys(provider.url()), ticker);
  }

  @AfterEach
  void stop() {
    provider.close();
  }

  private <T> Future<T> onLoop(Supplier<Future<T>> call) {
    return Future.future(result -> loop.runOnContext(now -> call.get().onComplete(result)));
  }

  private void refreshAfter(Duration time) {
    ticker.advance(time);
    await(onLoop(tokens::refresh));
  }

  private Future<Grant> grantOf(String keyId) {
    String token = provider.token(keyId);
    return onLoop(() -> tokens.grantOf(token));
  }

  private boolean accepts(String keyId) {
    return await(grantOf(keyId)) != null;
  }

  @Test
  void knownTokensOfAWithdrawnKeyEndAfterFiveMinutes() {
    refreshAfter(Duration.ZERO);
    provider.publish("b");
    refreshAfter(REFRESH.minusSeconds(1));
    assertThat(accepts("a")).isTrue();
    refreshAfter(Duration.ofSeconds(1));
    assertThat(accepts("b")).isTrue();
    assertThat(provider.fetches()).isEqualTo(2);
    assertThat(accepts("a")).isFalse();
  }

  @Test
  void unknownKeyIdsMakeOneFetchInTenSeconds() {
    refreshAfter(Duration.ZERO);
    assertThat(accepts("x")).isFalse();
    provider.publish("a", "b");
    refreshAfter(RETRY.minusSeconds(1));
    assertThat(accepts("b")).isFalse();
    assertThat(provider.fetches()).isEqualTo(2);
    refreshAfter(Duration.ofSeconds(1));
    assertThat(accepts("b")).isTrue();
    assertThat(provider.fetches()).isEqualTo(3);
  }

  @Test
  void requestsWithANewKeyShareAFetchAndHoldUpNoOthers() {
    refreshAfter(Duration.ZERO);
    provider.publish("a", "b");
    provider.beSlow();
    List<Future<Grant>> waiting = Stream.generate(() -> grantOf("b")).limit(200).toList();
    Awaitility.await().until(() -> provider.fetches() == 2);
    assertThat(accepts("a")).isTrue();
    provider.beQuick();
    assertThat(waiting).allMatch(grant -> await(grant) != null);
    assertThat(provider.fetches()).isEqualTo(2);
  }

  @Test
  void aProviderThatFailsAtFirstIsAskedAgainAfterTenSeconds() {
    provider.answer(500, "");
    refreshAfter(Duration.ZERO);
    provider.publish("a");
    refreshAfter(RETRY.minusSeconds(1));
    assertThat(tokens.hasKeys()).isFalse();
    refreshAfter(Duration.ofSeconds(1));
    assertThat(tokens.hasKeys()).isTrue();
  }

  /** Otherwise no later fetch would begin. */
  @Test
  void aResponseThatNeverEndsIsAbandoned() {
    provider.beSlow();
    onLoop(tokens::refresh);
    Awaitility.await().until(() -> provider.fetches() == 1);
    Awaitility.await().until(() -> {
      ticker.advance(Duration.ofMinutes(1));
      onLoop(tokens::refresh);
      return provider.fetches() > 1;
    });
  }

  @ParameterizedTest
  @CsvSource({"500, {}", "200, <html>", "200, {}"})
  void theKeysStayWhenTheProviderFailsLater(int laterStatus, String laterBody) {
    refreshAfter(Duration.ZERO);
    provider.answer(laterStatus, laterBody);
    refreshAfter(REFRESH);
    assertThat(provider.fetches()).isEqualTo(2);
    assertThat(accepts("a")).isTrue();
    assertThat(accepts("b")).isFalse();
  }

  /** Whoever can answer in the provider's place could sign any grant. */
  @Test
  void aServerThatIsNotTrustedGivesNoKeys() {
    provider.distrust();
    refreshAfter(Duration.ZERO);
    assertThat(accepts("a")).isFalse();
    assertThatThrownBy(() -> AccessControl.check(new SecurityOptions().setJwtKeys("http://127.0.0.1/keys")))
        .hasMessageContaining("must begin with https://");
  }
}
