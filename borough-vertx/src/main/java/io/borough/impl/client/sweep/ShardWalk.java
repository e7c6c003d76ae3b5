package io.borough.impl.client.sweep;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Reads the pages of all shards, one page at a time and in the order of the shards' arcs. It fails when a page does.
 *
 * <p>A split makes the walk neither skip nor repeat an item, because its position is a hash and not a shard. The walk
 * asks the shard that holds the hash. That shard answers with its items from there on, and with the end of the arc that
 * its store held during the read. When the shard has no more items, the walk continues at the hash behind that end. It
 * does not take the end from the ring, which learns of a split later than the store does.
 *
 * <p>Thread: the context on which the walk has begun.
 *
 * @param <K> the key behind which a shard continues
 * @param <T> an item of a page
 */
public final class ShardWalk<K, T> {
  /** The end of the last shard's arc. Hashes are unsigned. */
  public static final long LAST_HASH = -1;

  /** As long as a leader reads for a page, so that a paced walk takes at most half the time of one thread. */
  private static final long PAUSE_MS = 10;
  private static final int MAX_RECOUNTS = 8; // of one arc; an abandoned split causes two

  private final Pages<K, T> pages;
  private LongFunction<Future<Void>> pause; // null unless the walk is paced
  private Position<K> position; // null when the walk has ended
  private boolean staysInArc; // whether the next page is of the same arc as the last one
  private long arcEnd; // by the last page

  /**
   * Where a page begins.
   *
   * @param point the hash at which the page begins, which also selects the shard
   * @param after the key behind which the page begins; null for the first item at or behind the hash
   */
  public record Position<K>(long point, K after) {
    /** Returns the beginning of the ring. */
    public static <K> Position<K> first() {
      return new Position<>(0, null);
    }

    /** Returns the position behind the name of a partition, or the beginning of the ring for null. */
    public static Position<String> after(String name) {
      return name == null ? first() : new Position<>(PartitionHash.of(name), name);
    }
  }

  /**
   * The answer of a shard. It may have no items although more follow, because a shard limits its work for a page.
   *
   * @param rest where the shard's next page begins; null when this page is its last
   * @param end the last hash of the store's arc; null while the store has no arc, and then {@link #ask} supplies it
   */
  public record Page<K, T>(List<T> items, Position<K> rest, Long end) {
    /** Returns a page of a shard that continues behind the partition {@code last}, unless that is null. */
    public static <T> Page<String, T> upTo(String last, List<T> items, Long end) {
      return new Page<>(items, last == null ? null : Position.after(last), end);
    }
  }

  /** Reads a page of at most so many items, usually by {@link #ask}. */
  public interface Pages<K, T> {
    Future<Page<K, T>> read(Position<K> from, int limit);
  }

  public ShardWalk(Position<K> start, Pages<K, T> pages) {
    this.position = start;
    this.pages = pages;
  }

  /** Asks the leader of the shard that holds a hash for a page. */
  public static <R extends WireMessage, K, T> Future<Page<K, T>> ask(ClientState state, long point,
      BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy retries, long timeoutMs,
      Function<R, Page<K, T>> pageOf) {
    try {
      ClientState.Parts parts = state.parts();
      Ring before = parts.routes().ring();
      return parts.router().<R>callAt(point, request, retries, timeoutMs).map(answer -> {
        Page<K, T> page = pageOf.apply(answer.reply());
        if (page.end() != null) {
          return page;
        }
        // A store without an arc has never been split, so the ring from before the read has the end of the page.
        Ring ring = before != null ? before : parts.routes().ring();
        return new Page<>(page.items(), page.rest(), ring.arcOf(ring.shardAt(point).shard()).last());
      });
    } catch (BoroughException e) { // not started, or stopped
      return state.failed(e);
    }
  }

  /**
   * Makes the walk pause between two pages of one shard.
   *
   * @param timer returns a future that completes after so many milliseconds
   */
  public ShardWalk<K, T> paced(LongFunction<Future<Void>> timer) {
    pause = timer;
    return this;
  }

  /** Returns where the next page begins, or null when the walk has ended. */
  public Position<K> position() {
    return position;
  }

  /** Reads one page, and moves the position behind it. */
  public Future<List<T>> next(int limit) {
    Future<Page<K, T>> read = pause != null && staysInArc
        ? pause.apply(PAUSE_MS).compose(due -> pages.read(position, limit)) : pages.read(position, limit);
    return read.map(page -> {
      arcEnd = page.end();
      // A key behind the arc's end is left over from a split, and the next shard may have items before that key.
      staysInArc = page.rest() != null && Long.compareUnsigned(page.rest().point(), arcEnd) <= 0;
      position = staysInArc ? page.rest() : arcEnd == LAST_HASH ? null : new Position<>(arcEnd + 1, null);
      return page.items();
    });
  }

  /** Collects the items of shards that answer in the order of hashes; fewer than the limit only when none is left. */
  public Future<List<T>> list(int limit, Promise<List<T>> ended) {
    collect(new ArrayList<>(), limit, ended);
    return ended.future();
  }

  private void collect(List<T> found, int limit, Promise<List<T>> ended) {
    next(limit - found.size()).onFailure(ended::fail).onSuccess(items -> {
      found.addAll(items);
      if (position == null || found.size() >= limit) {
        ended.complete(found);
      } else {
        collect(found, limit, ended);
      }
    });
  }

  /**
   * Sums the items of shards whose pages pass over their arc several times, for example once for timers and once for
   * tasks. All pages of such a shard begin at the same hash.
   *
   * <p>Suppose that a shard has answered with the timers of its whole arc, and is then split. Its next page has only
   * the tasks of the lower half, and the new shard would answer with the timers of the upper half a second time. So
   * when the end of an arc changes between two pages, the walk drops what the arc has added and reads the arc again.
   *
   * @param plus returns a new sum, and does not change the given one
   */
  public <S> Future<S> sum(S none, BiFunction<S, List<T>, S> plus, Promise<S> ended) {
    add(none, none, 0, plus, ended);
    return ended.future();
  }

  private <S> void add(S beforeArc, S sum, int recounts, BiFunction<S, List<T>, S> plus, Promise<S> ended) {
    Position<K> from = position;
    long endBefore = arcEnd;
    next(Integer.MAX_VALUE).map(items -> plus.apply(sum, items)).onFailure(ended::fail).onSuccess(more -> {
      boolean changed = from.after() != null && arcEnd != endBefore;
      if (changed && recounts == MAX_RECOUNTS) {
        ended.fail(ErrorCode.UNAVAILABLE.failure(
            "a shard's arc has changed during each of " + (recounts + 1) + " counts"));
      } else if (changed) {
        position = new Position<>(from.point(), null);
        staysInArc = true;
        add(beforeArc, beforeArc, recounts + 1, plus, ended);
      } else if (position == null) {
        ended.complete(more);
      } else {
        add(staysInArc ? beforeArc : more, more, staysInArc ? recounts : 0, plus, ended);
      }
    });
  }
}
