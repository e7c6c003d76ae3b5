package io.borough.examples.hosts;

import io.borough.examples.hosts.Fault.CutOff;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.NeedsHosts;
import io.borough.verticles.kit.PreviousBuild;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One node runs the newest release. The hosts have no firewalls, since that release's connections may be idle. */
@ProcessTest
@LongTest
@NeedsHosts
class ReleaseOnHostsTest {
  @ParameterizedTest
  @EnumSource(names = "SOCKETS")
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theMajorityIsServedWhenANodeOfEitherBuildIsCutOff(SetUp setUp) {
    try (Hosts hosts = new Hosts(
        new Blueprint(setUp).withFirewalls(false).withRelease(0, PreviousBuild.RELEASE.classPath()))) {
      hosts.start();
      for (Host host : hosts.dataHosts().subList(0, 2)) {
        Drill.run(hosts, new CutOff(host), Duration.ofSeconds(12));
      }
      hosts.assertNothingIsLost();
    }
  }
}
