package io.borough.verticles.actor.data;

import io.borough.ScanOptions;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.OpenOperations;
import io.borough.impl.client.call.PartitionCalls;
import io.borough.impl.client.scan.PageSource;
import io.borough.impl.client.write.Overlay;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The pages of a scan in a turn: those of the store, each with the writes that belong among its keys and are not in the
 * store yet.
 *
 * <p>Thread: the actor's context.
 */
final class TurnPages implements PageSource {
  private final Vertx vertx;
  private final Context context;
  private final UnaryOperator<Future<ScanPage>> screen;
  private final Consumer<TurnPages> onClose;
  private final ScanOptions options;
  private final boolean hold;
  private final OpenOperations operations;
  private final Future<PageSource> stored; // completes when the writes before the scan are known
  private final Comparator<Buffer> order;
  private final NavigableMap<Buffer, Buffer> puts; // those of the writes within the range, in the scan's order
  private Overlay writes;
  private NavigableMap<Buffer, Buffer> ahead; // the puts that no page has reached
  private long remaining; // entries until the limit
  private Future<Void> opened; // completes with the first page; null until that is fetched
  private Future<ScanPage> early; // a first page that the reader has not asked for yet, or null
  private volatile boolean read;
  private volatile boolean kept;

  /**
   * Makes a scan that is not open yet.
   *
   * @param shard the partition's shard, whose replica on this node is read
   * @param hold whether the scan is an iterator's, which may jump after the last page, and counts its entries itself
   * @param written the writes before the scan, which nobody changes any more
   * @param operations of the turn, which waits for each page that is asked for
   * @param screen fails a page that the actor must not see, such as every page once the turn has ended
   * @param onClose called when the scan holds no snapshot any more, possibly twice
   */
  TurnPages(PartitionCalls partition, ShardId shard, ScanOptions options, boolean hold, Future<Overlay> written,
      OpenOperations operations, UnaryOperator<Future<ScanPage>> screen, Consumer<TurnPages> onClose) {
    this.vertx = partition.vertx();
    this.context = CallerContext.of(vertx);
    this.screen = screen;
    this.onClose = onClose;
    this.options = options;
    this.hold = hold;
    this.operations = operations;
    order = options.isReverse() ? Overlay.ORDER.reversed() : Overlay.ORDER;
    puts = new TreeMap<>(order);
    stored = written.map(known -> prepare(partition, shard, known));
  }

  private PageSource prepare(PartitionCalls partition, ShardId shard, Overlay written) {
    writes = written;
    writes.written().forEach((key, value) -> {
      if (value != null && options.getRange().contains(key)) {
        puts.put(key, value);
      }
    });
    ahead = puts;
    remaining = hold || options.getLimit() < 0 ? Long.MAX_VALUE : options.getLimit();
    // Each write may hide one stored entry, and a clear any number.
    long needed = writes.hasCleared() || remaining > Integer.MAX_VALUE ? ScanOptions.DEFAULT_LIMIT
        : remaining + writes.written().size();
    return partition.pages(new ScanOptions(options).setKeys(true).setLimit(needed), hold).onOwnReplica(shard);
  }

  @Override
  public Future<ScanPage> next(Buffer seek) {
    // A page is always late, so that no handler of a scan runs before the actor has returned its future.
    Future<ScanPage> page = early != null ? early : fetch(seek);
    early = null;
    return operations.watchStep(CallerContext.later(CallerContext.of(vertx), page));
  }

  private Future<ScanPage> fetch(Buffer seek) {
    Future<ScanPage> page = stored.compose(pages -> next(pages, seek));
    opened = opened == null ? page.mapEmpty() : opened;
    return page;
  }

  /** Lets the scan outlive its call. Completes when it has a snapshot, which the first page takes. Thread: any. */
  Future<Void> keep() {
    return CallerContext.later(context, Future.succeededFuture()).compose(now -> {
      if (opened == null) {
        early = fetch(null);
      }
      return opened.andThen(first -> kept = first.succeeded());
    });
  }

  boolean isKept() {
    return kept;
  }

  boolean isOfIterator() {
    return hold;
  }

  /** Notes that the application has got an entry. */
  void noteRead() {
    read = true;
  }

  boolean wasRead() {
    return read;
  }

  private Future<ScanPage> next(PageSource pages, Buffer seek) {
    if (seek != null) {
      ahead = puts.tailMap(seek, true);
    }
    Future<ScanPage> page = pages.next(seek);
    return (kept ? page : screen.apply(page)).map(this::merged);
  }

  private ScanPage merged(ScanPage page) {
    List<ScanEntry> all = new ArrayList<>(page.entries());
    all.removeIf(entry -> writes.decides(entry.key()));
    reachedBy(page).forEach((key, value) -> // copies, because the same buffers are on their way to the log
        all.add(new ScanEntry(key.copy(), options.isValues() ? value.copy() : null, 0)));
    all.sort(Comparator.comparing(ScanEntry::key, order));
    List<ScanEntry> given = all.subList(0, (int) Math.min(all.size(), remaining));
    if (!options.isKeys()) {
      given.replaceAll(entry -> new ScanEntry(null, entry.value(), entry.revision(), entry.expiresMs()));
    }
    remaining -= given.size();
    if (page.last() && !hold) {
      onClose.accept(this); // the store has freed the snapshot
    } else if (remaining == 0) {
      close();
    }
    return new ScanPage(page.scanId(), given, page.last() || remaining == 0);
  }

  /** Takes the puts up to a page's last key; for the last page, all that are left. */
  private Map<Buffer, Buffer> reachedBy(ScanPage page) {
    if (page.last() || page.entries().isEmpty()) {
      return page.last() ? ahead : Map.of();
    }
    Buffer lastKey = page.entries().get(page.entries().size() - 1).key().copy(); // the reader may change its own
    Map<Buffer, Buffer> reached = ahead.headMap(lastKey, true);
    ahead = puts.tailMap(lastKey, false);
    return reached;
  }

  @Override
  public int pageEntries() {
    return stored.succeeded() ? stored.result().pageEntries() : options.getPageSize();
  }

  @Override
  public long limit() {
    return options.getLimit();
  }

  @Override
  public void standBy() {
    stored.onSuccess(PageSource::standBy);
  }

  @Override
  public void close() {
    stored.onSuccess(PageSource::close);
    onClose.accept(this);
  }
}
