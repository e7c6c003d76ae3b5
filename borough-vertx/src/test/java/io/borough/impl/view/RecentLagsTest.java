package io.borough.impl.view;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The lag that a node's readers of a view get while its measurements are slow. */
@UnitTest
class RecentLagsTest {
  private static final Duration UNWRITTEN = Duration.ofMillis(10);
  private static final Duration LAG = Duration.ofMinutes(5);

  private final Vertx vertx = Vertx.vertx();
  private final Context context = vertx.getOrCreateContext();
  private final RecentLags lags =
      new RecentLags(new ViewHost(null, null, null, new ManualTicker(), null), context);
  private long revision;

  @AfterEach
  void close() {
    await(vertx.close());
  }

  /** Reads without patience, after a further write of the view. */
  private Duration read(Duration unwritten, Future<Duration> measured) {
    ViewHead head = new ViewHead("i", 1, null, "n", null, null, 0, null, ++revision);
    return await(lags.of(head, unwritten, context, 0, own -> measured));
  }

  @Test
  void aViewThatIsWrittenAllTheTimeKeepsItsLagWhileTheNextMeasurementIsLate() {
    Promise<Duration> first = Promise.promise();
    assertThat(read(UNWRITTEN, first.future())).isEqualTo(UNWRITTEN);
    first.complete(LAG);

    Future<Duration> never = Promise.<Duration>promise().future();
    Awaitility.await().until(() -> read(UNWRITTEN, never).equals(LAG));
    assertThat(read(UNWRITTEN, never)).isEqualTo(LAG);
    assertThat(read(LAG.multipliedBy(2), never)).isEqualTo(LAG.multipliedBy(2));
  }
}
