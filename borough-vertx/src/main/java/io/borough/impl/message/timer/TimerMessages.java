package io.borough.impl.message.timer;

import io.borough.impl.message.ShardRead;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordMessage;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** What the services of a node exchange to find and fire timers, and what lists those of a partition. */
public sealed interface TimerMessages extends RecordMessage {
  /**
   * Asks for the first of a partition's due timers that was neither removed nor replaced; answered with a {@code
   * ReadReply} that has a null value for each timer before that one, and then its value, if there is one. Sent while a
   * turn of the partition is open, so that the answer is the current state.
   */
  record StoredTimerRequest(ShardId shard, String partition, List<DueTimer> timers) implements TimerMessages {}

  /**
   * Asks for timers of a partition in the order of their ids; answered with a {@code ScanPage} of no scan, in which the
   * key is the id and the expiry is the time of the next run.
   *
   * @param after the id behind which to begin; empty for the first ones
   */
  record TimersRequest(ShardId shard, String partition, Buffer after, int limit)
      implements TimerMessages, ShardRead {}

  /**
   * Asks for a page of the timers that are due, in their order; answered with {@link DueTimers}.
   *
   * @param from the position at which the page begins
   * @param upToMs the latest time of a timer in the page
   * @param watches whether the reader goes on behind this page and does not come back. The next request that watches
   *     is then told of the timers up to {@code upToMs} that were set in between
   */
  record DueTimersRequest(ShardId shard, DueTimer from, long upToMs, int limit, boolean watches)
      implements TimerMessages {}

  /**
   * A page of timers that are due.
   *
   * @param next the position behind the page: the page has every timer from its beginning to there
   * @param added for each partition, where timers were set that the last request which watched may have passed
   * @param missedMs the earliest time of such timers that {@code added} lacks; {@link Long#MAX_VALUE} for none
   */
  record DueTimers(List<DueTimer> timers, DueTimer next, List<TimerRange> added, long missedMs)
      implements TimerMessages {}

  /**
   * Asks for the oldest due timers of some partitions, wherever they lie among those of the shard; answered with
   * {@link OldestTimers}.
   *
   * @param limit the most timers of each partition
   */
  record OldestTimersRequest(ShardId shard, List<String> partitions, long upToMs, int limit)
      implements TimerMessages {}

  /**
   * The oldest due timers of the first partitions of a request, one at least.
   *
   * @param timers in their order within each partition; none of a partition that has too many timers to go through
   * @param partitions how many partitions were read
   */
  record OldestTimers(List<DueTimer> timers, int partitions) implements TimerMessages {}

  /** The timers of one partition from one to another, both included. */
  record TimerRange(DueTimer first, DueTimer last) {
    /** Returns the smallest range that has this one and another. */
    public TimerRange span(TimerRange other) {
      return new TimerRange(first.isBefore(other.first) ? first : other.first,
          last.isBefore(other.last) ? other.last : last);
    }
  }

  /**
   * A timer that is due, or was replaced or removed since that was noted. Also a position among a shard's timers, which
   * are ordered as the store has them: by time, by the hash, length and bytes of the partition's name, and by id.
   */
  record DueTimer(String partition, Buffer id, long atMs) implements WireMessage, Comparable<DueTimer> {
    /** Returns the position before all timers of a time. */
    public static DueTimer firstAt(long atMs) {
      return new DueTimer("", Buffer.buffer(), atMs);
    }

    public boolean isBefore(DueTimer other) {
      return compareTo(other) < 0;
    }

    @Override
    public int compareTo(DueTimer other) {
      if (atMs != other.atMs) {
        return Long.compare(atMs, other.atMs);
      } else if (partition.equals(other.partition)) {
        return Arrays.compareUnsigned(id.getBytes(), other.id.getBytes());
      } else if (partition.isEmpty() || other.partition.isEmpty()) {
        return partition.isEmpty() ? -1 : 1;
      }
      byte[] name = partition.getBytes(StandardCharsets.UTF_8);
      byte[] otherName = other.partition.getBytes(StandardCharsets.UTF_8);
      int byHash = Long.compareUnsigned(PartitionHash.of(name), PartitionHash.of(otherName));
      return byHash != 0 ? byHash
          : name.length != otherName.length ? name.length - otherName.length : Arrays.compareUnsigned(name, otherName);
    }

    @Override
    public void writeTo(WireWriter wire) {
      wire.text(partition).bytes(id).int64(atMs);
    }

    public static DueTimer readFrom(WireReader wire) {
      return new DueTimer(wire.text(), wire.buffer(), wire.int64());
    }
  }

  /**
   * Makes due timers of one partition run their turns in order, on the node that leads the partition's shard; answered
   * with {@link TimerFired} when the outcomes of the turns are stored. Fails when no timer has an outcome.
   *
   * @param timers one or more; a stored timer with another time has replaced the one that is named here
   * @param nowMs the time by which the shard's timers run
   * @param mayBeBehind whether that time may lack an outage
   * @param ofBacklog whether the timers are a part of their shard's backlog, and must leave room for new timers
   */
  record FireTimer(ShardId shard, String partition, List<DueTimer> timers, long nowMs, boolean mayBeBehind,
      boolean ofBacklog) implements TimerMessages {
    /** Creates a batch that is no part of a backlog. */
    public FireTimer(ShardId shard, String partition, List<DueTimer> timers, long nowMs, boolean mayBeBehind) {
      this(shard, partition, timers, nowMs, mayBeBehind, false);
    }
  }

  /**
   * Tells what has become of each timer of a {@link FireTimer}.
   *
   * @param failures how often its turn has failed in a row, 0 after success; or {@link #GONE} or {@link #NOT_RUN}
   */
  record TimerFired(List<Integer> failures) implements TimerMessages {
    /** The timer had been removed or replaced, and its pointer is removed now. */
    public static final int GONE = -1;
    /** The timer has no known outcome, and has to be fired again. */
    public static final int NOT_RUN = -2;
  }
}
