package io.borough.verticles.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.client.task.TaskSettings;
import io.borough.info.RingInfo;
import io.borough.info.ShardInfo;
import io.borough.testing.UnitTest;
import io.borough.verticles.metrics.NodeMeters;
import io.borough.verticles.status.ClusterStatus.BackupAge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The values of the status's metrics in troubles that a healthy node does not show. */
@UnitTest
class StatusMetricsTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final NodeMeters meters = NodeMeters.inOwn(registry);

  private double value(String name, String... labels) {
    return registry.get(name).tags(labels).gauge().value();
  }

  @Test
  void aNodeWithoutTheRingReportsOnlyThatItIsNotReady() {
    new StatusMetrics(false, null).registerMetrics(meters);

    assertThat(registry.getMeters()).hasSize(1);
    assertThat(value("borough.ready")).isZero();
  }

  @Test
  void itemsAreCountedByKindAndSeverityAndMovesByShard() {
    List<ShardInfo> shards = List.of(new ShardInfo(0, 1, null, List.of("a"), null),
        new ShardInfo(1, 1, "a", List.of("a"), JsonObject.of("add", "b")));
    RingInfo ring = new RingInfo("name", "id", 1, 2, 10, List.of(), shards, true);
    new StatusMetrics(true, new ClusterStatus("a", 0, ring, 1, List.of(), List.of(),
        new BackupAge(false, 0, -1, false, false, false, null), List.of(), List.of(), TaskSettings.NONE))
        .registerMetrics(meters);

    assertThat(value("borough.attention", "kind", "NO_LEADER", "severity", "critical")).isOne();
    assertThat(value("borough.attention", "kind", "NO_LEADER", "severity", "warning")).isZero();
    assertThat(value("borough.attention", "kind", "RESTING", "severity", "warning")).isOne();
    assertThat(value("borough.attention", "kind", "BACKUP", "severity", "warning")).isZero();
    assertThat(value("borough.shard.moving", "shard", "0")).isZero();
    assertThat(value("borough.shard.moving", "shard", "1")).isOne();
  }
}
