package io.borough.verticles.shard.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Who is a majority. */
@UnitTest
class QuorumTest {
  private static boolean isMajority(String current, String previous, String yes) {
    Set<String> voters = Set.copyOf(peers(yes));
    return new Quorum(peers(current), peers(previous), 0).isMajority(voters::contains);
  }

  private static List<String> peers(String names) {
    return names.chars().mapToObj(Character::toString).toList();
  }

  /** Half is not a majority: two halves would each have a leader. */
  @Test
  void moreThanHalfIsAMajority() {
    assertThat(isMajority("abc", "", "ab")).isTrue();
    assertThat(isMajority("abc", "", "a")).isFalse();
    assertThat(isMajority("abcd", "", "ab")).isFalse();
    assertThat(isMajority("abcd", "", "abc")).isTrue();
    assertThat(isMajority("a", "", "a")).isTrue();
    assertThat(isMajority("", "", "a")).isFalse();
  }

  /** Between two configurations either may have elected a leader. */
  @Test
  void inTransitionBothMustAgree() {
    assertThat(isMajority("abd", "abc", "ab")).isTrue();
    assertThat(isMajority("abd", "abc", "ad")).isFalse();
    assertThat(isMajority("abd", "abc", "ac")).isFalse();
  }

  /** Those who must be asked are everybody else, of both configurations. */
  @Test
  void everybodyElseIsAsked() {
    assertThat(new Quorum(peers("abd"), peers("abc"), 0).except("a"))
        .containsExactlyInAnyOrder("b", "c", "d");
  }

  private static Set<String> successors(String current, String previous, String replied) {
    Set<String> voters = Set.copyOf(peers(replied));
    return new Quorum(peers(current), peers(previous), 0)
        .successors("a", voters::contains);
  }

  /** A leader that hands over to one of too few voters leaves a shard that nobody leads. */
  @Test
  void whoReplacesALeaderHasAMajorityWithoutIt() {
    assertThat(successors("abc", "", "bc")).containsExactlyInAnyOrder("b", "c");
    assertThat(successors("abc", "", "b")).isEmpty();
    assertThat(successors("ab", "", "b")).isEmpty();
    assertThat(successors("abcde", "", "bc")).isEmpty();
    assertThat(successors("abcde", "", "bde")).hasSize(3);
    assertThat(successors("abcd", "abc", "bd")).isEmpty();
  }
}
