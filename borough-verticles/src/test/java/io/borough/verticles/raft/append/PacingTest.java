package io.borough.verticles.raft.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which followers get each entry at once. All have confirmed entry 10, and were last sent to at time 0. */
@UnitTest
class PacingTest {
  private static final long MS = 1_000_000;

  private final Pacing pacing = new Pacing();

  private List<Pacing.Follower> followers(int count, int voters) {
    List<Pacing.Follower> followers = Stream.generate(() -> pacing.join(voters, 9, 0)).limit(count).toList();
    for (Pacing.Follower follower : followers) {
      follower.sent(10, 0);
      follower.confirmed(10, 0);
    }
    return followers;
  }

  private static List<Boolean> deferring(List<Pacing.Follower> followers, long now) {
    return followers.stream().map(follower -> follower.mayDefer(1, now)).toList();
  }

  @ParameterizedTest
  @CsvSource({"2, 1", "3, 1", "4, 2", "5, 2", "7, 3"})
  void asManyFollowersArePromptAsACommitNeeds(int voters, int prompt) {
    assertThat(deferring(followers(voters - 1, voters), MS)).filteredOn(defers -> !defers).hasSize(prompt);
  }

  @Test
  void aBatchIsDueAfterItsTimeOrWhenItIsFull() {
    Pacing.Follower second = followers(2, 3).get(1);

    assertThat(second.mayDefer(Pacing.BATCH_ENTRIES - 1, Pacing.BATCH_NANOS - 1)).isTrue();
    assertThat(second.mayDefer(Pacing.BATCH_ENTRIES, MS)).isFalse();
    assertThat(second.mayDefer(1, Pacing.BATCH_NANOS)).isFalse();
  }

  @Test
  void theFirstEntryGoesToAll() {
    assertThat(deferring(List.of(pacing.join(3, 9, 0), pacing.join(3, 9, 0)), 0)).containsOnly(false);
  }

  @Test
  void nobodyReliesOnAFollowerThatRatisSendsTo() {
    List<Pacing.Follower> followers = followers(2, 3);

    followers.get(0).leave();

    assertThat(followers.get(1).mayDefer(1, MS)).isFalse();
  }

  @Test
  void oneMoreFollowerIsPromptWhileAReplyIsLate() {
    List<Pacing.Follower> followers = followers(4, 5);
    followers.get(0).sent(11, MS);
    followers.get(0).sent(12, 2 * MS); // the wait has begun with the older request

    assertThat(deferring(followers, MS + Pacing.LATE_NANOS - 1)).containsExactly(false, false, true, true);
    assertThat(deferring(followers, MS + Pacing.LATE_NANOS)).containsExactly(false, false, false, true);
    followers.get(0).confirmed(12, 10 * MS);
    assertThat(deferring(followers, 20 * MS)).containsExactly(false, false, true, true);
  }

  @Test
  void aReplyThatTakesAsLongAsUsualIsNotLate() {
    List<Pacing.Follower> followers = followers(2, 3);
    long now = 0;
    for (long index = 11; index < 50; index++, now += 10 * MS) {
      followers.get(0).sent(index, now);
      followers.get(0).confirmed(index, now + 10 * MS);
    }
    followers.get(1).sent(49, now);
    followers.get(0).sent(50, now);

    assertThat(followers.get(1).mayDefer(1, now + 20 * MS)).isTrue();
    assertThat(followers.get(1).mayDefer(1, now + 35 * MS)).isFalse();
  }

  @Test
  void theFollowerThatConfirmsFirstBecomesThePromptOne() {
    List<Pacing.Follower> followers = followers(2, 3);
    followers.forEach(follower -> follower.sent(11, MS));

    followers.get(1).confirmed(11, 2 * MS);
    followers.get(0).confirmed(11, 3 * MS);

    assertThat(deferring(followers, 4 * MS)).containsExactly(true, false);
  }
}
