package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.testing.NodeTest;
import java.time.Duration;
import java.util.UUID;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Where the reflection fails, each entry costs more and nothing says so. */
@NodeTest
class RatisTimersTest {
  @RegisterExtension
  static final SharedServers SERVERS = new SharedServers("a");

  private final MetricRegistries registries = MetricRegistries.global();

  @Test
  void aReplicaThatHasAppliedAnEntryHasNoTimers() {
    TestNode node = SERVERS.node("a");
    node.open(UUID.randomUUID(), node);
    await().atMost(Duration.ofSeconds(40)).until(node::leads);
    await(node.put("k", "v"));
    String member = node.division().getMemberId().toString();

    assertThat(registries.getMetricRegistries())
        .filteredOn(each -> each.getMetricRegistryInfo().getPrefix().equals(member))
        .isNotEmpty().noneMatch(RatisTimersTest::hasTimers);
  }

  @Test
  void aServerOfTheApplicationKeepsItsTimers() {
    MetricRegistryInfo info = new MetricRegistryInfo("other@group-1", "ratis", "server", "of the application");
    RatisMetricRegistry registry = registries.create(info);
    try {
      registry.timer("append");
      assertThat(hasTimers(registry)).isTrue();
    } finally {
      registries.remove(info);
    }
  }

  private static boolean hasTimers(RatisMetricRegistry registry) {
    return !((RatisMetricRegistryImpl) registry).getDropWizardMetricRegistry().getTimers().isEmpty();
  }
}
