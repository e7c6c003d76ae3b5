package io.borough.examples.hosts;

import io.borough.examples.hosts.Fault.ForgottenConnections;
import io.borough.testing.ProcessTest;
import org.junit.jupiter.api.Test;

/** Nodes with a Hazelcast of their own, on separate hosts. */
@ProcessTest
class OwnHazelcastOnHostsTest extends HostsContract {
  OwnHazelcastOnHostsTest() {
    super(new Blueprint(SetUp.OWN_HAZELCAST));
  }

  /** Hazelcast splits and merges, and the member that returns may delete the others' registrations. */
  @Test
  void everyAddressAnswersAfterTheFirewallsHaveForgottenAllConnectionsOfANode() {
    survive(whole -> new ForgottenConnections(whole.preferredLeaderOf(2)));
  }

  @Test
  void aConnectionThatALostNodeHasNeverAnsweredIsClosed() {
    survive(HostsContract::loseHangingNode);
  }
}
