package io.borough.impl.transport.socket;

import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.transport.frame.PeerIdentity;
import io.borough.testing.UnitTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class ClientQuotaTest {
  private final List<SocketPeer> peers = new ArrayList<>();

  /** Adds peers of one certificate until one is refused; returns how many were added. */
  private int fill(ClientQuota quota, boolean isNode, String holder) {
    int before = peers.size();
    while (true) {
      PeerIdentity next = new PeerIdentity(busId("p" + peers.size() + ".1"), isNode, holder);
      if (quota.refusal(peers, next, 0) != null) {
        return peers.size() - before;
      }
      peers.add(new SocketPeer(next, 0));
    }
  }

  @Test
  void oneCertificateLeavesRoomForOthersAndClientsForNodes() {
    ClientQuota quota = new ClientQuota(256 << 20);
    assertThat(fill(quota, false, "borough://test/client/shop")).isEqualTo(128);
    assertThat(fill(quota, false, "borough://test/client/mail")).isEqualTo(42);
    assertThat(fill(quota, true, "borough://test/node/a")).isEqualTo(1_024);
  }

  @Test
  void withoutCertificatesOnlyTheBoundOfAllClientsCounts() {
    assertThat(fill(new ClientQuota(64L << 30), false, "")).isEqualTo(ClientQuota.MAX_CLIENTS);
  }
}
