package io.borough.verticles.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.memory.ByteBudget;
import io.borough.options.BoroughOptions;
import io.borough.testing.RunningTime;
import io.borough.testing.UnitTest;
import io.borough.verticles.gateway.route.BlobRoutes;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Slow uploads to a gateway whose node may hold 20 MiB for its callers: three at once have room. */
@UnitTest
class BlobBoundsHttpTest {
  private static final String CHUNKED = "Transfer-Encoding: chunked";
  private static final int ROOMS = 3;

  private final ByteBudget budget = new ByteBudget(20L << 20);

  @RegisterExtension
  final GatewayExtension gateway = new GatewayExtension(new BoroughOptions(), budget);

  private RawHttp begin(String key, int timeoutMs) {
    return new RawHttp(gateway.port())
        .request("PUT", "/partitions/p/blobs/" + key + "?timeoutMs=" + timeoutMs, null, CHUNKED)
        .chunk(key.getBytes(UTF_8));
  }

  private static void wait(int ms) {
    long begun = RunningTime.nanos();
    Awaitility.await().pollInterval(Duration.ofMillis(10))
        .until(() -> RunningTime.nanos() - begun > TimeUnit.MILLISECONDS.toNanos(ms));
  }

  /** Minutes are normal for a film over a slow line, and seconds without a byte are not. */
  @Test
  void theDeadlineCountsFromTheLastPartOfTheBody() {
    try (RawHttp http = begin("film", 1_500)) {
      for (int i = 0; i < 4; i++) {
        wait(500); // in all longer than the deadline, its grace and a sweep
        http.chunk("+".getBytes(UTF_8));
      }
      assertThat(http.chunk(new byte[0]).read().status()).isEqualTo(204);
    }
    try (RawHttp http = begin("stalled", 100)) {
      RawHttp.Answer late = http.read();
      assertThat(late.status()).isEqualTo(504);
      assertThat(late.code()).as("not TIMEOUT, since nothing can have been written").isEqualTo("READ_TIMEOUT");
    }
    gateway.awaitIdle();
    assertThat(gateway.node().blobs).containsOnlyKeys("film").containsEntry("film", "film++++");
  }

  /** Clients that sent a mebibyte and disconnected, one after the other, filled a heap with writes on their way. */
  @Test
  void anUploadKeepsItsRoomUntilItsWritesHaveEndedAlsoWhenItsClientHasGone() {
    Promise<Void> written = Promise.promise();
    gateway.node().gate = written.future();
    for (int i = 1; i <= ROOMS; i++) {
      long reserved = i * BlobRoutes.UPLOAD_BYTES;
      RawHttp gone = begin("gone-" + i, 60_000);
      Awaitility.await().until(() -> budget.reserved() == reserved);
      gone.close();
    }
    try (RawHttp refused = begin("refused", 200)) {
      assertThat(refused.read().code()).isEqualTo("OVERLOADED");
    }

    written.complete();
    Awaitility.await().until(() -> budget.reserved() == 0);
  }

  /** Each holds up to a mebibyte for as long as its client likes. */
  @Test
  void uploadsWithoutRoomWaitAndLeaveRoomForOthers() {
    List<RawHttp> slow = new ArrayList<>();
    for (int i = 0; i < ROOMS; i++) {
      slow.add(begin("slow-" + i, 60_000));
    }
    Awaitility.await().until(() -> budget.reserved() == ROOMS * BlobRoutes.UPLOAD_BYTES);

    try (RawHttp refused = begin("refused", 200)) {
      assertThat(refused.read().code()).isEqualTo("OVERLOADED");
    }
    assertThat(gateway.send("PUT", "/partitions/p/entries/k", "x".repeat(1 << 20)).status()).isEqualTo(204);

    CompletableFuture<RawHttp.Answer> waiting = CompletableFuture.supplyAsync(() -> {
      try (RawHttp http = begin("waiting", 60_000)) {
        return http.chunk(new byte[0]).read();
      }
    }, task -> new Thread(task).start());
    slow.get(0).close(); // gives its room back, and changes nothing
    assertThat(waiting.join().status()).isEqualTo(204);
    slow.subList(1, ROOMS).forEach(http -> {
      assertThat(http.chunk(new byte[0]).read().status()).isEqualTo(204);
      http.close();
    });
    gateway.awaitIdle();
    assertThat(budget.reserved()).isZero();
    assertThat(gateway.node().blobs).containsOnlyKeys("waiting", "slow-1", "slow-2");
  }
}
