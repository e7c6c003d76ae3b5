package io.borough.impl.client.admin;

import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.partition.PartitionClient;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.sweep.PacedVisits;
import io.borough.impl.client.sweep.PendingSum;
import io.borough.impl.client.sweep.ShardWalk;
import io.borough.impl.client.sweep.ShardWalk.Page;
import io.borough.impl.client.sweep.ShardWalk.Position;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.HandlerMessages.MigrateReply;
import io.borough.impl.message.HandlerMessages.MigrateRequest;
import io.borough.impl.message.PendingMessages.PendingCount;
import io.borough.impl.message.PendingMessages.PendingPage;
import io.borough.impl.message.PendingMessages.PendingRequest;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.topology.PartitionHash;
import io.borough.info.MigrationReport;
import io.borough.info.PendingWork;
import io.borough.options.SweepOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Begins the walks of {@link io.borough.impl.client.sweep}, and sends their calls. Thread: any. */
public final class SweepClient {

  private static final int STEP_NAMES = 1_000;
  private static final long SEARCH_MS = 100; // of a step, for its names
  private static final long STEP_MS = 2_000; // after which a step begins no more visits

  private final ClientState state;
  private final SizeLimits limits;

  /**
   * What one step of a sweep has found.
   *
   * @param cursor at which the next step begins; null after the last one
   */
  public record Step(MigrationReport report, String cursor) {}

  public SweepClient(ClientState state, SizeLimits limits) {
    this.state = state;
    this.limits = limits;
  }

  /**
   * Returns what the names of a pattern begin with.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the text is no pattern
   */
  public static String prefixOf(String pattern) {
    if (!NamePattern.isValid(pattern)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the pattern must be a partition's name, or a prefix followed by *");
    }
    String prefix = pattern.replace("*", "");
    try {
      return prefix.isEmpty() ? prefix : SizeLimits.name(prefix);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the pattern matches nothing: " + e.getMessage());
    }
  }

  /**
   * Counts pending work: see {@link io.borough.Admin#pending}.
   *
   * @param patterns those by which rows are grouped, besides the patterns that live nodes have announced
   * @param timeoutMs the deadline of each page
   * @param wanted asked before each page; false ends the count with {@code STOPPED}
   */
  public Future<PendingWork> pending(String pattern, Collection<String> patterns, long timeoutMs,
      BooleanSupplier wanted) {
    try {
      prefixOf(pattern);
      ClientState.Parts parts = state.parts();
      List<String> all = Stream.concat(patterns.stream(), parts.membership().patterns().stream()).distinct().toList();
      ShardWalk<Buffer, PendingCount> walk = new ShardWalk<>(Position.first(), (from, limit) -> wanted.getAsBoolean()
          ? page(from, pattern, all, timeoutMs)
          : state.failed(ErrorCode.STOPPED.failure("nobody waits for the count")));
      return walk.paced(state::pause).sum(PendingSum.NONE, PendingSum::plus, CallerContext.promise(parts.vertx()))
          .map(PendingSum::toWork);
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }

  /** Reads a page. That can take long, because the store may pass over millions of removed messages. */
  private Future<Page<Buffer, PendingCount>> page(Position<Buffer> from, String pattern, List<String> patterns,
      long timeoutMs) {
    return ShardWalk.ask(state, from.point(),
        (shard, _) -> new PendingRequest(shard, from.point(), from.after(), pattern, patterns),
        RetryPolicy.LONG_READ, timeoutMs, (PendingPage page) -> new Page<>(page.counts(),
            page.next() == null ? null : new Position<>(from.point(), page.next()), page.end()));
  }

  /** Runs a whole sweep: see {@link io.borough.Admin#migrate(String, SweepOptions, Predicate)}. */
  Future<MigrationReport> migrate(String pattern, SweepOptions options, Predicate<MigrationReport> progress) {
    if (options == null || progress == null) {
      return state.failed(ErrorCode.INVALID_ARGUMENT.failure("the options or the function for progress are null"));
    }
    try {
      Promise<MigrationReport> ended = CallerContext.promise(state.parts().vertx());
      sweep(pattern, new SweepOptions(options), progress, new Step(MigrationReport.NONE, null), ended);
      return ended.future();
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }

  private void sweep(String pattern, SweepOptions options, Predicate<MigrationReport> progress, Step sum,
      Promise<MigrationReport> ended) {
    step(pattern, options, sum.cursor()).andThen(step -> { // what the caller's function throws fails the sweep
      if (step.succeeded()) {
        Step next = new Step(sum.report().plus(step.result().report()), step.result().cursor());
        if (progress.test(next.report()) && next.cursor() != null) {
          sweep(pattern, options, progress, next, ended);
        } else {
          ended.complete(next.report());
        }
      }
    }).onFailure(ended::tryFail);
  }

  /**
   * Visits the next partitions of a pattern, for about a second.
   *
   * @param cursor that of the step before, or null
   */
  public Future<Step> step(String pattern, SweepOptions options, String cursor) {
    try {
      Deadline deadline = Deadline.after(state.ticker(), options.getTimeoutMs());
      return PartitionSearch.run(state, prefixOf(pattern), cursor, Math.min(options.getRate(), STEP_NAMES), SEARCH_MS,
          deadline).compose(found -> visit(pattern, found, options, deadline));
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }

  private Future<Step> visit(String pattern, PartitionSearch.Found found, SweepOptions options, Deadline deadline) {
    PacedVisits visits = new PacedVisits(ofActors(pattern, found.names()),
        name -> options.isCountOnly() ? storedVersion(name, deadline) : migratedVersion(name, deadline),
        options.getRate(), Deadline.after(state.ticker(), Math.min(STEP_MS, deadline.remainingMs() / 2)), state::pause);
    // The step also pauses for as long as it has searched. Otherwise, steps that find few names to visit would follow
    // each other at once, and their searches would keep a shard busy.
    long searchedMs = options.getTimeoutMs() - deadline.remainingMs();
    return Future.all(state.pause(1 + Math.min(SEARCH_MS, searchedMs)), visits.run()).map(ended -> {
      String last = visits.cutAfter();
      return last == null ? new Step(visits.report(found.searched()), found.cursor())
          : new Step(visits.report(PartitionSearch.partBefore(PartitionHash.of(last))),
              PartitionSearch.cursorAfter(last));
    });
  }

  /** Returns the names that the actors of a pattern serve. Other deployments number their versions separately. */
  private List<String> ofActors(String pattern, List<String> names) {
    Membership membership = state.parts().membership();
    if (membership.turnsOf(pattern) == null) {
      throw ErrorCode.NO_HANDLER.failure(
          "no live node has actors for the pattern " + pattern + ": " + membership.describePatterns());
    }
    List<String> deployed = membership.patterns();
    return names.stream().filter(name -> NamePattern.winner(List.of(pattern), deployed, name) != null)
        .filter(name -> OwnPartitions.isSwept(pattern, name) && membership.turnsOf(name) != null).toList();
  }

  /** Returns a partition's version, or null when it has no entries. */
  private Future<Integer> storedVersion(String name, Deadline deadline) {
    Partition partition =
        new PartitionClient(new PartitionCalls(state, limits, name, null, Math.max(1, deadline.remainingMs())));
    return partition.get(StoredVersion.KEY).map(StoredVersion::of).compose(stored -> stored != null
        ? Future.succeededFuture(stored.version())
        : partition.list(new ScanOptions().setLimit(1).setValues(false)).map(first -> first.isEmpty() ? null : 0));
  }

  /** Migrates a partition, and returns its version as {@link #storedVersion} does. */
  private Future<Integer> migratedVersion(String name, Deadline deadline) {
    return state.parts().router().<MigrateReply>call(name, (shard, busId) -> new MigrateRequest(shard, name),
            RetryPolicy.LONG_READ, null, Math.max(1, deadline.remainingMs()))
        .map(answer -> answer.reply().version() == MigrateReply.EMPTY ? null : answer.reply().version());
  }
}
