package io.borough.impl.view;

import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewGroups;
import io.borough.ViewPage;
import io.borough.ViewReading;
import io.borough.ViewTotals;
import io.borough.error.RejectedException;
import io.borough.impl.async.Deadline;
import io.borough.info.ViewInfo;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Reads a view from its partition, on any node. Thread: any; each call runs on its caller's context. */
final class ViewClient implements View {
  private static final Duration CURRENT_LAG = Duration.ofSeconds(2); // a change's time may be off by one
  private static final Duration UNKEPT_LAG = Duration.ofMinutes(1); // far above a takeover
  private static final long KEEPER_WAIT_MS = 2_000; // for a keeper that has just started
  private static final Duration LONGEST_WAIT = Duration.ofDays(365);

  private final Views views;
  private final ViewHost host;
  private final String name;
  private final long timeoutMs;
  private final ViewStore store;
  private final boolean isDated; // whether the reader also gets the age of what it reads

  /** One read, through all its attempts. */
  private final class Call {
    private final Deadline deadline = requestDeadline();
    private boolean hasMetKeeper; // then an old head only shows that the clocks differ
  }

  ViewClient(Views views, ViewHost host, String name, long timeoutMs) {
    this(views, host, name, timeoutMs, false);
  }

  private ViewClient(Views views, ViewHost host, String name, long timeoutMs, boolean isDated) {
    this.isDated = isDated;
    this.timeoutMs = timeoutMs;
    this.views = views;
    this.host = host;
    this.name = name;
    this.store = new ViewStore(host, name);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Future<ViewPage> list(ScanOptions options) {
    return list(options, null);
  }

  @Override
  public Future<ViewPage> list(ScanOptions given, String cursor) {
    ScanOptions options = given == null ? null : new ScanOptions(given);
    return views.call(context -> {
      ViewPager.check(options);
      Buffer after = ViewPager.positionOf(cursor, position -> ViewLayout.isPosition(position)
          && ViewLayout.ROW_PREFIX_BYTES + position.length() <= host.options().getMaxKeyBytes());
      return read(context, options, after, new Call());
    });
  }

  private Future<ViewPage> read(Context context, ScanOptions options, Buffer after, Call call) {
    return new ViewWait(host, name, store, context, call.deadline).forRows(() -> views.keptVersion(name) > 0)
        .compose(head -> serves(head, context, call).compose(served -> served ? page(head, options, after)
            : Future.<ViewPage>succeededFuture()))
        .compose(page -> page != null ? Future.succeededFuture(page) : read(context, options, after, call));
  }

  /**
   * Fails if the rows of a head are a part that the reader would take for the whole.
   *
   * @return false when the head has to be read again
   */
  private Future<Boolean> serves(ViewHead head, Context context, Call call) {
    if (views.declaresOtherwise(name, head)) {
      return Future.failedFuture(ViewDeclaration.invalid("the view " + name + " is stored in the version "
          + head.version() + " with other partitions, keys or totals than this node declares; raise the version"));
    } else if (isDated) {
      return Future.succeededFuture(true);
    } else if (head.failure() != null) {
      return Future.failedFuture(ViewWait.halted(name, ViewWait.whyStuck(head)));
    }
    RecentLags lags = views.lags();
    if (call.hasMetKeeper || head.isBuilding() || lags == null || since(head.timeMs()).compareTo(UNKEPT_LAG) < 0) {
      return Future.succeededFuture(true);
    }
    // An idle view is not written either, so only a measured lag counts.
    return lags.of(head, Duration.ZERO, context, timeoutMs / 4, own -> lagOf(head, own, host.requestDeadline()))
        .compose(lag -> lag.compareTo(UNKEPT_LAG) < 0 ? Future.succeededFuture(true)
            : new ViewWait(host, name, store, context,
                Deadline.after(host.ticker(), Math.min(KEEPER_WAIT_MS, call.deadline.remainingMs())))
                .forKeeper(head).onSuccess(kept -> call.hasMetKeeper = true).map(false));
  }

  /** Completes with null when a build has replaced the head's rows, which it removes all at once. */
  private Future<ViewPage> page(ViewHead head, ScanOptions options, Buffer after) {
    long generation = head.builds().served();
    return page(generation, options, after).compose(page -> !page.rows().isEmpty() ? Future.succeededFuture(page)
        : store.head().map(later -> later != null && later.builds().served() == generation ? page : null));
  }

  private Future<ViewPage> page(long generation, ScanOptions options, Buffer after) {
    ViewPager<ViewPage.Row> page = new ViewPager<>(options, after, ViewLayout::positionOf, ViewLayout::row);
    return page.read(store, ViewLayout.rows(generation, options.getRange(), after, options.isReverse()))
        .map(more -> new ViewPage(page.items(), more, page.cursor()));
  }

  @Override
  public Future<ViewTotals> totals(Buffer prefix) {
    return totals(given(prefix));
  }

  @Override
  public Future<ViewTotals> totals(List<String> parts) {
    return totals(given(parts));
  }

  /** A remembered reader may be of a former version, so only the served one can refuse a prefix. */
  private Future<ViewTotals> totals(Function<TotalsShape, Buffer> prefix) {
    return views.call(context -> {
      Call call = new Call();
      Function<TotalsReader, Future<ViewTotals>> read =
          reader -> reader.totals(store, reader.prefix(prefix), head -> serves(head, context, call));
      return Future.succeededFuture(views.lastReader(name))
          .compose(last -> last == null ? Future.<ViewTotals>succeededFuture() : read.apply(last))
          .transform(first -> first.result() != null ? Future.succeededFuture(first.result())
              : first.failed() && !(first.cause() instanceof RejectedException) ? Future.failedFuture(first.cause())
              : readServed(context, call, read));
    });
  }

  @Override
  public Future<ViewGroups> groups(Buffer prefix, ScanOptions options, String cursor) {
    return groups(given(prefix), options, cursor);
  }

  @Override
  public Future<ViewGroups> groups(List<String> parts, ScanOptions options, String cursor) {
    return groups(given(parts), options, cursor);
  }

  private Future<ViewGroups> groups(Function<TotalsShape, Buffer> prefix, ScanOptions given, String cursor) {
    ScanOptions options = given == null ? null : new ScanOptions(given);
    return views.call(context -> {
      ViewPager.check(options);
      return readServed(context, new Call(),
          reader -> reader.groups(store, reader.prefix(prefix), options, cursor));
    });
  }

  /** Repeats a read that completes with null, because a build has replaced its generation. */
  private <T> Future<T> readServed(Context context, Call call, Function<TotalsReader, Future<T>> read) {
    return new ViewWait(host, name, store, context, call.deadline).forTotals(() -> views.keptVersion(name))
        .compose(head -> serves(head, context, call).compose(served ->
            served ? read.apply(views.remember(name, TotalsReader.of(head))) : Future.<T>succeededFuture()))
        .compose(result -> result != null ? Future.succeededFuture(result) : readServed(context, call, read));
  }

  private static Function<TotalsShape, Buffer> given(Buffer prefix) {
    Buffer copy = prefix == null ? null : prefix.copy();
    return copy == null ? ViewClient::refuseNull : shape -> copy;
  }

  private static Function<TotalsShape, Buffer> given(List<String> parts) {
    List<String> copy = parts == null || parts.stream().anyMatch(Objects::isNull) ? null : List.copyOf(parts);
    return copy == null ? ViewClient::refuseNull : shape -> shape.prefixOf(copy);
  }

  private static Buffer refuseNull(TotalsShape shape) {
    throw new IllegalArgumentException("it is null, or has a null");
  }

  @Override
  public Future<Void> awaitCurrent(Duration timeout) {
    return views.call(context -> await(context, null, 0, timeout));
  }

  @Override
  public Future<Void> awaitWrite(String partition, long revision, Duration timeout) {
    return views.call(context -> {
      if (partition == null || partition.isEmpty() || revision < 1) {
        throw ViewDeclaration.invalid("a write has a partition, and a revision of 1 or more");
      }
      return await(context, partition, revision, timeout);
    });
  }

  private Future<Void> await(Context context, String partition, long revision, Duration timeout) {
    return new ViewWait(host, name, store, context, deadline(timeout))
        .forWrites(views.keptVersion(name), partition, revision);
  }

  private Deadline deadline(Duration timeout) {
    if (timeout == null || timeout.isZero() || timeout.isNegative()) {
      throw ViewDeclaration.invalid("timeout: " + timeout + " is not more than zero");
    }
    return Deadline.after(host.ticker(), (timeout.compareTo(LONGEST_WAIT) > 0 ? LONGEST_WAIT : timeout).toMillis());
  }

  private Deadline requestDeadline() {
    return Deadline.after(host.ticker(), timeoutMs);
  }

  @Override
  public Future<ViewInfo> info() {
    return views.call(context -> store.head().compose(head -> head == null
        ? Future.failedFuture(ViewWait.absent(name))
        : lagOf(head, context, requestDeadline()).map(lag -> info(head, lag))));
  }

  @Override
  public <T> Future<ViewReading<T>> dated(Function<View, Future<T>> read) {
    return views.call(context -> {
      if (read == null) {
        throw ViewDeclaration.invalid("the function that reads the view is null");
      }
      View dated = new ViewClient(views, host, name, timeoutMs, true);
      // The state comes first, so that the value is at least as new. A read that waits for the first build is newer.
      Future<ViewHead> before = RecentLags.orNull(store.head(), context, timeoutMs / 4);
      return before.compose(head -> head != null && head.builds().served() != ViewHead.NONE
          ? recentInfo(head, context).compose(info -> read.apply(dated).map(value -> readingOf(value, info)))
          : read.apply(dated).compose(value -> store.head().compose(built -> built == null
              ? Future.failedFuture(ViewWait.absent(name))
              : recentInfo(built, context).map(info -> readingOf(value, info)))));
    });
  }

  private static <T> ViewReading<T> readingOf(T value, ViewInfo info) {
    return new ViewReading<>(value, info.state(), info.lag());
  }

  private Future<ViewInfo> recentInfo(ViewHead head, Context context) {
    RecentLags lags = views.lags();
    Duration unwritten = since(head.timeMs());
    Future<Duration> measured = head.isBuilding() || lags == null ? Future.succeededFuture(unwritten)
        : lags.of(head, unwritten, context, timeoutMs / 4, own -> lagOf(head, own, host.requestDeadline()));
    return measured.map(lag -> info(head, lag));
  }

  private Future<Duration> lagOf(ViewHead head, Context context, Deadline deadline) {
    if (head.isBuilding()) {
      return Future.succeededFuture(since(head.timeMs()));
    }
    ViewProbe probe = new ViewProbe(host, head.scope(), context);
    return probe.present(deadline).compose(present -> probe.between(head.cursor(), present, any -> true, deadline))
        .map(lacking -> lacking.stream().map(change -> since(change.time().toEpochMilli())).max(Duration::compareTo)
            .orElse(Duration.ZERO))
        .recover(cause -> ViewWait.isLost(cause) ? Future.succeededFuture(since(head.timeMs()))
            : Future.failedFuture(cause));
  }

  /** Returns the age of a time, and at least a millisecond, because a lag of zero means that no change is lacking. */
  private Duration since(long timeMs) {
    return Duration.ofMillis(Math.max(1, host.clock().wallMs() - timeMs));
  }

  private ViewInfo info(ViewHead head, Duration lag) {
    ViewInfo.State state = head.failure() != null ? ViewInfo.State.STUCK : head.isBuilding() ? ViewInfo.State.BUILDING
        : lag.compareTo(CURRENT_LAG) < 0 ? ViewInfo.State.CURRENT : ViewInfo.State.BEHIND;
    return new ViewInfo(name, head.version(), head.builds().servedVersion(), head.scope().partitions(), state, lag,
        head.node(), head.failure(), head.builds().skipped(), head.builds().lastSkipped());
  }

  @Override
  public Future<Void> remove() {
    return views.call(context -> store.remove());
  }

  @Override
  public String toString() {
    return "the view " + name;
  }
}
