package io.borough.impl.view;

import io.borough.Entry;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.StatusMessages.KeeperLag;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/**
 * Decides whether this node is the one that updates a view.
 *
 * <p>Every node that declares a view has a keeper for it, but only one node should apply the view's feed. That node is
 * the <i>follower</i>, and the {@link ViewHead} names it. The keepers hold no election. Each reads the head twice a
 * second, and takes over by writing its own node into the head. It does so in three cases:
 *
 * <ul>
 *   <li>This node has declared a newer version of the view.
 *   <li>The head names this node, but no follower runs here, for example after a restart.
 *   <li>The follower has work and writes nothing, which the {@link FollowerWatch} detects.
 * </ul>
 *
 * <p>A needless takeover costs only time: every write of the view expects the head's revision, so the former follower
 * can write nothing more. A keeper <i>resigns</i> for good when the stored view is no longer the one that it declares.
 *
 * <p>Thread: the context of the node's views; any thread may call {@link #status}.
 */
final class ViewKeeper {
  private static final EscapingLog LOG = new EscapingLog(ViewKeeper.class);
  private static final long TICK_MS = 500;

  /** How the stored view relates to this node's declaration. */
  private enum Standing {
    /** The view does not exist yet. */
    MISSING,
    /** The view that this keeper has seen is gone, although a new one may have its name. */
    REMOVED,
    /** The view has a higher version than the declaration. */
    SUPERSEDED,
    /** The view has the declared version, but other partitions, keys or totals. */
    CONFLICTING,
    /** The view is the declared one, or an older version of it. */
    COMPATIBLE;

    static Standing of(ViewHead head, ViewDeclaration declared, String seenViewId) {
      if (head == null) {
        return seenViewId == null ? MISSING : REMOVED;
      } else if (seenViewId != null && !seenViewId.equals(head.id())) {
        return REMOVED;
      } else if (head.version() > declared.version()) {
        return SUPERSEDED;
      }
      return head.version() == declared.version() && !head.scope().equals(declared.scope()) ? CONFLICTING : COMPATIBLE;
    }
  }

  private enum NextPoll { AT_ONCE, AFTER_TICK }

  private final Context context;
  private final ViewHost host;
  private final ViewDeclaration declared;
  private final String node;
  private final ViewStore store;
  private final ViewProbe probe;
  private final LocalFollower follower;
  private final FollowerWatch watch;
  private final ViewArrears arrears;
  private final LogLimiter warnings = new LogLimiter(1, Duration.ofMinutes(1));
  private Runnable onResigned;
  private int declarations; // how often the application has declared the view again
  private String seenViewId; // null until a poll after the last declaration has found the view
  private boolean registered; // whether this keeper has added the view to the catalog of views
  private boolean closed;

  ViewKeeper(Context context, ViewHost host, ViewDeclaration declared, String node, Runnable onResigned) {
    this.context = context;
    this.host = host;
    this.declared = declared;
    this.node = node;
    this.onResigned = onResigned;
    this.store = new ViewStore(host, declared.name());
    this.probe = new ViewProbe(host, declared.scope(), context);
    this.follower = new LocalFollower(context, host, declared, store, this::warn);
    this.watch = new FollowerWatch(host, probe);
    this.arrears = new ViewArrears(declared.name());
  }

  LocalFollower.Status status() {
    return follower.status();
  }

  /** Returns how the view lags while this node follows it, or null. Any thread. */
  KeeperLag lagging() {
    return arrears.verdict();
  }

  /**
   * Begins to poll after the schema check of the node's deployments. If that check refuses a deployment, the keeper
   * resigns, because refused code must neither raise the view's version nor write rows.
   */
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
   * Takes a further declaration of the view's name. If the view has been removed, the next poll creates it again.
   *
   * @return false when the declaration needs a new keeper, because it is another object or this keeper is closed
   */
  boolean declareAgain(ViewDeclaration again, Runnable onResignedAgain) {
    onResigned = onResignedAgain;
    seenViewId = null;
    declarations++;
    return !closed && again == declared;
  }

  /** Ticks the follower on a timer of its own, so that a slow poll does not delay the heartbeats. */
  private void tick() {
    follower.tick();
    if (!closed) {
      arrears.note(follower.status(), host.ticker().nanos());
      Contexts.setTimer(context, TICK_MS, later -> tick());
    }
  }

  /** Reads the head and the heartbeat, acts on them, and schedules the next poll. */
  private void poll() {
    if (closed) {
      return;
    }
    int declarationsAtRead = declarations;
    store.partition().getEntries(ViewLayout.SIGNS_OF_LIFE)
        .compose(signs -> {
          // A read from before the last declaration may show a view that was removed before that declaration.
          boolean isStale = closed || declarationsAtRead != declarations;
          return isStale ? Future.succeededFuture(NextPoll.AFTER_TICK) : actOn(signs);
        })
        .onFailure(this::warn)
        .onComplete(next -> {
          if (!closed) {
            Contexts.setTimer(context, next.result() == NextPoll.AT_ONCE ? 1 : TICK_MS, later -> poll());
          }
        });
  }

  private Future<NextPoll> actOn(List<Entry> signs) {
    ViewHead head = signs.get(0) == null ? null : store.decode(signs.get(0));
    Entry heartbeat = signs.get(1);
    Standing standing = Standing.of(head, declared, seenViewId);
    Future<?> acted = switch (standing) {
      case MISSING -> create();
      case COMPATIBLE -> keep(head, heartbeat, ViewLayout.newestRevision(signs));
      case REMOVED -> resign("it was removed");
      case SUPERSEDED -> resign("another node has declared the version " + head.version());
      case CONFLICTING -> {
        LOG.warn("another node has declared the same version of the view " + declared.name()
            + " with other partitions, keys or totals; raise the version");
        yield resign("its declaration differs");
      }
    };
    return acted.map(standing == Standing.MISSING ? NextPoll.AT_ONCE : NextPoll.AFTER_TICK);
  }

  /** Writes the view's first head. That head names this node, so the next poll takes over. */
  private Future<?> create() {
    follower.stop();
    registered = false;
    return probe.present(host.requestDeadline()) // this call fails while the cluster has no feeds
        .compose(present -> store.create(
            ViewHead.first(host.ticker().environment().uuid(), declared, node, host.clock().wallMs())));
  }

  /**
   * Stops this node's follower if it has been replaced, and takes over in the three cases that the class lists.
   *
   * @param signOfLife the revision of the last write of the head or the heartbeat
   */
  private Future<Void> keep(ViewHead head, Entry heartbeat, long signOfLife) {
    seenViewId = head.id();
    follower.stopIfReplaced(head, heartbeat);
    boolean takesOver = follower.mayStart()
        && (head.version() < declared.version() || node.equals(head.node()) || watch.findsAbandoned(head, signOfLife));
    return register().compose(listed -> takesOver && !closed ? takeOver(head) : Future.succeededFuture());
  }

  /** Adds the view to the catalog. A failure only hides the view from the list of views, so the keeper goes on. */
  private Future<Void> register() {
    return registered ? Future.succeededFuture()
        : store.register().onSuccess(listed -> registered = true).onFailure(this::warn).otherwiseEmpty();
  }

  /** Writes this node into the head, and follows. If another write comes first, the next poll decides again. */
  private Future<Void> takeOver(ViewHead head) {
    return store.write(store.partition().batch(), head.claimedBy(declared, node))
        .onSuccess(this::follow)
        .<Void>mapEmpty()
        .recover(cause -> ViewStore.has(cause, ErrorCode.REVISION_MISMATCH) ? Future.succeededFuture()
            : Future.failedFuture(cause));
  }

  private void follow(ViewHead head) {
    watch.reset();
    if (!closed) {
      follower.start(head);
    }
  }

  private Future<Void> resign(String reason) {
    LOG.info("this node stops keeping the view " + declared.name() + ", version " + declared.version() + ": " + reason);
    onResigned.run();
    close();
    return Future.succeededFuture();
  }

  void close() {
    closed = true;
    arrears.forget();
    watch.reset();
    follower.stop();
  }

  /**
   * Logs a failure, unless a shard was merely unavailable: the node reports that itself, and it is usual while the node
   * starts or stops. An overload is logged, because nobody but this keeper learns of it.
   */
  private void warn(Throwable cause) {
    boolean reported = cause instanceof UnavailableException && !ViewStore.has(cause, ErrorCode.OVERLOADED);
    if (!closed && !reported && warnings.allows()) {
      LOG.warn("the view " + declared.name() + " is not kept for now: " + Failures.messageOf(cause));
    }
  }
}
