package io.borough.impl.view;

import io.borough.Entry;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewPage;
import io.borough.impl.async.Deadline;
import io.borough.info.ViewInfo;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Reads a view from its partition, on any node. Thread: any; each call runs on its caller's context. */
final class ViewClient implements View {
  private static final int MAX_PAGE_BYTES = 1 << 20;
  private static final Duration CURRENT_LAG = Duration.ofSeconds(2); // a change's time may be off by one
  private static final Duration LONGEST_WAIT = Duration.ofDays(365);

  private final Views views;
  private final ViewHost host;
  private final String name;
  private final long timeoutMs;
  private final ViewStore store;

  ViewClient(Views views, ViewHost host, String name, long timeoutMs) {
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
      if (options == null || !options.isKeys() || !options.isValues()) {
        throw ViewDeclaration.invalid("the options of a view's list are null, or leave out keys or values");
      } else if (options.getLimit() == 0 || options.getLimit() > MAX_PAGE_ROWS) {
        throw ViewDeclaration.invalid("a page has 1 to " + MAX_PAGE_ROWS + " rows, and not " + options.getLimit());
      }
      return read(context, options, positionOf(cursor), requestDeadline());
    });
  }

  private Future<ViewPage> read(Context context, ScanOptions options, Buffer after, Deadline deadline) {
    return new ViewWait(host, name, store, context, deadline).forRows(() -> views.keptVersion(name) > 0)
        .compose(head -> page(head.builds().served(), options, after).compose(page -> !page.rows().isEmpty()
            ? Future.succeededFuture(page) // a switch removes all rows of a generation at once
            : store.head().compose(later -> later != null && later.builds().served() == head.builds().served()
                ? Future.succeededFuture(page) : read(context, options, after, deadline))));
  }

  private Future<ViewPage> page(long generation, ScanOptions options, Buffer after) {
    PageBuilder page = new PageBuilder(options.getLimit() < 0 ? MAX_PAGE_ROWS : (int) options.getLimit(), after);
    return store.scanWhile(new ScanOptions(options).setLimit(page.limit + 1)
        .setRange(ViewLayout.rows(generation, options.getRange(), after, options.isReverse())), page::add)
        .map(all -> new ViewPage(page.rows, !all,
            page.last == null ? null : Base64.getUrlEncoder().withoutPadding().encodeToString(page.last.getBytes())));
  }

  private static final class PageBuilder {
    private final List<ViewPage.Row> rows = new ArrayList<>();
    private final int limit;
    private Buffer last; // a position, or null
    private long bytes;

    PageBuilder(int limit, Buffer after) {
      this.limit = limit;
      this.last = after;
    }

    boolean add(Entry stored) {
      bytes += stored.key().length() + stored.value().length();
      if (rows.size() == limit || bytes > MAX_PAGE_BYTES && !rows.isEmpty()) {
        return false;
      }
      rows.add(ViewLayout.row(stored));
      last = ViewLayout.positionOf(stored.key());
      return true;
    }
  }

  private Buffer positionOf(String cursor) {
    if (cursor == null || cursor.isEmpty()) {
      return null;
    }
    Buffer position;
    try {
      position = Buffer.buffer(Base64.getUrlDecoder().decode(cursor));
    } catch (IllegalArgumentException e) {
      position = Buffer.buffer();
    }
    if (!ViewLayout.isPosition(position)
        || ViewLayout.ROW_PREFIX_BYTES + position.length() > host.options().getMaxKeyBytes()) {
      throw ViewDeclaration.invalid("the cursor is not that of a view's page");
    }
    return position;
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
        ? Future.failedFuture(ViewWait.absent(name)) : lagOf(head, context).map(lag -> info(head, lag))));
  }

  private Future<Duration> lagOf(ViewHead head, Context context) {
    if (head.isBuilding()) {
      return Future.succeededFuture(since(head.timeMs()));
    }
    ViewProbe probe = new ViewProbe(host, head.scope(), context);
    Deadline deadline = requestDeadline();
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
