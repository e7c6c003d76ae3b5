package io.borough.verticles.erasure;

import io.borough.impl.client.admin.ErasureClient;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.info.ErasureInfo;
import io.borough.verticles.chore.Chore;
import io.borough.verticles.erasure.ErasurePlan.ViewStage;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Removes the data of one shard's erased partitions from the views.
 *
 * <p>A view has rows that were derived from the erased entries. It keeps them in a partition of its own, often in
 * another shard, so the purge of this shard's files does not reach them. An erasure therefore takes two more steps:
 *
 * <ol>
 *   <li>{@link #removeRows} deletes the rows, and asks each view's shard to purge the deleted bytes from its files.
 *   <li>{@link #watch} asks those shards for their progress, until every purge is complete.
 * </ol>
 *
 * <p>The {@link ErasurePlan} chooses the step by the erasure's {@link #stageOf stage}. The stages are only in memory:
 * both steps may be repeated, so a new leader begins again.
 *
 * <p>Thread: the event loop. Bound: the shard's open erasures.
 */
final class ViewPurges {
  private static final long REMOVAL_PAUSE_MS = 1_000; // the erasures that arrive meanwhile share one purge of each view

  private final ErasureHost host;
  private final ErasureClient client;
  private final Chore removing;
  private final Chore watching;
  /** The purges that each erasure awaits, by the erasure's revision. An erasure is added when its rows are deleted. */
  private final Map<Long, List<Purge>> byErasure = new HashMap<>();
  private long triedRevision; // a removal of rows has succeeded or failed for the erasures up to this revision

  ViewPurges(ErasureHost host) {
    this.host = host;
    this.client = host.cluster().erasures(ErasureHost.CALL_MS);
    this.removing = new Chore(host.messenger().ticker(), REMOVAL_PAUSE_MS);
    this.watching = new Chore(host.messenger().ticker(), 0);
  }

  /** Returns how far the views are with an erasure. */
  ViewStage stageOf(OpenErasure erasure) {
    if (!byErasure.containsKey(erasure.revision())) {
      return erasure.revision() <= triedRevision ? ViewStage.HAS_ROWS : ViewStage.UNTRIED;
    }
    return byErasure.get(erasure.revision()).stream().anyMatch(Purge::isOpen) ? ViewStage.PURGING : ViewStage.PURGED;
  }

  /**
   * Deletes the rows of erased partitions from all views, and starts the purges of those views. Does nothing while the
   * previous removal, or the pause after it, lasts.
   *
   * <p>Until all replicas of this shard have purged an erasure, a feed can bring its rows back. The removal for such
   * an erasure therefore fails if a view lags behind. The purged erasures must not fail with it, so they get a removal
   * of their own, which comes first.
   *
   * @param erasures at least one, by ascending revision
   * @param isPurged tells whether all replicas of this shard have purged an erasure
   */
  void removeRows(List<OpenErasure> erasures, Predicate<OpenErasure> isPurged) {
    removing.run(() -> {
      long lastRevision = erasures.get(erasures.size() - 1).revision();
      Future<Void> ofPurged = removeTogether(erasures.stream().filter(isPurged).toList(), true);
      Future<Void> ofOthers =
          ofPurged.transform(ended -> removeTogether(erasures.stream().filter(isPurged.negate()).toList(), false));
      return ofOthers.compose(removed -> ofPurged) // the step fails if either removal has failed
          .onComplete(ended -> triedRevision = Math.max(triedRevision, lastRevision));
    });
  }

  private Future<Void> removeTogether(List<OpenErasure> erasures, boolean replicasPurged) {
    if (erasures.isEmpty()) {
      return Future.succeededFuture();
    }
    Map<String, Long> erasedAt =
        erasures.stream().collect(Collectors.toMap(OpenErasure::partition, OpenErasure::revision, Math::max));
    return host.views().forget(erasedAt, replicasPurged)
        .compose(this::startPurges)
        .map(purges -> {
          erasures.forEach(erasure -> byErasure.put(erasure.revision(), purges));
          return null;
        });
  }

  private Future<List<Purge>> startPurges(List<String> views) {
    List<Future<Purge>> started =
        views.stream().map(view -> client.startPurge(view).map(revision -> new Purge(view, revision))).toList();
    return Future.join(started).map(all -> all.<Purge>list());
  }

  /** Asks the views' shards how far the open purges are, with one call for each view. */
  void watch() {
    watching.run(() -> {
      Map<String, List<Purge>> byView = byErasure.values().stream().flatMap(List::stream).distinct()
          .filter(Purge::isOpen).collect(Collectors.groupingBy(purge -> purge.view));
      return Future.join(byView.keySet().stream().map(view -> askShard(view, byView.get(view))).toList());
    });
  }

  private Future<List<ErasureInfo>> askShard(String view, List<Purge> purges) {
    return client.purges(view).onSuccess(open -> purges.forEach(purge -> purge.update(open)));
  }

  /** Returns sentences that tell an operator what the views may still have of an erased partition. */
  List<String> remaining(OpenErasure erasure) {
    return switch (stageOf(erasure)) {
      case UNTRIED, HAS_ROWS -> List.of(removing.explain("views may have rows"));
      case PURGING -> byErasure.get(erasure.revision()).stream().filter(Purge::isOpen)
          .map(purge -> watching.explain("in the shard of " + purge.view + ", " + purge.remaining.get(0))).toList();
      case PURGED -> List.of();
    };
  }

  /** Forgets the erasures that are no longer open. */
  void retain(List<OpenErasure> open) {
    byErasure.keySet().retainAll(open.stream().map(OpenErasure::revision).collect(Collectors.toSet()));
  }

  /** The purge of one view's files, which the view's shard carries out. */
  private static final class Purge {
    private final String view; // the name of the view's partition
    private final long revision; // identifies the purge in the view's shard
    private List<String> remaining = List.of("its files are not purged"); // what that shard has yet to do

    Purge(String view, long revision) {
      this.view = view;
      this.revision = revision;
    }

    boolean isOpen() {
      return !remaining.isEmpty();
    }

    /** Takes the shard's list of the view's open purges. A purge that the list lacks is complete. */
    void update(List<ErasureInfo> open) {
      remaining = open.stream().filter(each -> each.revision() == revision).findAny().map(ErasureInfo::remaining)
          .orElse(List.of());
    }
  }
}
