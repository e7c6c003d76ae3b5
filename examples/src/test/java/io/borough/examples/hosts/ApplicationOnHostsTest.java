package io.borough.examples.hosts;

import io.borough.examples.hosts.Fault.ForgottenConnections;
import io.borough.examples.hosts.Fault.PowerCut;
import io.borough.testing.ProcessTest;
import org.junit.jupiter.api.Test;

/** Nodes on the application's clustered Vert.x as the guide sets it up, with certificates, on separate hosts. */
@ProcessTest
class ApplicationOnHostsTest extends HostsContract {
  ApplicationOnHostsTest() {
    super(new Blueprint(SetUp.APPLICATION).withTls(true));
  }

  /** Registrations that die with their owner and their backup give the surviving members no event. */
  @Test
  void everyAddressAnswersAfterAllDataHostsHaveLostPower() {
    survive(whole -> new PowerCut(whole.dataHosts()));
  }

  /** After a missing pong Vert.x waits until the connection's queue is written, and makes no other one meanwhile. */
  @Test
  void everyAddressAnswersAfterTheFirewallsHaveForgottenBusyConnections() {
    survive(whole -> new ForgottenConnections(whole.preferredLeaderOf(2)));
  }

  @Test
  void aConnectionThatALostNodeHasNeverAnsweredIsClosed() {
    survive(HostsContract::loseHangingNode);
  }
}
