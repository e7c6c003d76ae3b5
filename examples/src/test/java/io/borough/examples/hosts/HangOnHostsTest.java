package io.borough.examples.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.NeedsHosts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A hanging process accepts the connections of Hazelcast's master, whose writing thread must serve the others. */
@ProcessTest
@LongTest
@NeedsHosts
class HangOnHostsTest {
  /** Has one thread serve every connection, and not one in three. */
  private static final String ONE_WRITING_THREAD = "-Dhazelcast.io.output.thread.count=1";

  private static final Duration LENGTH = Duration.ofSeconds(40);

  @ParameterizedTest
  @EnumSource(names = {"OWN_HAZELCAST", "APPLICATION"})
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void hazelcastSuspectsNoHealthyMemberBesideAHangingOne(SetUp setUp) {
    try (Hosts hosts = new Hosts(new Blueprint(setUp).withJvmFlag(ONE_WRITING_THREAD))) {
      hosts.start();
      List<String> before = suspicions(hosts);
      Host hanging = hosts.hangNode();
      Drill.letPassUntil(System.currentTimeMillis() + LENGTH.toMillis());
      assertThat(suspicions(hosts)).filteredOn(line -> !before.contains(line)).isNotEmpty()
          .allMatch(line -> line.contains("Suspecting Member [" + hosts.addressOf(hanging) + "]"));
    }
  }

  private static List<String> suspicions(Hosts hosts) {
    return hosts.all().stream().flatMap(host -> host.log().lines()).filter(line -> line.contains("Suspecting Member"))
        .toList();
  }
}
