package io.borough.impl.view;

import io.borough.ChangeStream;
import io.borough.Entry;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.UnavailableException;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.text.EscapingLog;
import io.borough.impl.text.LogLimiter;
import io.borough.impl.topology.Feature;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/**
 * Decides whether this node follows a view that it has declared. It reads the view's head twice a second, and takes
 * over when its version is newer, or when the follower has work and writes nothing. So an idle view needs no
 * heartbeats, and a needless takeover costs only time, because the head's revision stops the former follower.
 *
 * <p>Thread: the context of the node's views; {@link #status} any.
 */
final class ViewKeeper {
  private static final EscapingLog LOG = new EscapingLog(ViewKeeper.class);
  private static final long TICK_MS = 500;
  private static final long PATIENCE_MS = 2_000; // with a follower that has work
  private static final long LONG_PATIENCE_MS = 6_000; // a takeover begins a build again, and a stuck follower pauses
  private static final Backoff RETRIES = new Backoff(TICK_MS, 10_000);

  private final Context context;
  private final ViewHost host;
  private final ViewDeclaration declared;
  private final String node;
  private final ViewStore store;
  private final ViewProbe probe;
  private final LogLimiter warnings = new LogLimiter(1, Duration.ofMinutes(1));
  private Runnable resigned;
  private String viewId; // of the view that exists since the declaration; null before it was seen
  private int declarations; // a read from before the last one must not tie this keeper to a removed view
  private ViewFollower follower; // null unless this node follows
  private boolean foreignCursor; // the feed has refused the stored cursor
  private int failures; // of followers and claims, in a row
  private Deadline nextClaim; // null for at once
  private long signOfLife; // the newest revision of the head and the heartbeat
  private Deadline takeover; // null while the follower has nothing to do
  private ChangeStream watch; // null unless this node waits for the follower to have work
  private boolean registered;
  private boolean closed;
  private volatile Status status = Status.NOT_FOLLOWING;

  /** What the metrics show of a view that this node follows. */
  record Status(boolean following, boolean building, boolean stuck, long lagMs, long skipped) {
    static final Status NOT_FOLLOWING = new Status(false, false, false, 0, 0);
  }

  /** Makes a keeper, which runs {@code resigned} when the view is removed or has a newer version. */
  ViewKeeper(Context context, ViewHost host, ViewDeclaration declared, String node, Runnable resigned) {
    this.resigned = resigned;
    this.context = context;
    this.host = host;
    this.declared = declared;
    this.node = node;
    this.store = new ViewStore(host, declared.name());
    this.probe = new ViewProbe(host, declared.scope(), context);
  }

  Status status() {
    return status;
  }

  /** Begins when the node's code is accepted. Code that is refused must neither raise the version nor write rows. */
  void start(Future<?> accepted) {
    accepted.onComplete(verdict -> CallerContext.runLater(context, () -> {
      if (!ViewStore.has(verdict.cause(), ErrorCode.INCOMPATIBLE_SCHEMA)) { // other failures say nothing about views
        poll();
        tick();
      } else if (!closed) {
        LOG.warn("this node does not keep the view " + declared.name() + ", because a deployment was refused");
        resign(Failures.messageOf(verdict.cause()));
      }
    }));
  }

  /**
   * Takes a further declaration, which builds the view again if it has been removed.
   *
   * @return false when it needs a keeper of its own
   */
  boolean declareAgain(ViewDeclaration again, Runnable resignedAgain) {
    resigned = resignedAgain;
    viewId = null;
    declarations++;
    return !closed && again == declared;
  }

  void close() {
    closed = true;
    stopWatching();
    stopFollowing();
  }

  private void tick() {
    ViewFollower now = follower;
    if (now != null) {
      now.tick();
      status = new Status(true, now.head().isBuilding(), now.head().failure() != null, now.lagMs(),
          now.head().builds().skipped());
    }
    if (!closed) {
      Contexts.setTimer(context, TICK_MS, later -> tick());
    }
  }

  private void poll() {
    if (closed) {
      return;
    }
    int asked = declarations;
    store.partition().getEntries(ViewLayout.SIGNS_OF_LIFE)
        .compose(entries -> closed || asked != declarations ? Future.succeededFuture(false) : decide(entries))
        .onFailure(this::warn)
        .onComplete(again -> {
          if (!closed) {
            Contexts.setTimer(context, again.succeeded() && again.result() ? 1 : TICK_MS, later -> poll());
          }
        });
  }

  /** Returns whether to read the head again at once. */
  private Future<Boolean> decide(List<Entry> entries) {
    if (declared.scope().totals() != null) {
      Feature.VIEW_TOTALS.require(host.featureLevel().getAsInt());
    }
    ViewHead head = entries.get(0) == null ? null : store.decode(entries.get(0));
    if (viewId != null && (head == null || !viewId.equals(head.id()))) {
      return resign("it was removed");
    } else if (head == null) {
      stopFollowing();
      registered = false;
      return probe.present(host.requestDeadline()) // fails while the cluster has no feeds
          .compose(present -> store.create(
              ViewHead.first(host.ticker().environment().uuid(), declared, node, host.clock().wallMs()))).map(true);
    }
    viewId = head.id();
    if (head.version() > declared.version()) {
      return resign("another node has declared the version " + head.version());
    } else if (head.version() == declared.version() && !head.scope().equals(declared.scope())) {
      LOG.warn("another node has declared the same version of the view " + declared.name()
          + " with other partitions, keys or totals; raise the version");
      return resign("its declaration differs");
    } else if (follower != null && head.revision() > follower.head().revision()
        && (!node.equals(head.node()) || !head.id().equals(follower.head().id()) || stopsFollower(entries.get(1)))) {
      stopFollowing();
    }
    long newest = ViewLayout.newestRevision(entries);
    boolean claims = follower == null && (nextClaim == null || nextClaim.hasPassed())
        && (head.version() < declared.version() || node.equals(head.node()) || isAbandoned(head, newest));
    return register().compose(listed -> claims && !closed ? claim(head) : Future.succeededFuture()).map(false);
  }

  private boolean stopsFollower(Entry heartbeat) {
    return heartbeat != null && heartbeat.revision() > follower.head().revision()
        && ViewLayout.STOP.equals(heartbeat.value());
  }

  /** A catalog that cannot be written only hides the view from the list of views. */
  private Future<Void> register() {
    return registered ? Future.succeededFuture()
        : store.register().onSuccess(listed -> registered = true).onFailure(this::warn).otherwiseEmpty();
  }

  private Future<Boolean> resign(String reason) {
    LOG.info("this node stops keeping the view " + declared.name() + ", version " + declared.version() + ": " + reason);
    resigned.run();
    close();
    return Future.succeededFuture(false);
  }

  private boolean isAbandoned(ViewHead head, long newest) {
    if (newest != signOfLife) {
      signOfLife = newest;
      stopWatching();
    } else if (takeover == null && (head.isBuilding() || head.failure() != null)) {
      takeover = Deadline.after(host.ticker(), LONG_PATIENCE_MS);
    } else if (takeover == null && watch == null) {
      watch = probe.watch(head.cursor(), () -> takeover = Deadline.after(host.ticker(), PATIENCE_MS));
    }
    return takeover != null && takeover.hasPassed();
  }

  private void stopWatching() {
    if (watch != null) {
      watch.close();
    }
    watch = null;
    takeover = null;
  }

  private Future<Void> claim(ViewHead head) {
    return store.write(store.partition().batch(), head.claimedBy(declared, node)).onSuccess(this::follow)
        .<Void>mapEmpty()
        .recover(cause -> ViewStore.has(cause, ErrorCode.REVISION_MISMATCH) ? Future.succeededFuture()
            : Future.failedFuture(cause));
  }

  private void follow(ViewHead claimed) {
    stopWatching();
    if (closed) {
      return;
    }
    ViewFollower next = new ViewFollower(context, host, declared, store, claimed, foreignCursor, this::warn);
    follower = next;
    next.ended().onComplete(end -> {
      follower = null;
      status = Status.NOT_FOLLOWING;
      foreignCursor = ViewStore.has(end.cause(), ErrorCode.INVALID_CURSOR);
      failures = end.succeeded() || next.head().revision() != claimed.revision() ? 0 : failures + 1;
      nextClaim = failures == 0 ? null : Deadline.after(host.ticker(), RETRIES.delayMs(failures - 1));
      if (end.failed() && !foreignCursor) {
        warn(end.cause());
      }
    });
  }

  private void stopFollowing() {
    if (follower != null) {
      follower.close();
    }
  }

  /**
   * The node itself reports shards that are unavailable, and such failures are usual while it starts or stops. Only the
   * caller learns of an overload.
   */
  private void warn(Throwable cause) {
    boolean reported = cause instanceof UnavailableException && !ViewStore.has(cause, ErrorCode.OVERLOADED);
    if (!closed && !reported && warnings.allows()) {
      LOG.warn("the view " + declared.name() + " is not kept for now: " + Failures.messageOf(cause));
    }
  }
}
