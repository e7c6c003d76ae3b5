package io.borough.impl.client.call;

import io.borough.ChangeOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.bus.NodeBus;
import io.borough.impl.client.feed.FeedRequest;
import io.borough.impl.client.feed.FeedStream;
import io.borough.impl.client.feed.Feeds;
import io.borough.impl.client.request.RequestClient;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.ClientSessions;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.Membership;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.stream.MessageStreams;
import io.borough.impl.transport.peer.FrameMessenger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

/**
 * Holds the parts that send a node's calls while the node runs. Partitions refer to this object and not to the parts,
 * so they may be created before the start and kept over restarts.
 *
 * <p>Thread: any.
 */
public final class ClientState {
  private final Ticker ticker;
  private final NodeClock clock;
  private final ConflictCounts conflicts;
  private final WriteLines writeLines = new WriteLines();
  private volatile Parts parts; // null while the node does not run
  private volatile WriteBundles bundles; // of the last parts
  private volatile boolean stopped;

  /** The parts that exist from a start of the node to its stop. */
  public record Parts(Vertx vertx, FrameMessenger messenger, Membership membership, RoutingTable routes,
      MessageStreams streams, RequestRouter router, RequestClient requests, ClientSessions sessions,
      ByteBudget.Account turnWrites, Feeds feeds, NodeBus bus, BlobMemory blobs, TransactionLines lines) {}

  public ClientState(Ticker ticker, NodeClock clock) {
    this.ticker = ticker;
    this.clock = clock;
    this.conflicts = new ConflictCounts(ticker);
  }

  public Ticker ticker() {
    return ticker;
  }

  public NodeClock clock() {
    return clock;
  }

  public ConflictCounts conflicts() {
    return conflicts;
  }

  WriteLines writeLines() {
    return writeLines;
  }

  /** Sends a write that has no conditions, perhaps in a bundle. */
  Future<Long> sendSoon(WriteBundle.Write write) {
    return parts == null ? write.send() : bundles.send(write);
  }

  public void open(Parts opened) {
    bundles = new WriteBundles(opened.router(), opened.sessions());
    opened.router().beforeCalls(bundles::sendBefore);
    parts = opened;
    stopped = false;
  }

  /** Makes further calls fail with {@code STOPPED}. Returns the parts to close, or null when none are open. */
  public Parts close() {
    Parts closing = parts;
    if (closing != null) {
      bundles.sendAll();
      stopped = true;
      parts = null;
    }
    return closing;
  }

  /** Returns the parts, or null while the node does not run. */
  public Parts partsOrNull() {
    return parts;
  }

  /** Returns the parts. Throws {@code NOT_STARTED} or {@code STOPPED} while the node does not run. */
  public Parts parts() {
    Parts now = parts;
    if (now == null) {
      throw notRunning();
    }
    return now;
  }

  private BoroughException notRunning() {
    return stopped ? Failures.thrownHere(ErrorCode.STOPPED.failure("the node has stopped"))
        : Failures.received(ErrorCode.NOT_STARTED.failure("the node was not started"));
  }

  /** Returns the pattern that a partition has in the cluster; null when it has none, or the node does not run. */
  public String patternOf(String partition) {
    Parts now = parts;
    return now == null ? null : now.membership().patternOf(partition);
  }

  /** Returns what a feed of a partition or of a prefix is opened with, on the caller's context. */
  public FeedStream.Opening feed(String name, boolean byPrefix, ChangeOptions options, SizeLimits limits) {
    Parts now = parts;
    return new FeedStream.Opening(now == null ? Vertx.currentContext() : CallerContext.of(now.vertx()),
        () -> {
          if (now == null) {
            throw notRunning();
          }
          return now.feeds();
        }, () -> FeedRequest.checked(name, byPrefix, options, limits));
  }

  /** Returns a failed future, which is on the caller's context while the node runs. */
  public <T> Future<T> failed(BoroughException failure) {
    return failed(failure.call().orElse(null), failure);
  }

  /** Returns a failed future whose failure names its call. */
  public <T> Future<T> failed(String call, BoroughException failure) {
    Parts now = parts;
    BoroughException received = Failures.metIn(call, failure);
    return now == null ? CallerContext.awaited(Future.failedFuture(received))
        : CallerContext.failed(now.vertx(), received);
  }

  /** Fails when the node stops or the calling verticle is undeployed, which cancels only the timers set before. */
  public Future<Void> pause(long ms) {
    return Future.succeededFuture(this).map(node -> CallerContext.of(node.parts().vertx()))
        .compose(caller -> Contexts.isClosed(caller) ? Future.<Void>failedFuture("closed") : Contexts.timer(caller, ms))
        .recover(cause -> failed(ErrorCode.STOPPED.failure("the node or the calling verticle has stopped")));
  }
}
