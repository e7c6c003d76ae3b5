package io.borough.impl.client.admin;

import io.borough.Listing;
import io.borough.Partition;
import io.borough.TaskInfo;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.partition.PartitionClient;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.sweep.ShardWalk;
import io.borough.impl.client.sweep.ShardWalk.Page;
import io.borough.impl.client.sweep.ShardWalk.Position;
import io.borough.impl.client.task.TaskRules;
import io.borough.impl.client.timer.ScheduleState;
import io.borough.impl.message.timer.ScheduleMessages.CronTimer;
import io.borough.impl.message.timer.ScheduleMessages.SchedulesPage;
import io.borough.impl.message.timer.ScheduleMessages.SchedulesRequest;
import io.borough.impl.message.timer.ScheduleMessages.TimerPlace;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.topology.PartitionHash;
import io.borough.info.ScheduleInfo;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Lists schedules, and removes those of the cluster. Thread: any. */
public final class ScheduleClient {
  private final ClientState state;
  private final SizeLimits limits;
  private final long timeoutMs;

  /** Creates a client whose calls to shards each have this deadline. */
  public ScheduleClient(ClientState state, SizeLimits limits, long timeoutMs) {
    this.state = state;
    this.limits = limits;
    this.timeoutMs = timeoutMs;
  }

  /**
   * Returns the partition of a cluster's schedule.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} for a malformed name
   */
  public static String partitionOf(String name) {
    if (!TaskRules.isName(name)) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          "the name \"" + name + "\" of a schedule is not 1 to 64 ASCII letters, digits, '_', '.' or '-'");
    }
    return OwnPartitions.SCHEDULES.prefix() + name;
  }

  /**
   * Lists schedules: see {@link io.borough.Admin#schedules}.
   *
   * @param wanted asked before each page; false ends the walk with {@code STOPPED}
   */
  public Future<List<ScheduleInfo>> list(String prefix, String after, int limit, BooleanSupplier wanted) {
    try {
      BoroughException bad =
          prefix == null ? ErrorCode.INVALID_ARGUMENT.failure("the prefix is null") : SizeLimits.ofLimit(limit);
      if (bad != null) {
        throw bad;
      }
      ShardWalk<TimerPlace, CronTimer> walk = new ShardWalk<>(after == null ? Position.first() : behind(placeOf(after)),
          (from, most) -> wanted.getAsBoolean() ? page(from, prefix, most)
              : state.failed(ErrorCode.STOPPED.failure("nobody waits for the list")));
      return walk.paced(state::pause).list(limit + 1, CallerContext.promise(state.parts().vertx()))
          .compose(timers -> Future.all(timers.stream().limit(limit).map(this::infoOf).toList())
              .map(all -> new Listing<>(all.<ScheduleInfo>list(), timers.size() > limit)));
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }

  private static TimerPlace placeOf(String cursor) {
    try {
      int colon = cursor.indexOf(':');
      return new TimerPlace(SizeLimits.name(cursor.substring(colon + 1)),
          Buffer.buffer(HexFormat.of().parseHex(cursor, 0, colon)));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure("after: this is not the cursor of a schedule");
    }
  }

  private static Position<TimerPlace> behind(TimerPlace timer) {
    return new Position<>(PartitionHash.of(timer.partition()), timer);
  }

  private Future<Page<TimerPlace, CronTimer>> page(Position<TimerPlace> from, String prefix, int limit) {
    return ShardWalk.ask(state, from.point(),
        (shard, _) -> new SchedulesRequest(shard, from.point(), from.after(), prefix, limit),
        RetryPolicy.LONG_READ, timeoutMs, (SchedulesPage page) -> new Page<>(page.timers(),
            page.last() == null ? null : behind(page.last()), page.end()));
  }

  private Future<ScheduleInfo> infoOf(CronTimer timer) {
    if (!NamePattern.isOfSchedule(timer.place().partition(), timer.place().id().toString())) {
      return Future.succeededFuture(infoOf(timer, timer.lastFailure(), null));
    }
    Partition partition = partition(timer.place().partition());
    // A run that ends removes its task and writes its failure to the entry. The task is read first, so that a run which
    // ends between the two reads is seen in the entry. In the other order, both reads would miss its failure.
    return partition.tasks(null, 1).compose(tasks -> partition.get(ScheduleState.key())
        .map(stored -> infoOfCluster(timer, tasks.isEmpty() ? null : tasks.get(0), stored)));
  }

  private static ScheduleInfo infoOfCluster(CronTimer timer, TaskInfo open, Buffer stored) {
    ScheduleState now;
    try {
      now = ScheduleState.of(stored);
    } catch (BoroughException e) { // one schedule must not break the list
      now = ScheduleState.NONE.failed(e.getMessage());
    }
    String failure = Stream.of(timer.lastFailure(), now.failure(), open == null ? null : open.lastFailure())
        .filter(each -> each != null).findFirst().orElse(null);
    return infoOf(timer, failure, new ScheduleInfo.Runs(now.lastMs() == 0 ? null : Instant.ofEpochMilli(now.lastMs()),
        open != null, now.skipped()));
  }

  private static ScheduleInfo infoOf(CronTimer timer, String failure, ScheduleInfo.Runs runs) {
    return new ScheduleInfo(timer.place().partition(), timer.place().id().toString(), timer.expression(), timer.zone(),
        Instant.ofEpochMilli(timer.dueMs()), failure, runs);
  }

  /** Removes a schedule of the cluster: see {@link io.borough.Admin#removeSchedule}. Returns the revision. */
  public Future<Long> remove(String name) {
    try {
      String own = partitionOf(name);
      if (own.equals(state.parts().membership().turnsOf(own))) {
        throw ErrorCode.INVALID_ARGUMENT.failure(
            "a running node has the schedule \"" + name + "\"; first deploy code without it on every node");
      }
      Partition partition = partition(own);
      return partition.timers(null, SizeLimits.MAX_LISTED).compose(timers -> timers.stream()
          .noneMatch(timer -> timer.id().equals(name) && timer.cron() != null) // it may be an application's partition
          ? state.failed(ErrorCode.NOT_FOUND.failure("the cluster has no schedule \"" + name + "\""))
          : partition.drop());
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }

  private Partition partition(String name) {
    return new PartitionClient(new PartitionCalls(state, limits, name, null, timeoutMs));
  }
}
