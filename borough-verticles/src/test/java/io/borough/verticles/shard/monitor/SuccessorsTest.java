package io.borough.verticles.shard.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;

/** Which voter a leader tries first. */
@UnitTest
class SuccessorsTest {
  private static List<String> inTurn(List<String> voters, Set<String> replied, String last) {
    List<RaftPeer> peers = voters.stream().map(id -> RaftPeer.newBuilder().setId(id).build()).toList();
    return Successors.inTurn(peers, peer -> replied.contains(peer.getId().toString()), last).stream()
        .map(peer -> peer.getId().toString()).toList();
  }

  /** Leader a and b are on one side of a bus that is split, the majority is on the other. */
  @Test
  void votersThatDoNotReplyComeFirst() {
    assertThat(inTurn(List.of("b", "c", "d", "e"), Set.of("b"), "")).containsExactly("c", "d", "e", "b");
    assertThat(inTurn(List.of("b", "c", "d", "e"), Set.of("b"), "d")).containsExactly("e", "c", "d", "b");
  }

  @Test
  void eachVoterGetsItsTurn() {
    assertThat(inTurn(List.of("c", "b"), Set.of(), "")).containsExactly("b", "c");
    assertThat(inTurn(List.of("c", "b"), Set.of(), "b")).containsExactly("c", "b");
    assertThat(inTurn(List.of("c", "b"), Set.of(), "c")).containsExactly("b", "c");
    assertThat(Stream.of("b", "c", "d").map(last -> inTurn(List.of("d", "b", "c"), Set.of(), last).get(0)))
        .containsExactly("c", "d", "b");
  }
}
