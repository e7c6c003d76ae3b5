package io.borough.impl.client.call;

import io.borough.ChangeOptions;
import io.borough.Entry;
import io.borough.EntryStream;
import io.borough.Invocation.Kind;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Environment;
import io.borough.impl.async.NodeClock;
import io.borough.impl.client.feed.FeedStream;
import io.borough.impl.client.request.CallOrigin;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.client.routing.RoutedReply;
import io.borough.impl.client.scan.FailedScan;
import io.borough.impl.client.scan.PageSource;
import io.borough.impl.client.scan.ScanPages;
import io.borough.impl.client.scan.ScanStream;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command;
import io.borough.impl.command.EncodedMutations;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.Sources;
import io.borough.impl.intercept.CallTarget;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.ClockLagReply;
import io.borough.impl.message.RaftMessages.ClockLagRequest;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.StorageMessages.ExportOpen;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.spi.TableWalks;
import io.borough.impl.stream.InboundStream;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.FormerKeys;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Sends the reads, scans and writes of one partition to its shard. Batches, transactions, blobs and turns build on it.
 *
 * <p>While the node does not run, a method that returns a future fails it with {@code NOT_STARTED} or {@code STOPPED},
 * and one that needs the node for another result throws. Thread: any; futures complete on the caller's context.
 */
public final class PartitionCalls {
  private final ClientState node;
  private final SizeLimits limits;
  private final String name;
  private final LeaderHint fence;
  private final LongSupplier timeoutMs; // of an operation that begins now
  private final CallOrigin origin; // the turn that writes, or null
  private final LeaderWatch watch; // learns of failed reads and writes; or null
  private final Deadline patience; // until when uploads may yield; null if that has no end
  private final UploadPace pace; // null unless the writes belong to an upload

  /**
   * Creates the sender. Throws {@link IllegalArgumentException} when the name is invalid.
   *
   * @param fence the node's own leadership that writes must not outlive, or null
   * @param timeoutMs the time limit of each operation
   */
  public PartitionCalls(ClientState node, SizeLimits limits, String name, LeaderHint fence, long timeoutMs) {
    this(node, limits, SizeLimits.name(name), fence, () -> timeoutMs, null, null, null, null);
  }

  private PartitionCalls(ClientState node, SizeLimits limits, String name, LeaderHint fence, LongSupplier timeoutMs,
      CallOrigin origin, LeaderWatch watch, Deadline patience, UploadPace pace) {
    this.patience = patience;
    this.pace = pace;
    this.watch = watch;
    this.node = node;
    this.limits = limits;
    this.name = name;
    this.fence = fence;
    this.timeoutMs = timeoutMs;
    this.origin = origin;
  }

  /** Returns a sender whose writes are the calls of a turn. Its uploads never yield, since its actor waits for them. */
  public PartitionCalls from(CallOrigin turn) {
    return new PartitionCalls(node, limits, name, fence, timeoutMs, turn, watch, deadlineAfter(0), pace);
  }

  /**
   * Returns a sender for the handler of a request.
   *
   * @param until when the request's uploads cease to yield; or null
   * @param told learns of the failed reads and writes; or null
   */
  public PartitionCalls ofRequest(Deadline until, LeaderWatch told) {
    return new PartitionCalls(node, limits, name, fence, timeoutMs, origin, told, until, pace);
  }

  /** Returns a sender for the steps of one call: each of its operations gets the time that is left. */
  public PartitionCalls until(Deadline deadline) {
    return new PartitionCalls(node, limits, name, fence, deadline::remainingMs, origin, watch, patience, pace);
  }

  /** Returns a sender for one upload or import, whose writes may yield to the other writes of the shard. */
  public PartitionCalls ofUpload() {
    return new PartitionCalls(node, limits, name, fence, timeoutMs, origin, watch, patience, new UploadPace(patience));
  }

  /** Returns a sender whose uploads keep the deadline of the request whose stream they read, if it has a fixed one. */
  public PartitionCalls reading(ReadStream<?> source) {
    Deadline until = patience == null && Sources.innermost(source) instanceof InboundStream inbound
        ? inbound.patience() : null;
    return until == null ? this : ofRequest(until, watch);
  }

  /** Returns the pace of a sender that {@link #ofUpload} has made. */
  public UploadPace pace() {
    return pace;
  }

  public String name() {
    return name;
  }

  public SizeLimits limits() {
    return limits;
  }

  /** Returns the time limit of an operation that begins now. */
  public long timeoutMs() {
    return timeoutMs.getAsLong();
  }

  public Deadline deadlineAfter(long ms) {
    return Deadline.after(node.ticker(), ms);
  }

  public NodeClock clock() {
    return node.clock();
  }

  public Environment environment() {
    return node.ticker().environment();
  }

  /** Returns the node's Vert.x. */
  public Vertx vertx() {
    return node.parts().vertx();
  }

  /** See {@link io.borough.impl.client.routing.RoutingTable#longestWaitMs}. */
  public long longestWaitMs() {
    return node.parts().routes().longestWaitMs();
  }

  /** See {@link FormerKeys#areGiven(Ring)}. */
  public boolean givesFormerKeys() {
    Ring ring = node.parts().routes().ring();
    return ring != null && FormerKeys.areGiven(ring);
  }

  /** Returns whether the cluster is known to have feature level 15. */
  public boolean isBeyondRelease14() {
    Ring ring = node.parts().routes().ring();
    return ring != null && ring.featureLevel() >= FeatureLevel.LEVEL_15;
  }

  /** Returns the cluster's id, from which {@linkplain Cause causes} follow; null without a ring. */
  public String clusterWithCauses() {
    Ring ring = node.parts().routes().ring();
    return ring == null ? null : ring.clusterId();
  }

  /** Returns the number of the partition's shard in the ring that this node knows, or -1 without a ring. */
  public int shardNumber() {
    Ring ring = node.parts().routes().ring();
    return ring == null ? -1 : ring.shardOf(name).shard().number();
  }

  /** Reads the current entry of a key. Completes with null when there is none. */
  public Future<Entry> getEntry(Buffer key) {
    return getEntry(key, false, timeoutMs());
  }

  /** Reads the entry of a key; with {@code local} from a replica that may be behind its leader. */
  public Future<Entry> getEntry(Buffer key, boolean local, long deadlineMs) {
    BoroughException bad = limits.ofKey(key);
    if (bad != null) {
      return failed(bad);
    }
    Buffer asked = key.copy(); // the caller may change its own buffer
    return read(List.of(asked), local, deadlineMs).map(reply -> entry(asked, reply.found().get(0)));
  }

  /** Reads the entries of several keys at one moment. The list has null for an absent key. */
  public Future<List<Entry>> getEntries(List<Buffer> keys) {
    BoroughException many = SizeLimits.ofReadKeys(keys.size());
    if (many != null) {
      return failed(many);
    }
    List<Buffer> asked = new ArrayList<>(keys.size());
    long bytes = 0;
    for (Buffer key : keys) {
      BoroughException bad = limits.ofKey(key);
      if (bad == null) {
        bytes += key.length() + Integer.BYTES;
        bad = limits.ofBatch(bytes);
      }
      if (bad != null) {
        return failed(bad);
      }
      asked.add(key.copy());
    }
    return read(asked, false, timeoutMs()).map(reply -> {
      List<Entry> entries = new ArrayList<>(asked.size());
      for (int i = 0; i < asked.size(); i++) {
        entries.add(entry(asked.get(i), reply.found().get(i)));
      }
      return entries;
    });
  }

  private Future<ReadReply> read(List<Buffer> keys, boolean local, long deadlineMs) {
    RetryPolicy kind = local ? RetryPolicy.LOCAL_READ : RetryPolicy.READ;
    return call((shard, busId) -> new ReadRequest(shard, local, name, keys), kind, null, deadlineMs);
  }

  /** Reads keys from this node's replica as it is, without a read barrier. Throws while the node does not run. */
  public Future<ReadReply> readOwnReplica(ShardId shard, List<Buffer> keys, long deadlineMs) {
    Messenger messenger = node.parts().messenger();
    return messenger.request(messenger.busId(), new ReadRequest(shard, true, name, keys), deadlineMs);
  }

  private static Entry entry(Buffer key, ReadResult found) {
    return found.value() == null ? null
        : new Entry(key, found.value(), found.revision(), ScanPages.instant(found.expiresMs()));
  }

  /** Returns a scan as a stream. A scan that cannot begin reports that to its exception handler. */
  public EntryStream scan(ScanOptions options) {
    try {
      return stream(pages(options, false));
    } catch (BoroughException e) {
      return new FailedScan(e);
    }
  }

  /** Returns the entries of a scan's pages as a stream. */
  public EntryStream stream(PageSource pages) {
    return new ScanStream(vertx(), pages);
  }

  /**
   * Returns the pages of a scan that is not open yet.
   *
   * @param hold whether the snapshot is kept after the last page, until the scan is closed
   */
  public ScanPages pages(ScanOptions options, boolean hold) {
    if (options == null) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure("the options are null"));
    }
    return new ScanPages(node.parts().vertx(), () -> node.parts().messenger(), () -> node.parts().router(), limits,
        name, new ScanOptions(options), hold, timeoutMs, node.ticker());
  }

  /** Returns the memory with which this node reads and writes blobs faster. */
  public BlobMemory blobMemory() {
    return node.parts().blobs();
  }

  /** Returns the lines in which this node's transactions take turns. */
  public TransactionLines lines() {
    return node.parts().lines();
  }

  public ConflictCounts conflicts() {
    return node.conflicts();
  }

  /** See {@link ClientState#pause}. */
  public Future<Void> pause(long ms) {
    return node.pause(ms);
  }

  /** Returns what a feed of the partition is opened with. */
  public FeedStream.Opening feed(ChangeOptions options) {
    return node.feed(name, false, options, limits);
  }

  /** Returns the pages of an export that is not open yet, which also shows a part of an import. */
  public ScanPages exportPages(int pageEntries) {
    return exportPages(pageEntries, false);
  }

  /**
   * Returns the pages of an export that is not open yet, with at most so many items each.
   *
   * @param whole whether the export waits for the end of an import
   */
  public ScanPages exportPages(int pageEntries, boolean whole) {
    return pages(new ScanOptions(), false).openedBy(shard -> new ExportOpen(shard, name, pageEntries, true, whole));
  }

  /** Sends a {@link ClockLagRequest}. */
  public Future<Long> safeClockLagMs() {
    return this.<ClockLagReply>call((shard, busId) -> new ClockLagRequest(shard), RetryPolicy.READ)
        .map(ClockLagReply::lagMs);
  }

  /** Sends one atomic write. Completes with its revision. */
  public Future<Long> write(Command command) {
    return write(command, null);
  }

  /** Sends one atomic write with further mutations, which may be null, behind the command's own. */
  public Future<Long> write(Command command, EncodedMutations further) {
    if (isRehearsed()) {
      return rehearsalFailure();
    }
    byte[] bytes = encoded(command, further);
    return node.writeLines().has(name) ? inLine(false, timed -> timed.sendPaced(command, bytes))
        : sendPaced(command, bytes);
  }

  /** The reads and writes of {@link #writeInSteps}, which share one deadline. */
  public final class Steps {
    private Steps() {}

    public Future<List<Entry>> read(List<Buffer> keys) {
      return timeoutMs() <= 0 ? outOfTime() : getEntries(keys);
    }

    public Future<Long> write(Command command) {
      return timeoutMs() <= 0 ? outOfTime() : sendPaced(command, encoded(command, null));
    }
  }

  /** Makes one write that may take several attempts. The caller's later writes to the partition wait for its end. */
  public Future<Long> writeInSteps(Function<Steps, Future<Long>> attempts) {
    return isRehearsed() ? rehearsalFailure() : inLine(true, timed -> attempts.apply(timed.new Steps()));
  }

  private Future<Long> inLine(boolean holds, Function<PartitionCalls, Future<Long>> write) {
    PartitionCalls timed = until(deadlineAfter(timeoutMs()));
    try {
      return node.writeLines().join(CallerContext.of(vertx()), name, holds,
          () -> timed.timeoutMs() <= 0 ? outOfTime() : write.apply(timed));
    } catch (BoroughException e) { // not started, or stopped
      return failed(e);
    }
  }

  private <T> Future<T> outOfTime() {
    return failed(ErrorCode.UNAVAILABLE.failure("other writes of JSON keys to partition " + name + " have left a write"
        + " no time, and it has written nothing: keep fewer writes in flight, or use putAll"));
  }

  private static boolean isRehearsed() {
    TableWalks step = Contexts.localOfType(Vertx.currentContext(), TableWalks.class);
    return step != null && !step.clearsCall();
  }

  private Future<Long> rehearsalFailure() {
    return failed(ErrorCode.UNSUPPORTED.failure("the rehearsal of a migration changes no partition"));
  }

  private byte[] encoded(Command command, EncodedMutations further) {
    return (fence == null ? command : command.withTerm(fence.term())).toBytes(further);
  }

  private Future<Long> sendPaced(Command command, byte[] bytes) {
    if (pace == null) {
      return send(command, bytes);
    }
    long beginNanos = node.ticker().nanos();
    return send(command, bytes).onSuccess(revision -> pace.written(bytes.length, beginNanos, node.ticker().nanos()));
  }

  private Future<Long> send(Command command, byte[] bytes) {
    if (fence == null) {
      NumberedWrite write = new NumberedWrite(node, name, bytes, timeoutMs()).of(pace);
      return origin != null ? write.sendFrom(origin)
          : pace == null && command.conditions().isEmpty() ? node.sendSoon(write) : write.send();
    }
    BiFunction<ShardId, BusId, WireMessage> attempt =
        (shard, busId) -> new WriteRequest(shard, null, bytes).ofUpload(UploadPace.mayYield(pace));
    return this.<WriteReply>call(watch == null ? attempt : watch.ofWrite(attempt), RetryPolicy.ONCE, fence, timeoutMs())
        .map(reply -> UploadPace.revisionOf(reply, pace));
  }

  /**
   * Reads a page of a listing from the shard's leader.
   *
   * @param badAfter the failure of an invalid place to begin at, or null
   */
  public <R extends WireMessage> Future<R> list(BoroughException badAfter, int limit,
      Function<ShardId, WireMessage> request) {
    BoroughException bad = badAfter != null ? badAfter : SizeLimits.ofLimit(limit);
    return bad != null ? failed(bad) : call((shard, _) -> request.apply(shard), RetryPolicy.READ);
  }

  /** Sends the message that {@code request} creates to the shard's leader. */
  public <R extends WireMessage> Future<R> call(BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy kind) {
    return call(request, kind, null, timeoutMs());
  }

  private <R extends WireMessage> Future<R> call(BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy kind,
      LeaderHint only, long deadlineMs) {
    try {
      Future<R> reply = node.parts().router().<R>call(name, request, kind, only, deadlineMs).map(RoutedReply::reply);
      return watch == null ? reply : reply.andThen(ended -> watch.note(ended.cause()));
    } catch (BoroughException e) { // not started, or stopped
      return failed(e);
    }
  }

  /** Returns a failed future, which is on the caller's context while the node runs. */
  public <T> Future<T> failed(BoroughException failure) {
    return node.failed("a call to partition " + name, failure);
  }

  /** Describes the later turn of a partition for which a payload, which may be null, is stored. */
  public CallTarget targetOf(Kind kind, String receiver, Payload payload) {
    return CallTarget.of(kind, receiver, node.patternOf(receiver),
        payload == null ? MultiMap.caseInsensitiveMultiMap() : payload.headers());
  }
}
