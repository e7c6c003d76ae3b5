package io.borough.impl.transport.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.memory.ByteBudget;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.socket.ClientQuota;
import io.borough.testing.UnitTest;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The bounds for more processes than a test can start. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ClientBacklogTest {
  private static final int MIB = 1 << 20;

  private final ByteBudget budget = new ByteBudget(64 * MIB);
  private ClientBacklog backlog;

  @BeforeEach
  void make(Vertx vertx) {
    backlog = new ClientBacklog(new BusCarrier((VertxInternal) vertx, "test"), budget);
  }

  private long fill(String process) {
    long bytes = 0;
    while (backlog.tryReserve(process, 1_024)) {
      bytes += 1_024;
    }
    return bytes;
  }

  @Test
  void anyNumberOfProcessesLeavesAQuarterOfTheBudget() {
    long all = 0;
    for (int i = 0; i < 1_000; i++) {
      all += fill("p" + i);
    }
    assertThat(all).isEqualTo(48 * MIB);
  }

  @Test
  void aProcessThatReadsFindsRoomBesideThreeThatDoNot() {
    List.of("a", "b", "c").forEach(this::fill);
    assertThat(backlog.isBehind("c")).isTrue();
    assertThat(backlog.isBehind("d")).isFalse();
    assertThat(backlog.tryReserve("d", MIB)).isTrue();
  }

  @Test
  void aFrameThatIsAloneFitsAndLeavesNothingBehind() {
    assertThat(backlog.tryReserve("a", 100 * MIB)).isTrue();
    assertThat(backlog.tryReserve("b", 1)).isFalse();
    backlog.release("a", 100 * MIB);
    assertThat(fill("a")).isEqualTo(32 * MIB);
  }

  @Test
  void theClientsOfManyProcessesLeavePlacesForDataNodes() {
    Set<String> listed = new HashSet<>(Set.of("late"));
    List<PeerConnection> links = new ArrayList<>();
    for (int i = 0; i < ClientQuota.MAX_PEERS_WITH_CLIENTS; i++) {
      listed.add("p" + i);
      links.add(new PeerConnection(new BusId("p" + i + ".1"), null, null, List.of(), null, null, 0));
    }
    BusId late = new BusId("late.1");
    assertThat(backlog.hasPlace(late, links, listed)).isFalse();
    backlog.addDataNode(late);
    assertThat(backlog.hasPlace(late, links, listed)).isTrue();
  }
}
