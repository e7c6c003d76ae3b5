package io.borough.examples.limiter;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Not in the strict mode: the bucket is an unstored field on purpose. */
@NodeTest
@BoroughTest(nodes = 3, callSeconds = 60)
class LimiterTest {
  // snippet: test-options
  @Configure
  static void configure(BoroughOptions options) {
    options.setShards(1).getRaft().setElectionTimeoutMs(15_000); // a busy machine must not replace the actor
  }
  // end

  @Deploy
  static Future<?> deploy(Borough node) {
    return node.deployService("limit/*", Limiter.class, TokenBucket::new, new DeploymentOptions());
  }

  /** A refusal that ended the actor would fill the bucket again. */
  private static Limiter emptied(Borough borough, String key) {
    Limiter limiter = borough.service(Limiter.class, key);
    List<Future<Void>> calls = Stream.generate(() -> borough.run(Limiter.class, key, Limiter::take)).limit(60).toList();
    Future.join(calls).otherwiseEmpty().await();
    assertThat(calls.stream().filter(Future::succeeded).count()).isBetween(20L, 50L); // one more for each second
    assertThat(calls.stream().filter(Future::failed).map(Future::cause)).allSatisfy(refused ->
        assertThat(((HandlerException) refused).reason()).isEqualTo("RATE_LIMITED"));
    assertThat(limiter.remaining()).isLessThan(19);
    return limiter;
  }

  @Test
  void aDayFillsTheBucketAndNoMore(Borough borough, TestClock clock) {
    Limiter ada = emptied(borough, "limit/ada");
    borough.service(Limiter.class, "limit/other").take();

    clock.advance(Duration.ofDays(1));

    assertThat(ada.remaining()).isEqualTo(20);
  }

  @Test
  void theNextLeaderBeginsWithAFullBucket(Borough borough, BoroughCluster cluster) {
    Limiter bob = emptied(borough, "limit/bob");

    cluster.deposeLeaderOf("limit/bob");

    assertThat(bob.remaining()).isEqualTo(20);
  }
}
