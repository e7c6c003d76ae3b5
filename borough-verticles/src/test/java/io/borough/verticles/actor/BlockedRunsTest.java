package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Invocation.Kind;
import io.borough.error.HandlerException;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.actor.TriggerFailures.Id;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@UnitTest
class BlockedRunsTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final HandlerException BLOCKED = new HandlerException(500, "UNDO_REFUSED", "the run is blocked: no");

  private long nanos;
  private final BlockedRuns runs = new BlockedRuns(new TriggerFailures(() -> nanos), () -> nanos);

  private void block(ShardId shard, String partition) {
    runs.refused(shard, new Id(Kind.TIMER, partition, "version-1"), BLOCKED);
  }

  @Test
  void aRunCountsOnceUntilATurnChangesItsTimer() {
    List.of("signalled", "signalled", "retried", "ended").forEach(partition -> block(SHARD, partition));
    Buffer timer = Buffer.buffer("version-1");

    runs.committed("signalled", () -> List.of(new Mutation.RemoveTimer(Buffer.buffer("step:wait"), 0)));
    runs.committed("retried", () -> List.of(new Mutation.SetTimer(timer, Buffer.buffer(), 1, false)));
    runs.committed("ended", () -> List.of(new Mutation.RemoveTimer(timer, 0)));

    assertThat(runs.affected()).isEqualTo(new Affected(1, List.of("signalled")));
  }

  @Test
  void theRefusalsOfOtherActorsDoNotCount() {
    runs.refused(SHARD, new Id(Kind.TIMER, "a", "reminder"), BLOCKED);
    runs.refused(SHARD, new Id(Kind.TIMER, "b", "version-1"), new HandlerException(409, "CLOSED", "not today"));

    assertThat(runs.affected()).isEqualTo(Affected.NONE);
  }

  @Test
  void aRunIsForgottenWithItsShardOrWhenItsTimerIsOverdue() {
    block(SHARD, "moved");
    block(ShardId.of(2), "dropped");

    runs.forgetShard(SHARD);
    nanos = TimeUnit.MINUTES.toNanos(11);
    assertThat(runs.affected().partitions()).containsExactly("dropped");
    nanos = TimeUnit.MINUTES.toNanos(13);
    assertThat(runs.affected()).isEqualTo(Affected.NONE);
  }

  @Test
  void theCountIsBounded() {
    IntStream.rangeClosed(0, BlockedRuns.MAX_KEPT).forEach(number -> block(SHARD, "order/" + number));

    assertThat(runs.affected().count()).isEqualTo(BlockedRuns.MAX_KEPT);
  }
}
