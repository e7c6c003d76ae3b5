package io.borough.cluster.impl.members;

import io.borough.Change;
import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a directory equal to the partition by a feed, and tells when it has every write that was acknowledged. For that
 * it reads the head's revision from the leader, and waits until the feed has come so far.
 */
final class Follower {
  private static final long REOPEN_MS = 500;
  /** A large snapshot may take longer than a short lease. */
  private static final Duration MIN_PATIENCE = Duration.ofSeconds(30);

  private final Context context;
  private final Partition partition;
  private final Directory directory;
  private final Runnable applied;
  private final Duration patience;
  private final long patienceTicks;
  private final List<Waiter> waiters = new ArrayList<>();
  private Feed feed; // null after a failure, until it is opened again
  private boolean whole; // false within a snapshot or a write
  private boolean inSnapshot;
  private long revision;
  private long ticks;
  private int silentTicks;
  private Throwable closed;
  private boolean reading;
  private Promise<Void> nextRead; // for those who came after the open read had begun

  private record Waiter(long revision, long lastTick, Promise<Void> promise) {}

  /** Creates a follower that calls {@code applied} after each whole write or snapshot. */
  Follower(Context context, Partition partition, Directory directory, Duration lease, Runnable applied) {
    this.context = context;
    this.partition = partition;
    this.directory = directory;
    this.applied = applied;
    patience = lease.compareTo(MIN_PATIENCE) > 0 ? lease : MIN_PATIENCE;
    patienceTicks = patience.multipliedBy(Member.TICKS_PER_LEASE).dividedBy(lease);
  }

  void open() {
    if (closed != null) {
      return;
    }
    silentTicks = 0;
    feed = new Feed(context, partition, this::apply, failure -> {
      feed = null;
      context.owner().setTimer(REOPEN_MS, fired -> open());
      failWaiters(failure);
    });
  }

  /** Returns whether the directory shows the partition as it was at one moment. */
  boolean isWhole() {
    return whole;
  }

  /** Completes when the directory has all writes that were acknowledged before this call. Callers share reads. */
  Future<Void> catchUp() {
    if (nextRead == null) {
      nextRead = Promise.promise();
    }
    Future<Void> caughtUp = nextRead.future();
    read();
    return caughtUp;
  }

  void tick() {
    ticks++;
    if (feed != null && ++silentTicks > 2 * Member.TICKS_PER_LEASE) {
      // the member's own renewals are missing: a feed ends without an event when the Vert.x of its node closes
      feed.close();
      open();
    }
    List<Waiter> late = waiters.stream().filter(waiter -> waiter.lastTick() < ticks).toList();
    waiters.removeAll(late);
    late.forEach(waiter -> waiter.promise().fail(
        ErrorCode.READ_TIMEOUT.failure("the feed of " + partition.name() + " lags by " + patience.toSeconds() + " s")));
  }

  void close(Throwable cause) {
    if (feed != null) {
      feed.close();
    }
    closed = cause;
    failWaiters(cause);
  }

  private void read() {
    if (reading || nextRead == null) {
      return;
    }
    Promise<Void> promise = nextRead;
    nextRead = null;
    reading = true;
    partition.getEntry(MemberFormat.headKey()).onComplete(head -> {
      reading = false;
      if (head.failed() || closed != null) {
        promise.fail(closed != null ? closed : head.cause());
      } else {
        long wanted = head.result() == null ? 0 : head.result().revision();
        waiters.add(new Waiter(wanted, ticks + patienceTicks, promise));
        wake();
      }
      read();
    });
  }

  private void apply(Change change) {
    silentTicks = 0;
    directory.apply(change);
    revision = Math.max(revision, change.revision());
    if (change.kind() == Change.Kind.SNAPSHOT_BEGIN) {
      inSnapshot = true;
      revision = 0; // a restored cluster may count from an earlier one
    } else if (change.kind() == Change.Kind.SNAPSHOT_END) {
      inSnapshot = false;
    }
    whole = change.last() && !inSnapshot;
    if (whole) {
      applied.run();
      wake();
    }
  }

  private void wake() {
    while (whole && !waiters.isEmpty() && waiters.get(0).revision() <= revision) {
      waiters.remove(0).promise().complete();
    }
  }

  private void failWaiters(Throwable cause) {
    List<Waiter> failed = List.copyOf(waiters);
    waiters.clear();
    failed.forEach(waiter -> waiter.promise().fail(cause));
  }
}
