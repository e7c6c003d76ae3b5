package io.borough.impl.view;

import io.borough.ChangeCursor;
import io.borough.Entry;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.feed.SnapshotProgress;
import io.borough.info.ViewInfo;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/**
 * The record that says which rows a view serves and how far they are. Every write of the view's partition expects its
 * revision, so a follower that has been replaced writes nothing. It is stored as JSON.
 *
 * @param id tells this view from a removed one of the same name
 * @param version the highest version that was declared
 * @param scope of that version
 * @param node the follower
 * @param builds the generations of the rows
 * @param cursor up to which the served rows are complete; null from the need for a build until its end
 * @param timeMs when the cursor was last stored, or the view was created
 * @param failure null unless the view is stuck
 * @param revision of the stored record; 0 before it is stored
 * @param progress how far the generation that is being built is; null when a new follower must begin the build again
 */
record ViewHead(String id, int version, ViewScope scope, String node, Builds builds, ChangeCursor cursor, long timeMs,
    ViewInfo.Failure failure, long revision, SnapshotProgress progress) {
  /** The generation of rows that do not exist. */
  static final long NONE = 0;

  private static final String FORMAT_FIELD = "boroughView";
  private static final int FORMAT = 1;
  private static final String TRUE_VERSION_FIELD = "versionWithTotals";

  /**
   * The generations of a view's rows.
   *
   * @param served the one that readers list, or {@link #NONE}
   * @param servedVersion the version that has built it, or 0
   * @param building the one that is being built, or {@link #NONE}
   * @param skipped the unreadable entries of the newest generation
   * @param lastSkipped null when there are none
   * @param servedTotals null unless the served generation has totals
   */
  record Builds(long served, int servedVersion, long building, long skipped, ViewInfo.Failure lastSkipped,
      TotalsShape servedTotals) {
    Builds(long served, int servedVersion, long building) {
      this(served, servedVersion, building, 0, null, null);
    }
  }

  /** Creates a head without progress. */
  ViewHead(String id, int version, ViewScope scope, String node, Builds builds, ChangeCursor cursor, long timeMs,
      ViewInfo.Failure failure, long revision) {
    this(id, version, scope, node, builds, cursor, timeMs, failure, revision, null);
  }

  static ViewHead first(UUID id, ViewDeclaration declared, String node, long nowMs) {
    return new ViewHead(id.toString(), declared.version(), declared.scope(), node,
        new Builds(NONE, 0, NONE), null, nowMs, null, 0);
  }

  /** Returns the head with another follower, whose version is at least this one's. */
  ViewHead claimedBy(ViewDeclaration declared, String follower) {
    boolean continues = declared.version() == version;
    return new ViewHead(id, declared.version(), declared.scope(), follower, builds, continues ? cursor : null, timeMs,
        null, revision, continues ? progress : null);
  }

  /** Returns the head of a build that begins. Revisions make its generation differ from those of a removed view. */
  ViewHead building() {
    long next = Math.max(revision, Math.max(builds.served, builds.building) + 1);
    return new ViewHead(id, version, scope, node,
        new Builds(builds.served, builds.servedVersion, next, 0, null, builds.servedTotals), null, timeMs, null,
        revision);
  }

  /** Returns the head that serves the rows which were just built. */
  ViewHead switched(ChangeCursor position, long nowMs) {
    Builds next = new Builds(builds.building, version, NONE, builds.skipped, builds.lastSkipped, scope.totals());
    return new ViewHead(id, version, scope, node, next, position, nowMs, null, revision);
  }

  /** Returns the head after a write of served rows. */
  ViewHead at(ChangeCursor position, long nowMs) {
    return new ViewHead(id, version, scope, node, builds, position, nowMs, null, revision);
  }

  /** Returns the head of a build with another progress, or with none for null. */
  ViewHead withProgress(SnapshotProgress next) {
    return new ViewHead(id, version, scope, node, builds, cursor, timeMs, failure, revision, next);
  }

  /**
   * Returns the head after a write that changes the number of skipped entries by a difference.
   *
   * @param last the last entry that the write skips, or null
   */
  ViewHead skipping(long difference, ViewInfo.Failure last) {
    long skipped = Math.max(0, builds.skipped + difference); // a client of level 10 that follows drops the count
    Builds next = new Builds(builds.served, builds.servedVersion, builds.building, skipped,
        skipped == 0 ? null : last != null ? last : builds.lastSkipped, builds.servedTotals);
    return new ViewHead(id, version, scope, node, next, cursor, timeMs, failure, revision, progress);
  }

  /** Returns the head without the keys and messages of failures in some partitions. */
  ViewHead without(Set<String> dropped) {
    ViewInfo.Failure last = builds.lastSkipped;
    ViewHead rest = last == null || !dropped.contains(last.partition()) ? this
        : skipping(0, new ViewInfo.Failure(last.partition(), Buffer.buffer(), "the partition has been dropped", 1));
    return failure != null && dropped.contains(failure.partition()) ? rest.stuck(null) : rest;
  }

  ViewHead stuck(ViewInfo.Failure cause) {
    return new ViewHead(id, version, scope, node, builds, cursor, timeMs, cause, revision, progress);
  }

  ViewHead stored(long newRevision) {
    return new ViewHead(id, version, scope, node, builds, cursor, timeMs, failure, newRevision, progress);
  }

  boolean isBuilding() {
    return cursor == null;
  }

  /** Returns the generation that the follower writes. */
  long written() {
    return isBuilding() ? builds.building : builds.served;
  }

  Buffer encode() {
    JsonObject json = new JsonObject().put(FORMAT_FIELD, FORMAT).put("id", id).put("version", version)
        .put("partitions", scope.partitions()).put("start", scope.start()).put("end", scope.end()).put("node", node)
        .put("served", builds.served).put("servedVersion", builds.servedVersion).put("building", builds.building)
        .put("cursor", Objects.toString(cursor, null)).put("timeMs", timeMs);
    if (progress != null) { // a node before level 13 drops it with each write, and begins the build again
      json.put("progress", progress.toString());
    }
    if (failure != null) {
      json.put("failure", jsonOf(failure));
    }
    if (builds.skipped > 0) {
      json.put("skipped", builds.skipped).put("lastSkipped", jsonOf(builds.lastSkipped));
    }
    if (scope.totals() != null) {
      json.put("totals", scope.totals().toJson());
    }
    if (builds.servedTotals != null) {
      json.put("servedTotals", builds.servedTotals.toJson());
    }
    if (scope.totals() != null || builds.servedTotals != null) {
      // A client of level 11 would change rows without their totals. It resigns for a higher version, and still reads.
      json.put("version", Integer.MAX_VALUE).put(TRUE_VERSION_FIELD, version);
    }
    return json.toBuffer();
  }

  private static JsonObject jsonOf(ViewInfo.Failure failure) {
    return new JsonObject().put("partition", failure.partition()).put("key", failure.key())
        .put("message", failure.message()).put("attempts", failure.attempts());
  }

  private static ViewInfo.Failure failureOf(JsonObject json) {
    return json == null ? null : new ViewInfo.Failure(json.getString("partition"), json.getBuffer("key"),
        json.getString("message"), json.getInteger("attempts"));
  }

  /**
   * Reads a head.
   *
   * @return null when the entry is something else
   * @throws io.borough.error.BoroughException {@code FORMAT_TOO_NEW}
   */
  static ViewHead decode(Entry entry) {
    int format = 0;
    try {
      JsonObject json = new JsonObject(entry.value());
      format = json.getInteger(FORMAT_FIELD, 0);
      if (format == FORMAT) {
        return read(json, entry.revision());
      }
    } catch (RuntimeException e) { // an application's value, which may be anything
      return null;
    }
    if (format > FORMAT) {
      throw Failures.received(ErrorCode.FORMAT_TOO_NEW.failure("the view is stored in the format " + format));
    }
    return null;
  }

  private static ViewHead read(JsonObject json, long revision) {
    String cursor = json.getString("cursor");
    String progress = json.getString("progress");
    return new ViewHead(json.getString("id"), json.getInteger(TRUE_VERSION_FIELD, json.getInteger("version")),
        new ViewScope(json.getString("partitions"), json.getBuffer("start"), json.getBuffer("end"),
            TotalsShape.fromJson(json.getJsonObject("totals"))),
        json.getString("node"),
        new Builds(json.getLong("served"), json.getInteger("servedVersion"), json.getLong("building"),
            json.getLong("skipped", 0L), failureOf(json.getJsonObject("lastSkipped")),
            TotalsShape.fromJson(json.getJsonObject("servedTotals"))),
        cursor == null ? null : ChangeCursor.parse(cursor), json.getLong("timeMs"),
        failureOf(json.getJsonObject("failure")), revision,
        progress == null ? null : SnapshotProgress.parse(progress));
  }
}
