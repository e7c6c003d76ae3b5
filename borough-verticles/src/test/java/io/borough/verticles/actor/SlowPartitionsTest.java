package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Partition;
import io.borough.Payload;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slow partition of a real node leaves room for the writes that come through the gateway. */
@NodeTest
class SlowPartitionsTest extends SlowPartitionsFixture {
  private HttpApi http;

  @BeforeEach
  void start(@TempDir Path folder) {
    startRealNode(folder);
    http = new HttpApi("http://127.0.0.1:" + await(node().ring()).nodes().get(0).httpPort());
  }

  @Test
  void writesThatWaitForATurnLeaveRoomForOthers() {
    assertThatWaitingWritesLeaveRoom(value -> assertThat(http.put("other", "k", value).status()).isEqualTo(204));
  }

  /** A gateway has a window for large writes, in which those that wait for a turn stay for a second. */
  @Test
  void largeWritesThatWaitForATurnLeaveRoomInTheGateway() {
    Partition busy = inLongTurn(1, Payload.of(null));
    String value = "v".repeat(1 << 20);
    ExecutorService clients = Executors.newCachedThreadPool();
    try {
      AtomicInteger sent = new AtomicInteger();
      for (int i = 0; i < 30; i++) {
        clients.execute(() -> {
          sent.incrementAndGet();
          http.send("PUT", "/partitions/" + busy.name() + "/entries/k?timeoutMs=60000", value);
        });
      }
      Instant queued = waits().now().plusMillis(500);
      waits().until(() -> sent.get() == 30 && waits().now().isAfter(queued));
      assertThat(http.put("other", "k", value).status()).isEqualTo(204);
    } finally {
      clients.shutdownNow();
    }
  }
}
