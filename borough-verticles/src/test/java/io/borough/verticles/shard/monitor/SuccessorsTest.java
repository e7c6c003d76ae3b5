package io.borough.verticles.shard.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which voter a leader tries first. */
@UnitTest
class SuccessorsTest {
  private static List<String> inTurn(List<String> voters, Set<String> replied, String last) {
    return Successors.inTurn(voters, replied::contains, last);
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
