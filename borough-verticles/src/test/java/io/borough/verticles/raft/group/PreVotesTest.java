package io.borough.verticles.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.raft.group.PreVotes.Candidate;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

@UnitTest
class PreVotesTest {
  private static final long TERM = 7;

  private final PreVotes votes = new PreVotes();
  private final Candidate b = candidate("b", 3, 10);

  private static Candidate candidate(String peerId, long lastTerm, long lastIndex) {
    return new Candidate(peerId, TermIndex.valueOf(lastTerm, lastIndex));
  }

  private boolean give(Candidate candidate) {
    return votes.give(TERM, candidate, b, 0);
  }

  @Test
  void aCandidateNeedsALogAsLateAsTheVoters() {
    assertThat(give(candidate("a", 3, 9))).isFalse();
    assertThat(give(candidate("a", 2, 99))).isFalse();
    assertThat(give(candidate("a", 3, 10))).isTrue();
  }

  @Test
  void oneCandidateHasThePreVoteOfATerm() {
    assertThat(give(candidate("c", 3, 10))).isTrue();
    assertThat(give(candidate("a", 3, 11))).isFalse();
    assertThat(give(b)).isFalse();
    assertThat(give(candidate("c", 3, 10))).as("asked again").isTrue();
    assertThat(votes.give(TERM + 1, candidate("a", 3, 11), b, 0)).as("in the next term").isTrue();
  }

  /** Of two that ask each other at the same time exactly one stands, whichever message is read first. */
  @Test
  void aReplicaThatDoesNotStandYetGivesItsOwnPreVoteToABetterCandidate() {
    assertThat(give(b)).isTrue();
    assertThat(give(candidate("c", 3, 10))).as("as late a log, a higher id").isFalse();
    assertThat(give(candidate("a", 3, 10))).as("as late a log, a lower id").isTrue();
    assertThat(votes.stand(TERM, "b")).isFalse();
  }

  @Test
  void aReplicaThatStandsKeepsItsOwnPreVote() {
    assertThat(give(b)).isTrue();
    assertThat(votes.stand(TERM, "b")).isTrue();
    assertThat(votes.stand(TERM, "b")).as("twice").isFalse();
    assertThat(give(candidate("a", 3, 11))).isFalse();
    assertThat(give(b)).as("for a second election in the same term").isFalse();
  }

  /** The candidate may end before it stands. */
  @Test
  void aPreVoteIsValidForAWhile() {
    assertThat(give(candidate("a", 3, 10))).isTrue();
    assertThat(votes.give(TERM, b, b, PreVotes.VALID_NANOS)).isFalse();
    assertThat(votes.give(TERM, b, b, PreVotes.VALID_NANOS + 1)).isTrue();
  }
}
