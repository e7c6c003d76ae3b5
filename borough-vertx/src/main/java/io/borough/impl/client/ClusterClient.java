package io.borough.impl.client;

import io.borough.Admin;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Invocation.Kind;
import io.borough.OutboxSummary;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.StateDeclaration;
import io.borough.TypedChangeStream;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.admin.BackupClient;
import io.borough.impl.client.admin.ClusterAdmin;
import io.borough.impl.client.admin.ErasureClient;
import io.borough.impl.client.admin.NameStream;
import io.borough.impl.client.admin.OutboxSearch;
import io.borough.impl.client.admin.PartitionSearch;
import io.borough.impl.client.admin.ScheduleClient;
import io.borough.impl.client.admin.SplitClient;
import io.borough.impl.client.admin.SweepClient;
import io.borough.impl.client.admin.TaskLimitsClient;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.call.LeaderWatch;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.export.PartitionExport;
import io.borough.impl.client.export.PartitionImport;
import io.borough.impl.client.feed.DeclaredFeed;
import io.borough.impl.client.feed.FeedStream;
import io.borough.impl.client.partition.PartitionClient;
import io.borough.impl.client.request.CallOrigin;
import io.borough.impl.client.request.RequestClient;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.error.Failures;
import io.borough.impl.intercept.CallTarget;
import io.borough.impl.intercept.Interceptors;
import io.borough.impl.intercept.PayloadCopies;
import io.borough.impl.intercept.SentRequest;
import io.borough.impl.message.HandlerMessages.RunPlace;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.feed.FeedMessages.RecentWrites;
import io.borough.impl.message.feed.FeedMessages.RecentWritesRequest;
import io.borough.impl.payload.SentStreams;
import io.borough.impl.topology.Ring;
import io.borough.info.ExportInfo;
import io.borough.info.RingInfo;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.core.streams.WriteStream;
import java.util.List;
import java.util.Objects;

/**
 * Makes partitions, and sends the calls that need none: requests, and the questions for partitions' names and the ring.
 * Applications, handlers, actors and the gateway reach the cluster through it.
 *
 * <p>It may be kept over restarts; while the node does not run, calls fail with {@code NOT_STARTED} or {@code STOPPED}.
 * Thread: any; futures complete on the caller's context.
 */
public final class ClusterClient {
  private final ClientState state;
  private final SizeLimits limits;
  private final long defaultTimeoutMs;
  private final Interceptors interceptors = new Interceptors();

  ClusterClient(ClientState state, SizeLimits limits, long defaultTimeoutMs) {
    this.state = state;
    this.limits = limits;
    this.defaultTimeoutMs = defaultTimeoutMs;
  }

  /** Returns a partition whose operations have the node's default deadline. */
  public Partition partition(String name) {
    return partition(name, defaultTimeoutMs);
  }

  /** Returns a partition whose operations have this deadline. */
  public Partition partition(String name, long timeoutMs) {
    return new PartitionClient(new PartitionCalls(state, limits, name, null, timeoutMs));
  }

  /** Imports an export of any size in place of a partition, if the partition's own export has this SHA-256. */
  public Future<ExportInfo> replace(String name, byte[] sha256, ReadStream<Buffer> in, long timeoutMs) {
    return importInto(name, sha256, true, in, timeoutMs, () -> { });
  }

  /** Imports an export, with the parameters of {@link PartitionImport#start(byte[], boolean, Runnable)}. */
  public Future<ExportInfo> importInto(String name, byte[] sha256, boolean overErasure, ReadStream<Buffer> in,
      long timeoutMs, Runnable permit) {
    PartitionCalls calls = new PartitionCalls(state, limits, name, null, timeoutMs);
    try {
      return new PartitionImport(calls, CallerContext.of(calls.vertx()), in).start(sha256, overErasure, permit);
    } catch (BoroughException e) { // not started, or stopped
      return calls.failed(e);
    }
  }

  /** Writes a partition's export of {@link ExportLine#EXACT_VERSION}. */
  public Future<ExportInfo> exportExactly(String name, WriteStream<Buffer> out, long timeoutMs) {
    PartitionCalls calls = new PartitionCalls(state, limits, name, null, timeoutMs);
    try {
      return new PartitionExport(calls, CallerContext.of(calls.vertx()), out, ExportLine.EXACT_VERSION).start();
    } catch (BoroughException e) {
      return calls.failed(e);
    }
  }

  /** Returns a partition whose writes are the calls of a turn. */
  public Partition partition(String name, CallOrigin origin) {
    return new PartitionClient(callsOf(name).from(origin));
  }

  /**
   * Returns a partition for the handler of a request.
   *
   * @param fence the node's own leadership that writes must not outlive, or null
   * @param watch learns of the failed calls; or null
   * @param patience until when the request's uploads may yield; or null
   */
  public Partition partitionOfRequest(String name, LeaderHint fence, LeaderWatch watch, Deadline patience) {
    PartitionCalls calls = new PartitionCalls(state, limits, name, fence, defaultTimeoutMs);
    return new PartitionClient(calls.ofRequest(patience, watch));
  }

  /** Returns a watch for a request that has begun in a leadership of this node. */
  public LeaderWatch watch(LeaderHint leader) {
    return new LeaderWatch(state, leader);
  }

  /** Returns the sender of a partition's reads and writes, with the node's default deadline. */
  public PartitionCalls callsOf(String name) {
    return new PartitionCalls(state, limits, name, null, defaultTimeoutMs);
  }

  /** Returns the names of partitions as a stream: see {@link io.borough.Borough#partitions}. */
  public ReadStream<String> partitions(String prefix) {
    return new NameStream(state, Objects.requireNonNull(prefix, "prefix"), defaultTimeoutMs);
  }

  /** Opens the feed of a prefix: see {@link io.borough.Borough#changes}. */
  public ChangeStream changes(String prefix, ChangeOptions options) {
    return FeedStream.of(state.feed(prefix, true, options, limits));
  }

  /** Returns a partition's last writes, as far as its leader has them in memory. */
  public Future<RecentWrites> recentWrites(String name, int limit, long timeoutMs) {
    return new PartitionCalls(state, limits, name, null, timeoutMs)
        .list(null, limit, shard -> new RecentWritesRequest(shard, name, limit));
  }

  /** Opens the feed of one value or table in all partitions with a prefix. */
  public <K, V> TypedChangeStream<K, V> changes(String prefix, StateDeclaration<K, V> declared, ChangeOptions options) {
    return DeclaredFeed.open(declared, state.feed(prefix, true, options, limits));
  }

  /**
   * Returns the next names of partitions, fewer than the limit only when there are no more.
   *
   * @param after the last name of the list before, or null
   */
  public Future<List<String>> partitions(String prefix, String after, int limit, long timeoutMs) {
    return NameStream.list(state, prefix, after, limit, timeoutMs);
  }

  /**
   * Returns the next names of partitions that are found within about {@code searchMs}.
   *
   * @param cursor that of the search before, or null
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the cursor is malformed
   */
  public Future<PartitionSearch.Found> searchPartitions(String prefix, String cursor, int limit, long searchMs,
      long timeoutMs) {
    return PartitionSearch.run(state, prefix, cursor, limit, searchMs, Deadline.after(state.ticker(), timeoutMs));
  }

  /** Returns the next outboxes within the default time. */
  public Future<List<OutboxSummary>> outboxes(String prefix, boolean all, String after, int limit) {
    return outboxes(prefix, all, after, limit, defaultTimeoutMs);
  }

  /**
   * Returns the next outboxes: see {@link io.borough.Borough#outboxes}.
   *
   * @param all false for those alone that need attention
   */
  public Future<List<OutboxSummary>> outboxes(String prefix, boolean all, String after, int limit, long timeoutMs) {
    return OutboxSearch.list(state, prefix, all, after, limit, timeoutMs);
  }

  /** Sends a request to a partition's handler. */
  public Future<Payload> request(String partition, Payload payload, RequestOptions requestOptions) {
    return request(partition, payload, requestOptions, List.of(), null);
  }

  /**
   * Sends a request of a turn.
   *
   * @param callStack the partitions whose turns wait for the reply
   * @param origin the turn, or null
   */
  public Future<Payload> request(String partition, Payload payload, RequestOptions requestOptions,
      List<String> callStack, CallOrigin origin) {
    return request(partition, payload, requestOptions, callStack, origin, null);
  }

  private Future<Payload> request(String partition, Payload payload, RequestOptions requestOptions,
      List<String> callStack, CallOrigin origin, RunPlace place) {
    if (requestOptions == null) {
      return unsent(payload, ErrorCode.INVALID_ARGUMENT.failure("the options are null"));
    }
    try {
      SizeLimits.name(partition);
    } catch (IllegalArgumentException e) {
      return unsent(payload, ErrorCode.NAME_INVALID.failure(e.getMessage()));
    }
    try {
      RequestOptions options = withPrincipal(requestOptions, origin);
      Future<Void> examined = SentStreams.requireUnspent(payload);
      if (examined != null) {
        RequestOptions own = new RequestOptions(options);
        Payload kept = PayloadCopies.snapshot(payload);
        Promise<Void> checked = CallerContext.promise(state.parts().vertx());
        examined.onComplete(checked);
        return checked.future().compose(unspent -> request(partition, kept, own, callStack, origin, place),
            cause -> unsent(payload, RequestClient.metIn(partition, Failures.of(cause))));
      }
      return SentRequest.isObserved(interceptors)
          ? requestObserved(partition, payload, options, callStack, origin, place)
          : state.parts().requests().request(partition, payload, options, callStack, origin, place);
    } catch (Throwable e) {
      return unsent(payload, RequestClient.metIn(partition, Failures.of(e)));
    }
  }

  /** Sends a request of the event bus, whose place in a run may be null. */
  Future<Payload> requestInRun(String partition, Payload payload, RequestOptions requestOptions, RunPlace place) {
    return request(partition, payload, requestOptions, List.of(), null, place);
  }

  private Future<Payload> unsent(Payload payload, BoroughException failure) {
    return state.failed(SentStreams.unsent(payload, failure));
  }

  /** Returns the options with the principal of the calling turn, unless theirs is set. */
  private static RequestOptions withPrincipal(RequestOptions given, CallOrigin origin) {
    Principal caller = given.inheritsPrincipal() && origin != null ? origin.principal() : null;
    return caller == null ? given : new RequestOptions(given).setPrincipal(caller);
  }

  /** Sends a request within a span, and through the interceptors. */
  private Future<Payload> requestObserved(String partition, Payload payload, RequestOptions given,
      List<String> callStack, CallOrigin origin, RunPlace place) {
    ClientState.Parts parts = state.parts();
    Payload kept = payload == null ? Payload.of(null) : PayloadCopies.snapshot(payload); // an interceptor may wait
    Payload own = PayloadCopies.withHeaders(kept, given.getHeaders());
    RequestOptions options = new RequestOptions(given).setHeaders(MultiMap.caseInsensitiveMultiMap());
    CallTarget target =
        CallTarget.of(options.isRead() ? Kind.READ : Kind.REQUEST, partition, patternOf(partition), own.headers());
    Deadline deadline = Deadline.after(state.ticker(), options.getTimeoutMs());
    return new SentRequest(parts.vertx(), target, own, given.getPrincipal()).send(interceptors, deadline, timeoutMs -> {
      try {
        return state.parts().requests().request(partition, own, options.setTimeoutMs(timeoutMs), callStack, origin,
            place);
      } catch (Throwable e) {
        return unsent(payload, RequestClient.metIn(partition, Failures.of(e)));
      }
    });
  }

  /** Returns the id of this node, for a message; a question mark while it does not run. */
  public String nodeId() {
    try {
      NodeAnnouncement self = state.parts().membership().self();
      return self == null ? "?" : self.node().nodeId().text();
    } catch (BoroughException stopped) {
      return "?";
    }
  }

  /** Returns the node's interceptors. */
  public Interceptors interceptors() {
    return interceptors;
  }

  /** Returns the pattern that a partition has in the cluster; null when it has none, or the node does not run. */
  public String patternOf(String partition) {
    return state.patternOf(partition);
  }

  /** Returns the calls for operators, with the node's default deadline. */
  public Admin admin() {
    return admin(defaultTimeoutMs);
  }

  /** Returns the calls for operators, with this deadline for each but the sweeps and those that wait for a target. */
  public Admin admin(long timeoutMs) {
    return new ClusterAdmin(new BackupClient(state, timeoutMs), sweeps(), erasures(timeoutMs),
        new SplitClient(state, timeoutMs), schedules(timeoutMs), taskLimits(timeoutMs));
  }

  /** Returns the calls for the operators' settings of tasks, with this deadline for each call to a shard. */
  public TaskLimitsClient taskLimits(long timeoutMs) {
    return new TaskLimitsClient(state, partition(TaskSettings.PARTITION, timeoutMs), timeoutMs);
  }

  /** Returns the calls for schedules, with this deadline for each call to a shard. */
  public ScheduleClient schedules(long timeoutMs) {
    return new ScheduleClient(state, limits, timeoutMs);
  }

  /** Returns the calls for erasures, with this deadline for each. */
  public ErasureClient erasures(long timeoutMs) {
    return new ErasureClient(state, timeoutMs);
  }

  /** Returns the walks that count pending work and migrate partitions. */
  public SweepClient sweeps() {
    return new SweepClient(state, limits);
  }

  /** Returns the ring as operators see it. */
  public Future<RingInfo> ring() {
    try {
      ClientState.Parts parts = state.parts();
      Ring ring = parts.routes().ring();
      return ring == null ? state.failed(ErrorCode.NO_RING.failure("this node does not know the ring yet"))
          : CallerContext.succeeded(parts.vertx(), parts.routes().info(ring, parts.membership()));
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }
}
