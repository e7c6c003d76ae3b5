package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("unit")
class NetworkTest {
  /** The client of a cluster of one node has nobody else to ask for a new port. */
  @Test
  void aHostThatOpensRightAfterClosingKeepsItsPort() {
    Network network = new Network();
    try {
      Network.Host host = network.add();
      host.open().await();
      int port = host.port();
      for (int restart = 0; restart < 50; restart++) {
        host.close().compose(closed -> host.open()).await();
        assertThat(host.port()).as("after restart %d", restart).isEqualTo(port);
      }
    } finally {
      network.close().await();
    }
  }
}
