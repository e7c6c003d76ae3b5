package io.borough.impl.client.admin;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.call.NumberedWrite;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.sweep.ShardWalk;
import io.borough.impl.client.sweep.ShardWalk.Page;
import io.borough.impl.client.sweep.ShardWalk.Position;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.error.Failures;
import io.borough.impl.message.erasure.ErasureMessages.ErasureList;
import io.borough.impl.message.erasure.ErasureMessages.ErasuresRequest;
import io.borough.impl.topology.Activity;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.Job;
import io.borough.impl.topology.OwnPartitions;
import io.borough.info.ErasureInfo;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Begins erasures, and asks the shards' leaders how far they are. Thread: any. */
public final class ErasureClient {
  private static final long PATIENCE_MS = 60_000; // of each question while an erasure is awaited
  private static final Backoff POLLS = new Backoff(50, 1_000);

  private final ClientState state;
  private final long timeoutMs;

  public ErasureClient(ClientState state, long timeoutMs) {
    this.state = state;
    this.timeoutMs = timeoutMs;
  }

  /** See {@link io.borough.Admin#erase}. */
  Future<ErasureInfo> erase(String partition) {
    ErasureClient patient = new ErasureClient(state, Math.max(timeoutMs, PATIENCE_MS));
    return patient.start(partition).compose(revision -> {
      Promise<ErasureInfo> ended = CallerContext.promise(state.parts().vertx());
      patient.poll(partition, revision, 0, ended);
      return ended.future();
    });
  }

  private void poll(String partition, long revision, int polls, Promise<ErasureInfo> ended) {
    state.pause(POLLS.delayMs(polls)).compose(due -> find(partition, revision)).onFailure(ended::fail)
        .onSuccess(erasure -> {
          if (erasure.isComplete()) {
            ended.complete(erasure);
          } else {
            poll(partition, revision, polls + 1, ended);
          }
        });
  }

  /** Begins an erasure, and returns its revision. */
  public Future<Long> start(String partition) {
    String refusal = refusalOf(partition);
    return refusal != null ? state.failed(ErrorCode.NAME_INVALID.failure(refusal))
        : write(partition, new Mutation.Erase());
  }

  /**
   * Returns why a partition cannot be erased, or null when it can. For example, erasures find the views that hold rows
   * of a partition in the cluster's list of views, so later erasures would miss those rows if that list were erased.
   */
  public static String refusalOf(String partition) {
    return OwnPartitions.VIEWS.prefix().equals(partition) || OwnPartitions.SCHEMAS.prefix().equals(partition)
        ? "the partition " + partition + " is the cluster's own, and cannot be erased" : null;
  }

  /** Begins to purge what a partition has deleted, and returns the revision by which {@link #purges} shows that. */
  public Future<Long> startPurge(String partition) {
    return write(partition, new Mutation.Purge());
  }

  private Future<Long> write(String partition, Mutation mutation) {
    return guarded(() -> new NumberedWrite(state, checked(partition), Command.of(partition, mutation).toBytes(),
        timeoutMs).send()).recover(cause -> Failures.of(cause).code() != ErrorCode.REVISION_MISMATCH
            ? Future.failedFuture(cause) : state.failed(ErrorCode.OVERLOADED.failure("the partition's shard has "
                + OpenErasure.MAX_OPEN + " erasures that are not complete; 'borough erasures' says why")));
  }

  /** Returns the purges of a partition that are not complete. */
  public Future<List<ErasureInfo>> purges(String partition) {
    return ask(partition, 0, false);
  }

  /** Returns one erasure, or fails with {@code NOT_FOUND}. */
  public Future<ErasureInfo> find(String partition, long revision) {
    return ask(partition, revision, true).map(found -> found.stream().filter(each -> each.revision() == revision)
        .findAny().orElseThrow(() ->
            ErrorCode.NOT_FOUND.failure("no erasure of the partition is recorded at revision " + revision)));
  }

  /** Returns the erasures of one partition, the oldest first. */
  public Future<List<ErasureInfo>> list(String partition) {
    return ask(partition, 0, true);
  }

  /** Returns the erasures of all shards, the oldest first. */
  public Future<List<ErasureInfo>> list() {
    return ofShards(0, ShardWalk.LAST_HASH, true).map(lists -> lists.stream()
        .flatMap(each -> infosOf(each, null).stream()).sorted(Comparator.comparingLong(ErasureInfo::timeMs)).toList());
  }

  /**
   * Returns a sentence for each shard within an arc whose files may hold bytes of other shards' partitions. A split
   * copies a shard's files to the new shard, so both have bytes of the other half until they have purged them.
   */
  public Future<List<String>> unpurgedSplits(Arc within) {
    return ofShards(within.first(), within.last(), false).map(lists -> lists.stream().flatMap(list ->
        Job.ERASURE.waitsFor(Activity.OPEN_SPLIT) && (list.splitting() || isWiderThanInRing(list))
            ? Stream.of("shard " + list.shard() + " is being split")
            : list.open().stream().filter(each -> each.erasure().isOfSplit())
                .map(each -> "after the split of shard " + list.shard() + ", " + each.remaining().get(0))).toList());
  }

  private boolean isWiderThanInRing(ErasureList list) {
    Arc arc = state.parts().routes().ring().arcOf(list.shard());
    return arc == null || Long.compareUnsigned(list.last(), arc.last()) > 0;
  }

  private Future<List<ErasureList>> ofShards(long first, long last, boolean drops) {
    return guarded(() ->
        walk(first, last, drops).list(Integer.MAX_VALUE, CallerContext.promise(state.parts().vertx())));
  }

  /** Returns a walk from a point to another. Each shard answers with one page, whose only item is its list. */
  private ShardWalk<Void, ErasureList> walk(long first, long last, boolean drops) {
    return new ShardWalk<>(new Position<>(first, null), (from, limit) -> ShardWalk.ask(state, from.point(),
        (shard, _) -> new ErasuresRequest(shard, null, 0, drops, from.point()), RetryPolicy.LONG_READ, timeoutMs,
        (ErasureList list) -> new Page<>(List.of(list), null,
            Long.compareUnsigned(list.last(), last) < 0 ? list.last() : ShardWalk.LAST_HASH)));
  }

  private Future<List<ErasureInfo>> ask(String partition, long revision, boolean drops) {
    return guarded(() -> state.parts().router().<ErasureList>call(checked(partition),
        (shard, _) -> new ErasuresRequest(shard, partition, revision, drops, 0), RetryPolicy.LONG_READ, null,
        timeoutMs))
        .map(answer -> infosOf(answer.reply(), partition));
  }

  private static List<ErasureInfo> infosOf(ErasureList list, String partition) {
    Stream<ErasureInfo> open = list.open().stream().map(each -> new ErasureInfo(each.erasure().partition(),
        CompleteErasure.hashOf(each.erasure().partition()), each.erasure().revision(), each.erasure().timeMs(), 0,
        each.remaining(), null));
    Stream<ErasureInfo> complete = list.complete().stream().map(each -> new ErasureInfo(partition,
        each.erasure().nameHash(), each.erasure().revision(), each.erasure().timeMs(), each.erasure().completedMs(),
        List.of(), each.backups()));
    return Stream.concat(open, complete).sorted(Comparator.comparingLong(ErasureInfo::revision)).toList();
  }

  private static String checked(String partition) {
    try {
      return SizeLimits.name(partition);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.NAME_INVALID.failure(e.getMessage());
    }
  }

  private <T> Future<T> guarded(Supplier<Future<T>> call) {
    try {
      return call.get();
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }
}
