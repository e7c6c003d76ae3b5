package io.borough.impl.message.timer;

import io.borough.impl.message.ShardRead;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** What callers and leaders exchange to list the timers that run by a cron expression. */
public sealed interface ScheduleMessages extends RecordMessage {

  /** Names a timer. Timers are ordered by the hashes of their partitions, so a place stays valid over a split. */
  record TimerPlace(String partition, Buffer id) {}

  /**
   * Asks for a shard's next timers by cron; answered with {@link SchedulesPage}.
   *
   * @param point the hash of the partition of {@code after}, or else the first hash that is read
   * @param prefix of the partitions' names
   */
  record SchedulesRequest(ShardId shard, long point, @Nullable TimerPlace after, String prefix, int limit)
      implements ScheduleMessages, ShardRead {}

  /** A timer by cron, without its payload. */
  record CronTimer(TimerPlace place, String expression, String zone, long dueMs, @Nullable String lastFailure) {}

  /**
   * The timers by cron among some of a shard's timers.
   *
   * @param last the last timer that was read; null when this page is the shard's last
   * @param end the shard's last hash; null while the shard does not know it
   */
  record SchedulesPage(ShardId shard, List<CronTimer> timers, @Nullable TimerPlace last, @Nullable Long end)
      implements ScheduleMessages {}
}
