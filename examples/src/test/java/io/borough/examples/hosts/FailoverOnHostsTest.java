package io.borough.examples.hosts;

import io.borough.examples.hosts.Drill.Figures;
import io.borough.examples.hosts.Fault.BrokenLink;
import io.borough.examples.hosts.Fault.CutOff;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.NeedsHosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Prints how long the majority's puts pause in faults that send no reset. Asserts no duration. */
@ProcessTest
@LongTest
@NeedsHosts
class FailoverOnHostsTest {
  private static final int ROUNDS = Integer.getInteger("borough.rounds", 5);

  /** Outlasts Hazelcast's removal of a member. */
  private static final Duration LENGTH = Duration.ofSeconds(16);

  @ParameterizedTest
  @EnumSource(names = {"SOCKETS", "APPLICATION"})
  @Timeout(value = 90, unit = TimeUnit.MINUTES)
  void theMajorityIsServedWhenEachLeaderInTurnLosesOneLinkOrAll(SetUp setUp) {
    List<Figures> cuts = new ArrayList<>();
    List<Figures> brokenLinks = new ArrayList<>();
    try (Hosts hosts = new Hosts(new Blueprint(setUp))) {
      hosts.start();
      for (int round = 0; round < ROUNDS; round++) {
        Host leader = hosts.preferredLeaderOf(1 + round % Hosts.SHARDS);
        Host other = hosts.dataHosts().get((leader.index() + 1) % Blueprint.DATA_HOSTS);
        cuts.add(Drill.run(hosts, new CutOff(leader), LENGTH));
        brokenLinks.add(Drill.run(hosts, new BrokenLink(leader, other, false), LENGTH));
      }
      hosts.assertNothingIsLost();
    }
    print(setUp + ", a leader is cut off", cuts);
    print(setUp + ", a leader's link is broken", brokenLinks);
  }

  private static void print(String fault, List<Figures> rounds) {
    Hosts.say(fault + ", " + rounds.size() + " times: the longest pause " + spreadOf(rounds, Figures::longestPauseMs)
        + "; from the fault's end until every address answered " + spreadOf(rounds, Figures::healedAfterMs));
  }

  private static String spreadOf(List<Figures> rounds, ToLongFunction<Figures> figure) {
    long[] sorted = rounds.stream().mapToLong(figure).sorted().toArray();
    return "p50 " + sorted[sorted.length / 2] + " ms (" + sorted[0] + " to " + sorted[sorted.length - 1] + ")";
  }
}
