package io.borough.impl.client.feed;

import io.borough.ChangeOptions;
import io.borough.Page;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.feed.ChangeReader;
import io.borough.impl.message.feed.FeedMessages.FeedHead;
import io.borough.impl.message.feed.FeedMessages.FeedHeadRequest;
import io.borough.impl.message.feed.FeedMessages.FeedPage;
import io.borough.impl.message.feed.FeedMessages.FeedPoll;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingShard;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/**
 * Reads the changes of one shard by polls, each of which continues at the revision of the last page.
 *
 * <p>A feed that is behind reads from this node's replica or else from a follower, which spares the leader. A feed that
 * has caught up waits at the leader: a follower learns of a commit only with the next entry or heartbeat, and one that
 * is cut off cannot tell that from an idle shard. Where the leader is unknown or fails, the feed waits at the other
 * replicas, and changes the replica after each wait in vain.
 *
 * <p>A shard that splits refuses the polls for its upper half. The poller then waits until the shard takes them again,
 * or until the ring has the child, and new pollers continue at its position. Thread: the feed's context.
 */
final class ShardPoller extends ShardSource {
  /** The longest wait of a poll, and so the time for which a node keeps the poll of a reader that has vanished. */
  static final int WAIT_MS = 3_000;

  /** How many pages of a feed may be large at once. */
  static final int LARGE_PAGES = 4;

  private static final int LARGE_PAGE_BYTES = 256 << 10;
  private static final int SMALL_PAGES_BYTES = 4 << 20; // of all shards together

  private final ChangeOptions options;
  private final Permits largePages;
  private final ReplicaChoice replicas = new ReplicaChoice();
  private final int spread = random().nextInt(1 << 16); // feeds begin at different followers
  private long position;
  private boolean confirmed; // whether the shard is known to have reached the position
  private boolean tailing; // whether the last page has ended at its replica's last revision
  private boolean caughtUp; // whether that replica was the best one to wait at
  private boolean hasPermit;
  private boolean hurries; // whether the next poll does not wait
  private boolean waits; // whether the last poll does
  private int polls;
  private BusId asked; // null while no poll is open

  /**
   * Creates a poller that has not begun.
   *
   * @param largePages shared by the feed's pollers
   */
  ShardPoller(Feeds node, Context context, Sink sink, FeedScope scope, int arc, ChangeOptions options,
      Permits largePages) {
    super(node, context, sink, scope, arc);
    this.options = options;
    this.largePages = largePages;
  }

  /** Begins at the shard's last revision. */
  void beginNow() {
    if (hasMoved()) {
      sink.pollParts(arc, OptionalLong.empty());
      return;
    }
    askHead(this::beginNow, head -> sink.add(new Page(arc, Collections.emptyIterator(), head, false,
        () -> beginAfterRead(head))));
  }

  /** Begins after a revision that the leader has just read. */
  void beginAfterRead(long revision) {
    confirmed = true;
    tailing = true;
    beginAfter(revision);
  }

  /** Begins after the revision of a cursor, which the shard may never have had. */
  void beginAfter(long revision) {
    position = revision;
    poll();
  }

  /** Repeats a waiting poll at a new leader, because the former one may hang or be cut off. */
  void leaderChanged() {
    BusId leader = node.leaderOf(scope.shard());
    if (leader != null) {
      replicas.trust(leader);
      if (asked != null && tailing && !leader.equals(asked)) {
        poll();
      }
    }
  }

  /** Reads up to the shard's last revision now. A poll that waits learns only of the feed's own changes at once. */
  void hurry() {
    hurries = true;
    if (asked != null && waits) {
      poll();
    }
  }

  /** Prepares for a long wait until the last page is delivered. */
  void suspend() {
    hurries = true;
    sink.stalled(arc);
    releasePermit();
  }

  private void askHead(Runnable again, LongConsumer then) {
    node.<FeedHead>askLeader(scope, new FeedHeadRequest(scope.shard(), scope)).onComplete(answer -> {
      if (isStopped()) {
        return;
      }
      if (answer.succeeded()) {
        then.accept(answer.result().reply().revision());
      } else {
        retry(Failures.of(answer.cause()), again);
      }
    });
  }

  private void poll() {
    if (isStopped()) {
      return;
    }
    int number = ++polls; // the reply to an earlier poll is ignored from here on
    asked = null;
    if (hasMoved()) {
      releasePermit();
      sink.pollParts(arc, OptionalLong.of(position));
      return;
    }
    RingShard row = node.ring().shard(scope.shard());
    List<BusId> live = liveReplicas(row);
    BusId target = replicas.next(live, now());
    if (replicas.isHopeless(live, row.replicas().size(), now())) {
      sink.fail(withoutHistory());
    } else if (target == null) {
      failed(ErrorCode.NO_QUORUM.failure("no replica of shard " + scope.shard() + " that has the history is live"));
    } else {
      send(target, number);
    }
  }

  private void send(BusId target, int number) {
    boolean large = hasPermit || !needsPermits();
    int smallPageBytes = Math.min(LARGE_PAGE_BYTES, SMALL_PAGES_BYTES / sink.arcs());
    waits = caughtUp && !hurries;
    hurries = false;
    FeedPoll poll = new FeedPoll(scope, position, waits ? WAIT_MS : 0, large ? LARGE_PAGE_BYTES : smallPageBytes,
        large, options.isProgress());
    asked = target;
    node.messenger().<FeedPage>request(target, poll, poll.waitMs() + node.timeoutMs()).onComplete(answer -> {
      if (!isStopped() && number == polls) {
        asked = null;
        if (answer.succeeded()) {
          answered(target, answer.result());
        } else {
          refused(target, Failures.of(answer.cause()));
        }
      }
    });
  }

  /** Returns the live replicas in the order in which they are asked. */
  private List<BusId> liveReplicas(RingShard row) {
    List<BusId> live = new ArrayList<>(row.replicas().size());
    for (NodeId replica : row.replicas()) {
      BusId busId = node.busIdOf(replica);
      if (busId != null) {
        live.add(busId);
      }
    }
    BusId self = node.messenger().busId();
    BusId leader = node.leaderOf(scope.shard());
    boolean hasLeader = live.remove(leader);
    Collections.rotate(live, spread);
    if (live.remove(self)) {
      live.add(0, self);
    }
    if (hasLeader) {
      live.add(tailing || self.equals(leader) ? 0 : live.size(), leader);
    }
    return live;
  }

  private void answered(BusId replica, FeedPage page) {
    boolean advances = page.revision() > position;
    boolean hasMore = page.applied() > page.revision();
    if (page.applied() < position || !advances && !hasMore && replicas.isSearching()) {
      behind(replica);
      return;
    }
    boolean leads = replica.equals(node.leaderOf(scope.shard()));
    if (advances) {
      replicas.advanced();
    }
    if (advances || leads) {
      replicas.trust(replica);
    } else if (caughtUp && !hasMore) {
      replicas.failed(replica, now()); // it may be cut off or removed, so the next wait is elsewhere
    }
    if (caughtUp || hasMore) { // a node that refuses every wait still answers the polls in between
      succeeded();
    }
    confirmed = true;
    caughtUp = !hasMore && (tailing || leads);
    tailing = !hasMore;
    position = page.revision();
    sink.served(arc, caughtUp);
    sink.add(new Page(arc, new ChangeReader(page.changes(), options.getRange()), position, false, () -> next(hasMore),
        page.changes().length()));
  }

  private void next(boolean hasMore) {
    releasePermit();
    if (hasMore && needsPermits()) {
      largePages.acquire(() -> {
        hasPermit = true;
        poll();
      });
    } else {
      poll();
    }
  }

  /** Tries another replica, unless the position is one that the shard has never had. */
  private void behind(BusId replica) {
    replicas.failed(replica, now());
    if (confirmed) {
      failed(ErrorCode.UNAVAILABLE.failure("the replica on " + replica + " is behind the feed"));
      return;
    }
    askHead(this::poll, head -> {
      confirmed = head >= position;
      if (confirmed) {
        tailing = true; // the leader has the position
        poll();
      } else {
        sink.fail(ErrorCode.INVALID_CURSOR.failure("the cursor has revision " + position + " of shard "
            + scope.shard() + ", whose last revision is " + head));
      }
    });
  }

  private void refused(BusId replica, BoroughException failure) {
    switch (failure.code()) {
      case COMPACTED -> {
        replicas.lacks(replica, now());
        caughtUp = false;
        sink.stalled(arc);
        poll();
      }
      case UNSUPPORTED -> {
        replicas.keepsNone(replica);
        poll();
      }
      case PARTITION_MOVED -> {
        replicas.overloaded(replica, now()); // it too may have the history
        failed(failure, this::awaitDecision);
      }
      case OVERLOADED -> {
        replicas.overloaded(replica, now());
        failed(failure);
      }
      default -> {
        replicas.failed(replica, now());
        failed(failure);
      }
    }
  }

  /** Polls again when the leader holds the whole scope, or the ring has changed. The call also fetches that ring. */
  private void awaitDecision() {
    askHead(this::poll, head -> {
      leaderChanged();
      poll();
    });
  }

  private void failed(BoroughException failure) {
    failed(failure, this::poll);
  }

  private void failed(BoroughException failure, Runnable next) {
    caughtUp = false; // the next poll does not wait, so that the feed soon knows again where it is
    releasePermit(); // an unavailable shard must not hold up the others
    retry(failure, next);
  }

  private boolean needsPermits() {
    return sink.arcs() > LARGE_PAGES;
  }

  private void releasePermit() {
    if (hasPermit) {
      hasPermit = false;
      largePages.release();
    }
  }

  private BoroughException withoutHistory() {
    return replicas.isSearching()
        ? ErrorCode.COMPACTED.failure("no replica of shard " + scope.shard() + " has the changes after revision "
            + position + " any more: begin with a snapshot")
        : ErrorCode.UNSUPPORTED.failure(
            "no replica of shard " + scope.shard() + " keeps a history for feeds: see feed.windowBytes");
  }

  private long now() {
    return node.messenger().ticker().nanos();
  }
}
