package io.borough.examples.hosts;

import io.borough.examples.hosts.Fault.BrokenLink;
import io.borough.examples.hosts.Fault.CutOff;
import io.borough.examples.hosts.Fault.PowerCut;
import io.borough.verticles.kit.NeedsHosts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** What holds on separate hosts in every set-up. The cases share the hosts, which are made anew after a failure. */
@NeedsHosts
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 8, unit = TimeUnit.MINUTES)
abstract class HostsContract {
  /** Outlasts Hazelcast's removal of a member, and the time after which the ring marks a node as down. */
  private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("borough.faultSeconds", 16));

  private final Blueprint blueprint;
  private Hosts hosts;

  HostsContract(Blueprint blueprint) {
    this.blueprint = blueprint;
  }

  @AfterAll
  void stop() {
    if (hosts != null) {
      hosts.close();
      hosts = null;
    }
  }

  /** Runs the fault that a function chooses for the hosts, and then reads all that was acknowledged. */
  void survive(Function<Hosts, Fault> choice) {
    boolean hasPassed = false;
    try {
      if (hosts == null) {
        hosts = new Hosts(blueprint);
        hosts.start();
      }
      Drill.run(hosts, choice.apply(hosts), LENGTH);
      hosts.assertNothingIsLost();
      hasPassed = true;
    } finally {
      if (!hasPassed) {
        stop();
      }
    }
  }

  /**
   * Loses a hanging node to which Hazelcast has connected, and waits until those connections, which have no
   * heartbeats, are closed. Returns the fault that restarts the node.
   */
  static Fault loseHangingNode(Hosts whole) {
    Host lost = whole.hangNode();
    whole.network().isolate(lost.index());
    whole.await("the unanswered connections to " + lost + " are closed", () -> whole.unansweredBy(lost));
    whole.network().heal();
    return new PowerCut(List.of(lost));
  }

  /** The master expels the leader, which keeps its Raft majority through the third node. */
  @Test
  @Order(1) // while a data node is the master
  void theMajorityIsServedWhenALeaderLosesItsLinkToHazelcastsMaster() {
    survive(whole -> new BrokenLink(whole.master(), IntStream.rangeClosed(1, Hosts.SHARDS)
        .mapToObj(whole::preferredLeaderOf).filter(host -> host != whole.master()).findFirst().orElseThrow(), false));
  }

  /** Votes travel on connections that nothing else uses. */
  @Test
  void theOthersElectALeaderAfterTheFirewallsHaveForgottenIdleConnections() {
    survive(whole -> {
      Drill.letPassUntil(System.currentTimeMillis() + Hosts.IDLE_LIMIT.plusSeconds(2).toMillis());
      whole.awaitWhole(0);
      return new CutOff(whole.preferredLeaderOf(1));
    });
  }
}
