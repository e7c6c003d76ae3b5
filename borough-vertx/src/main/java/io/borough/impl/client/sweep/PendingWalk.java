package io.borough.impl.client.sweep;

import io.borough.error.ErrorCode;
import io.borough.impl.message.PendingMessages.PendingCount;
import io.borough.impl.message.PendingMessages.PendingGroup;
import io.borough.impl.message.PendingMessages.PendingPage;
import io.borough.info.PendingWork;
import io.borough.info.PendingWork.Row;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * Sums the pending work of all shards, one page at a time. A shard's pages pass over its arc once for each kind of
 * record, so a shard whose arc changes between two of them is counted again from its beginning.
 */
public final class PendingWalk {

  /** As long as a leader reads for a page, so that a walk takes at most half the time of one thread. */
  static final long PAUSE_MS = 10;

  static final long LAST_HASH = -1; // hashes are unsigned

  private static final int MAX_RECOUNTS = 8; // of one arc; an abandoned split causes two

  private final Pages pages;
  private final LongFunction<Future<Void>> pause;
  private final Promise<PendingWork> ended;
  private final Map<PendingGroup, PendingCount> counts = new TreeMap<>(Comparator.comparing(PendingGroup::pattern)
      .thenComparing(PendingGroup::kind)
      .thenComparing(PendingGroup::name, Comparator.nullsFirst(Comparator.naturalOrder())));
  private long omitted;
  private Map<PendingGroup, PendingCount> countsBeforeArc = Map.of();
  private long omittedBeforeArc;
  private long arcEnd; // by the last page
  private int recounts;

  /** Reads pages. */
  public interface Pages {

    /** Returns a page of the shard that has a hash. The page's end is never null. */
    Future<PendingPage> read(long point, Buffer from);
  }

  /**
   * Creates a walk.
   *
   * @param pause returns a future that completes after so many milliseconds
   */
  public PendingWalk(Pages pages, LongFunction<Future<Void>> pause, Promise<PendingWork> ended) {
    this.pages = pages;
    this.pause = pause;
    this.ended = ended;
  }

  /** Begins the walk, which fails when one page does. */
  public Future<PendingWork> run() {
    read(Future.succeededFuture(), 0, null);
    return ended.future();
  }

  private void read(Future<Void> ready, long point, Buffer from) {
    ready.compose(now -> pages.read(point, from)).onFailure(ended::fail).onSuccess(page -> {
      if (from != null && page.end() != arcEnd) {
        recount(point);
        return;
      }
      arcEnd = page.end();
      page.counts().forEach(this::add);
      if (page.next() != null) {
        read(pause.apply(PAUSE_MS), point, page.next());
      } else if (page.end() != LAST_HASH) {
        countsBeforeArc = new LinkedHashMap<>(counts);
        omittedBeforeArc = omitted;
        recounts = 0;
        read(Future.succeededFuture(), page.end() + 1, null);
      } else {
        ended.complete(new PendingWork(counts.values().stream().map(PendingWalk::rowOf).toList(), omitted));
      }
    });
  }

  private void recount(long point) {
    if (++recounts > MAX_RECOUNTS) {
      ended.fail(ErrorCode.UNAVAILABLE.failure("a shard's arc has changed during each of " + recounts + " counts"));
      return;
    }
    counts.clear();
    counts.putAll(countsBeforeArc);
    omitted = omittedBeforeArc;
    read(pause.apply(PAUSE_MS), point, null);
  }

  private void add(PendingCount more) {
    if (counts.size() < PendingWork.MAX_ROWS || counts.containsKey(more.group())) {
      counts.merge(more.group(), more, PendingCount::plus);
    } else {
      omitted += more.count();
    }
  }

  private static Row rowOf(PendingCount counted) {
    PendingGroup group = counted.group();
    return new Row(group.pattern(), group.kind(), group.name(), counted.count(), counted.example());
  }
}
