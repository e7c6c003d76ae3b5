package io.borough.verticles.shard.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.FeatureLevel;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.raft.FakeLedShard;
import io.borough.verticles.statemachine.ShardStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a leader removes what has expired, and how much at once. */
@UnitTest
class ExpiryDriverTest {
  private static final long LOOK_MS = 250;

  private final FakeLedShard shard = new FakeLedShard();
  private final List<Long> pauses = new ArrayList<>();
  private Runnable timer;
  private final ExpiryDriver driver = new ExpiryDriver((ms, task) -> {
    assertThat(timer).as("one timer for a shard").isNull();
    pauses.add(ms);
    timer = task;
  }, () -> FeatureLevel.NEWEST, LOOK_MS);

  /** Lets the time of the timer pass. */
  private void fire() {
    Runnable due = timer;
    timer = null;
    shard.nowMs += pauses.get(pauses.size() - 1);
    due.run();
  }

  private List<Integer> limits() {
    return shard.proposed.stream().map(entry -> ((LogEntry.Expire) entry).limit()).toList();
  }

  @Test
  void anEntryIsRemovedAtItsTimeAndNotBefore() {
    driver.poll(shard);
    shard.nextExpiryMs = shard.nowMs + 251;
    driver.poll(shard);
    assertThat(pauses).as("the next look is early enough").isEmpty();
    shard.nextExpiryMs = shard.nowMs + 70;
    driver.poll(shard);
    driver.poll(shard);
    assertThat(pauses).containsExactly(70L);
    assertThat(shard.proposed).isEmpty();
    fire();
    assertThat(limits()).containsExactly(ExpiryDriver.FIRST_LIMIT);
    shard.nextExpiryMs = ShardStore.NEVER;
    shard.apply();
    driver.poll(shard);
    assertThat(shard.proposed).hasSize(1);
  }

  /** With a constant pause, whoever wrote more than that would have a backlog that grows for ever. */
  @Test
  void aShardThatIsBehindRemovesMoreAndMoreOften() {
    shard.nextExpiryMs = shard.nowMs - 1;
    driver.poll(shard);
    for (int i = 0; i < 12; i++) {
      shard.apply();
      fire();
    }
    assertThat(limits()).startsWith(256, 512, 1_024, 2_048, 2_048)
        .allMatch(limit -> limit <= ExpiryDriver.LAST_LIMIT);
    assertThat(pauses).startsWith(100L, 100L, 100L, 100L, 50L, 25L, 12L, 6L, 3L, 3L);

    shard.nextExpiryMs = shard.nowMs + 1;
    shard.apply();
    fire();
    shard.apply();
    fire();
    assertThat(limits().get(13)).as("it has caught up").isEqualTo(ExpiryDriver.FIRST_LIMIT);
  }

  @Test
  void aNewLeaderForWhichCallersWaitRemovesAtTheFastestPace() {
    shard.nextExpiryMs = shard.nowMs - 1;
    shard.expiring = true;
    driver.poll(shard);
    shard.apply();
    assertThat(limits()).containsExactly(ExpiryDriver.LAST_LIMIT);
    assertThat(pauses).containsExactly(ExpiryDriver.SHORTEST_PAUSE_MS);
  }

  @Test
  void inEachTermALeaderServesWhenWhatWasDueAtItsBeginningIsRemoved() {
    InitialExpiry initial = new InitialExpiry(shard, new ManualTicker());
    assertThat(initial.isPending(1)).as("nothing expires").isFalse();
    shard.nextExpiryMs = shard.nowMs;
    assertThat(initial.isPending(1)).as("once it serves, it goes on").isFalse();
    assertThat(initial.isPending(2)).isTrue();
    shard.nextExpiryMs++;
    shard.nowMs += 100;
    assertThat(initial.isPending(2)).as("what has expired since does not count").isFalse();
  }

  @Test
  void aLeaderThatDoesNotKnowTheTimeServesAfterABound() {
    ManualTicker ticker = new ManualTicker();
    InitialExpiry initial = new InitialExpiry(shard, ticker);
    shard.nextExpiryMs = shard.nowMs;
    shard.nowMs = 0;
    assertThat(initial.isPending(1)).isTrue();
    ticker.advanceMs(InitialExpiry.MAX_MS);
    assertThat(initial.isPending(1)).isFalse();
  }

  @Test
  void whoeverLosesTheLeadershipStopsAndMayBeginAgain() {
    shard.nextExpiryMs = shard.nowMs;
    driver.poll(shard);
    shard.leads = false;
    shard.end();
    assertThat(timer).isNull();
    driver.poll(shard);
    assertThat(shard.proposed).hasSize(1);
    shard.leads = true;
    driver.poll(shard);
    assertThat(shard.proposed).hasSize(2);
    shard.end();
    assertThat(pauses).as("an entry that fails is not proposed again at once").containsExactly(100L);
  }

  /** A replica that was down does not know the log's clock before it hears an entry. */
  @Test
  void theLogIsNotSilentWhileAnythingExpires() {
    shard.nextExpiryMs = shard.nowMs + 86_400_000;
    driver.poll(shard);
    shard.nowMs += ExpiryDriver.MAX_SILENCE_MS;
    driver.poll(shard);
    assertThat(shard.proposed).hasSize(1);
    shard.apply();
    driver.poll(shard);
    assertThat(shard.proposed).hasSize(1);
    assertThat(timer).isNull();
  }
}
