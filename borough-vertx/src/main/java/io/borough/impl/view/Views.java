package io.borough.impl.view;

import io.borough.View;
import io.borough.ViewFunction;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.message.StatusMessages.KeeperLag;
import io.borough.info.ViewInfo;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The views of one node: its declarations, which outlast restarts, and a keeper for each of them while the node runs.
 * Thread: any.
 */
public final class Views {
  private static final int MAX_READERS = 1_024;

  private final ViewHost host;
  private final Map<String, Declared> declared = new ConcurrentHashMap<>(); // changed under this lock
  private final Map<String, TotalsReader> readers = new ConcurrentHashMap<>(); // of the views whose totals were read
  private volatile Run run; // changed under this lock; null while the node does not run
  private volatile Supplier<Future<?>> accepted = Future::succeededFuture;
  private volatile SourceForms forms = SourceForms.NONE;

  private record Declared(ViewDeclaration view, Supplier<String> node, AtomicBoolean resigned) {
    Declared renewed() {
      return new Declared(view, node, new AtomicBoolean());
    }
  }

  /** The keepers of one start of the node. Only the context changes them. */
  private record Run(Context context, Map<String, ViewKeeper> keepers, RecentLags lags) {}

  /** The sums over the views that a node follows, for its metrics. */
  public record Totals(long following, long building, long stuck, long maxLagMs, long skipped) {}

  public Views(ViewHost host) {
    this.host = host;
  }

  /** Returns the partition that stores a view. */
  public static String partitionOf(String name) {
    return ViewLayout.PREFIX + name;
  }

  /**
   * Declares a view, as {@code Borough.view} says.
   *
   * @param node returns the node's id while it runs
   */
  public synchronized View declare(String name, int version, String partitions, ViewFunction function,
      Supplier<String> node) {
    ViewDeclaration view =
        ViewDeclaration.of(name, version, partitions, function, (names, context) -> forms.of(names, context));
    Declared former = declared.get(name);
    if (former == null || former.view().version() < version) {
      declared.put(name, new Declared(view, node, new AtomicBoolean()));
    } else if (former.view().version() > version || !former.view().scope().equals(view.scope())) {
      throw ViewDeclaration.invalid("this node has declared the view " + name + " with the version "
          + former.view().version() + "; another declaration needs a higher version");
    } else {
      declared.put(name, former.renewed());
    }
    if (run != null) {
      keep(run, declared.get(name));
    }
    return view(name);
  }

  /** Returns a view that any node has declared. */
  public View view(String name) {
    return view(name, host.options().getRequestTimeoutMs());
  }

  /** Returns a view whose lists wait this long for its first build. */
  public View view(String name, long timeoutMs) {
    return new ViewClient(this, host, ViewDeclaration.requireName(name), timeoutMs);
  }

  /** Returns the parts of the keys that a view serves at this moment. */
  public Future<KeyParts> keyParts(String name) {
    return call(context -> new ViewStore(host, ViewDeclaration.requireName(name)).head().map(KeyParts::of));
  }

  /** Returns the state of the views whose names begin with a prefix. */
  public Future<List<ViewInfo>> list(String prefix) {
    return list(name -> name.startsWith(prefix));
  }

  /** Returns the state of the views whose names are wanted. They are asked one after the other. */
  public Future<List<ViewInfo>> list(Predicate<String> wanted) {
    return call(context -> ViewStore.names(host).compose(names -> {
      List<ViewInfo> infos = new ArrayList<>();
      Future<Boolean> all = Future.succeededFuture();
      for (String name : names.stream().filter(wanted).toList()) {
        all = all.compose(before -> view(name).info().map(infos::add).recover(
            cause -> ViewStore.has(cause, ErrorCode.NO_SUCH_VIEW) || ViewStore.has(cause, ErrorCode.VIEW_NAME_TAKEN)
                ? Future.succeededFuture() : Future.failedFuture(cause))); // its partition was dropped
      }
      return all.map(last -> List.copyOf(infos));
    }));
  }

  /**
   * Removes from all views the rows that partitions had before their erasure, also from views that are stuck or have no
   * keeper. May be repeated. Fails with {@code VIEW_BEHIND} after some seconds while a view can still get such rows.
   *
   * @param erased the revision of each partition's erasure
   * @param replicasPurged whether no replica's feed has the changes before these erasures any more
   * @return the partitions of the views whose deleted rows may be of these partitions
   */
  public Future<List<String>> forget(Map<String, Long> erased, boolean replicasPurged) {
    return call(context -> noneIfTaken(ViewStore.names(host)).compose(names -> {
      Set<String> concerned = new TreeSet<>();
      return Future.join(names.stream().map(name -> new ViewErasure(host, context, name, erased, replicasPurged).run()
              .map(mayHaveHadRows -> mayHaveHadRows && concerned.add(name))).toList())
          .compose(all -> noneIfTaken(ViewStore.removedNames(host))).map(concerned::addAll)
          .map(all -> concerned.stream().map(Views::partitionOf).toList());
    }));
  }

  /** An application that uses the catalog's partition for itself must still be able to erase. */
  private static Future<List<String>> noneIfTaken(Future<List<String>> names) {
    return names.recover(cause -> ViewStore.has(cause, ErrorCode.VIEW_NAME_TAKEN) ? Future.succeededFuture(List.of())
        : Future.failedFuture(cause));
  }

  /** Makes each later keeper wait for a future, and resign if that fails with {@code INCOMPATIBLE_SCHEMA}. */
  public void holdUntil(Supplier<Future<?>> codeAccepted) {
    accepted = codeAccepted;
  }

  /** Sets what tells the views which entries their functions may misread. */
  public void checkSourcesBy(SourceForms next) {
    forms = next;
  }

  /** Returns a sentence for each declared view whose stored rows its code would misread. No view may be kept yet. */
  public Future<List<String>> misreadRows(Context context) {
    return Future.all(new TreeMap<>(declared).values().stream()
            .map(each -> new RowCheck(context, host, each.view()).run()).toList())
        .map(all -> all.<ViewInfo.Failure>list().stream().filter(Objects::nonNull).map(ViewInfo.Failure::message)
            .toList());
  }

  /** Begins to keep the declared views. The node can send calls. */
  public synchronized void open(Vertx vertx) {
    Context context = CallerContext.ofNode(vertx);
    run = new Run(context, new ConcurrentHashMap<>(), new RecentLags(host, context));
    declared.replaceAll((name, each) -> each.renewed());
    declared.values().forEach(each -> keep(run, each));
  }

  /** Stops keeping the views. What is stored lets any node go on. */
  public synchronized void close() {
    Run closing = run;
    run = null;
    if (closing != null) {
      CallerContext.runLater(closing.context(), () -> closing.keepers().values().forEach(ViewKeeper::close));
    }
  }

  private void keep(Run running, Declared each) {
    CallerContext.runLater(running.context(), () -> {
      ViewKeeper former = running.keepers().get(each.view().name());
      Runnable resigned = () -> each.resigned().set(true);
      if (former == null || !former.declareAgain(each.view(), resigned)) {
        if (former != null) {
          former.close();
        }
        ViewKeeper keeper = new ViewKeeper(running.context(), host, each.view(), each.node().get(), resigned);
        running.keepers().put(each.view().name(), keeper);
        keeper.start(accepted.get());
      }
    });
  }

  /** Returns what the views that this node follows were doing at most half a second ago. */
  public Totals totals() {
    Run now = run;
    List<LocalFollower.Status> all =
        now == null ? List.of() : now.keepers().values().stream().map(ViewKeeper::status).toList();
    return new Totals(all.stream().filter(LocalFollower.Status::following).count(),
        all.stream().filter(LocalFollower.Status::building).count(),
        all.stream().filter(LocalFollower.Status::stuck).count(),
        all.stream().mapToLong(LocalFollower.Status::lagMs).max().orElse(0),
        all.stream().mapToLong(LocalFollower.Status::skipped).sum());
  }

  /** Returns the views that this node follows and does not bring up to date, by their names. */
  public List<KeeperLag> lagging() {
    Run now = run;
    return now == null ? List.of()
        : new TreeMap<>(now.keepers()).values().stream().map(ViewKeeper::lagging).filter(Objects::nonNull).toList();
  }

  /** Returns the views that this node has declared, without those that were removed or have a newer version. */
  public List<String> kept() {
    return declared.keySet().stream().filter(name -> keptVersion(name) > 0).toList();
  }

  /** Returns the version in which this node keeps a view, or 0. */
  int keptVersion(String name) {
    Declared each = declared.get(name);
    return each == null || each.resigned().get() ? 0 : each.view().version();
  }

  /** Returns whether this node has declared a head's version with other partitions, keys or totals. */
  boolean declaresOtherwise(String name, ViewHead head) {
    Declared each = declared.get(name);
    return each != null && each.view().version() == head.version() && !each.view().scope().equals(head.scope());
  }

  /** Returns the reader that has last read a view's totals, or null. Its generation may no longer be served. */
  TotalsReader lastReader(String name) {
    return readers.get(name);
  }

  /** Remembers a reader, so that the next total of its view takes one read. */
  TotalsReader remember(String name, TotalsReader reader) {
    if (readers.size() >= MAX_READERS) {
      readers.clear();
    }
    readers.put(name, reader);
    return reader;
  }

  /** Returns the lags that this node has measured, or null while it does not run. */
  RecentLags lags() {
    Run now = run;
    return now == null ? null : now.lags();
  }

  /** Runs a call on its caller's context, and returns what it throws as a failure. */
  <T> Future<T> call(Function<Context, Future<T>> work) {
    Run now = run;
    if (now == null) { // a partition knows whether the node has stopped or was not started
      return ViewStore.names(host).compose(opened -> call(work));
    }
    Context context = CallerContext.of(now.context().owner());
    Promise<T> result = Contexts.promise(context);
    if (!CallerContext.run(context, () -> Future.succeededFuture(context).compose(work).onComplete(result))) {
      return Future.failedFuture(ErrorCode.STOPPED.failure("the caller's context is closed"));
    }
    return result.future();
  }
}
