package io.borough.verticles.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class AuditLogTest {
  private final List<JsonObject> lines = new ArrayList<>();
  private final ManualTicker ticker = new ManualTicker(Long.MAX_VALUE - 5); // a ticker may overflow
  private final AuditLog log = new AuditLog(line -> lines.add(new JsonObject(line)), ticker);

  @Test
  void anEventIsALineOfJson() {
    log.record(AuditLog.Event.REFUSED, new JsonObject().put("client", null).put("path", "/" + "x".repeat(300) + "\n"));
    assertThat(lines).singleElement().satisfies(line -> {
      assertThat(line.fieldNames()).containsExactly("time", "event", "client", "path");
      assertThat(line.getInstant("time")).isNotNull();
      assertThat(line.getString("path")).hasSize(203).endsWith("x...");
    });
  }

  /** Strangers cause events: neither the disk nor the next event of another kind may suffer. */
  @Test
  void aFloodIsCountedAndNotWritten() {
    for (int i = 0; i < 1_000; i++) {
      log.record(AuditLog.Event.REFUSED, new JsonObject());
    }
    assertThat(lines).hasSize(60);
    log.record(AuditLog.Event.OPERATOR_CALL, new JsonObject());
    assertThat(lines).hasSize(61);
    ticker.advance(Duration.ofSeconds(1));
    log.record(AuditLog.Event.REFUSED, new JsonObject());
    log.record(AuditLog.Event.REFUSED, new JsonObject());
    assertThat(lines).hasSize(62);
    assertThat(lines.get(61).getLong("omittedBefore")).isEqualTo(940);
  }
}
