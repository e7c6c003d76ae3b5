package io.borough.impl.client.admin;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.sweep.ShardWalk;
import io.borough.impl.client.sweep.ShardWalk.Page;
import io.borough.impl.client.sweep.ShardWalk.Position;
import io.borough.impl.topology.PartitionHash;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/**
 * Searches the names of partitions for a limited time, and returns a cursor at which another search continues.
 *
 * <p>A cursor must not reveal a name without the prefix, which the caller may not be allowed to see. It must not hold
 * the hash of such a name either, because a short name can be guessed from its hash. So a search ends only behind a
 * name that it returns, at the beginning of a shard, or at one of 65,536 fixed points of the ring. If it has examined
 * names behind that point, the next search examines them again. A search continues beyond its time until it has reached
 * such a place, so that each search makes progress.
 *
 * <p>Thread: the caller's context.
 */
public final class PartitionSearch {
  private static final long FIXED_POINTS = 0xffffL << 48; // a mask
  private static final long MIN_PAGE_MS = 5; // a shorter page is not worth its round trip
  private static final long LATE_PAGE_MS = 20; // for the round trip of a page that has used all its time
  private static final char AT_POINT = 'p';
  private static final char AFTER_NAME = 'n';

  private final ShardWalk<String, String> walk;
  private final int limit;
  private final Deadline searchEnd;
  private final Position<String> start;
  private final List<String> names = new ArrayList<>();
  private Position<String> resumable; // the furthest place at which the search may end; null while there is none

  /**
   * What a search has found.
   *
   * @param cursor URL-safe text; null when the search has reached the end of the ring
   * @param searched the part of the ring that lies before the cursor: 0 to 1, and 1 only at the end
   */
  public record Found(List<String> names, String cursor, double searched) {}

  /** Reads a page from one shard, as {@link NameStream#page} does. */
  interface Pages {
    Future<Page<String, String>> read(Position<String> from, int limit, long searchMs);
  }

  PartitionSearch(Pages pages, Position<String> start, int limit, Deadline searchEnd) {
    this.walk = new ShardWalk<>(start, (from, most) -> read(pages, from, most));
    this.start = start;
    this.limit = limit;
    this.searchEnd = searchEnd;
  }

  /** Returns the cursor of the place behind a name. */
  public static String cursorAfter(String name) {
    return AFTER_NAME + Base64.getUrlEncoder().withoutPadding().encodeToString(name.getBytes(StandardCharsets.UTF_8));
  }

  private static String cursorOf(Position<String> position) {
    return position.after() != null ? cursorAfter(position.after())
        : AT_POINT + HexFormat.of().toHexDigits(position.point());
  }

  /**
   * Returns the position of a cursor; the beginning of the ring for null.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the cursor is malformed
   */
  static Position<String> positionOf(String cursor) {
    if (cursor == null) {
      return Position.first();
    }
    Position<String> position = parse(cursor);
    if (position == null || !cursorOf(position).equals(cursor)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the cursor is not one that a search of partitions has returned");
    }
    return position;
  }

  private static Position<String> parse(String cursor) {
    if (cursor.length() < 2) {
      return null;
    }
    try {
      if (cursor.charAt(0) == AT_POINT) {
        return new Position<>(HexFormat.fromHexDigitsToLong(cursor.substring(1)), null);
      }
      byte[] name = Base64.getUrlDecoder().decode(cursor.substring(1));
      return name.length > PartitionHash.MAX_NAME_BYTES ? null
          : Position.after(new String(name, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException e) {
      return null; // the caller reports it
    }
  }

  /** Searches the cluster of a node, from a cursor on or for null from the beginning. */
  public static Future<Found> run(ClientState state, String prefix, String cursor, int limit, long searchMs,
      Deadline deadline) {
    return new PartitionSearch(
        (from, most, pageMs) -> NameStream.page(state, prefix, from, most, pageMs, deadline.remainingMs()),
        positionOf(cursor), limit, Deadline.after(state.ticker(), searchMs)).run();
  }

  /**
   * Searches. When a page fails or is late after the search has made progress, the search returns what it has found. If
   * the failure lasts, the next search fails with it.
   */
  Future<Found> run() {
    return walk.next(limit - names.size()).compose(this::take,
        failure -> resumable == null ? Future.failedFuture(failure) : Future.succeededFuture(found()));
  }

  private Future<Page<String, String>> read(Pages pages, Position<String> from, int most) {
    long leftMs = Math.max(MIN_PAGE_MS, searchEnd.remainingMs());
    Future<Page<String, String>> page = pages.read(from, most, leftMs);
    return resumable == null ? page : searchEnd.ticker().environment().timeout(page, leftMs + LATE_PAGE_MS);
  }

  private Future<Found> take(List<String> page) {
    names.addAll(page);
    if (walk.position() == null) {
      return Future.succeededFuture(new Found(names, null, 1));
    }
    resumable = resumableBefore(walk.position());
    boolean ends = names.size() >= limit || resumable != null && searchEnd.remainingMs() < MIN_PAGE_MS;
    return ends ? Future.succeededFuture(found()) : run();
  }

  /** Returns the furthest place up to a position that a cursor may show; null when it would be no progress. */
  private Position<String> resumableBefore(Position<String> next) {
    if (next.after() == null) {
      return next; // the beginning of a shard
    }
    Position<String> behindFound = names.isEmpty() ? null : Position.after(names.get(names.size() - 1));
    long fixed = next.point() & FIXED_POINTS;
    boolean further = Long.compareUnsigned(fixed, (behindFound == null ? start : behindFound).point()) > 0;
    return further ? new Position<>(fixed, null) : behindFound;
  }

  private Found found() {
    return new Found(names, cursorOf(resumable), partBefore(resumable.point()));
  }

  /** Returns the part of the ring that lies before a hash, rounded down to thousandths. */
  static double partBefore(long point) {
    long thousandths = (point >>> 48) * 1_000 >>> 16;
    return thousandths / 1_000.0;
  }
}
