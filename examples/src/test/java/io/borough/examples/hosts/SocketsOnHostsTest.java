package io.borough.examples.hosts;

import io.borough.testing.ProcessTest;

/** Nodes that connect by sockets, on separate hosts. */
@ProcessTest
class SocketsOnHostsTest extends HostsContract {
  SocketsOnHostsTest() {
    super(new Blueprint(SetUp.SOCKETS));
  }
}
