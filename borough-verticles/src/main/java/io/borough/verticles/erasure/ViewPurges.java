package io.borough.verticles.erasure;

import io.borough.impl.client.admin.ErasureClient;
import io.borough.impl.command.OpenErasure;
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
 * The views' part of one shard's erasures: the rows go, and then the views' own shards purge their bytes.
 *
 * <p>Thread: the event loop. Bound: the shard's open erasures.
 */
final class ViewPurges {
  private static final long PAUSE_MS = 1_000; // so that erasures share the purges of views

  private final ErasureHost host;
  private final ErasureClient client;
  private final Chore removing;
  private final Chore watching;
  private final Map<Long, List<Purge>> byErasure = new HashMap<>(); // by revision; absent until the rows have gone
  private long tried; // the last revision for which an attempt has ended

  /** The purge of one view's partition. */
  private static final class Purge {
    private final String partition;
    private final long revision;
    private List<String> remaining = List.of("its files are not purged"); // empty when it is complete

    Purge(String partition, long revision) {
      this.partition = partition;
      this.revision = revision;
    }
  }

  ViewPurges(ErasureHost host) {
    this.host = host;
    this.client = host.cluster().erasures(ErasureHost.CALL_MS);
    this.removing = new Chore(host.messenger().ticker(), PAUSE_MS);
    this.watching = new Chore(host.messenger().ticker(), 0);
  }

  /** Forgets the erasures that are no longer open. */
  void retain(List<OpenErasure> open) {
    byErasure.keySet().retainAll(open.stream().map(OpenErasure::revision).collect(Collectors.toSet()));
  }

  ViewStage stageOf(OpenErasure erasure) {
    List<Purge> purges = byErasure.get(erasure.revision());
    if (purges == null) {
      return erasure.revision() <= tried ? ViewStage.HAS_ROWS : ViewStage.UNTRIED;
    }
    return purges.stream().allMatch(purge -> purge.remaining.isEmpty()) ? ViewStage.PURGED : ViewStage.PURGING;
  }

  /**
   * Removes the rows of erased partitions from all views, and has the views' shards begin to purge them.
   *
   * @param erasures by ascending revision
   * @param isPurged tells the erasures that all replicas have purged, so that no feed can bring their rows back. They
   *     go first and apart, because a view that is behind fails the attempt for the others
   */
  void removeRows(List<OpenErasure> erasures, Predicate<OpenErasure> isPurged) {
    removing.run(() -> remove(erasures.stream().filter(isPurged).toList(), true)
        .transform(first -> remove(erasures.stream().filter(isPurged.negate()).toList(), false)
            .compose(second -> first.failed() ? Future.failedFuture(first.cause()) : Future.succeededFuture()))
        .onComplete(ended -> tried = Math.max(tried, erasures.get(erasures.size() - 1).revision())));
  }

  private Future<Void> remove(List<OpenErasure> erasures, boolean replicasPurged) {
    if (erasures.isEmpty()) {
      return Future.succeededFuture();
    }
    Map<String, Long> revisions =
        erasures.stream().collect(Collectors.toMap(OpenErasure::partition, OpenErasure::revision, Math::max));
    return host.views().forget(revisions, replicasPurged)
        .compose(views -> Future.join(views.stream()
            .map(view -> client.startPurge(view).map(revision -> new Purge(view, revision))).toList()))
        .map(begun -> {
          List<Purge> purges = begun.list();
          erasures.forEach(each -> byErasure.put(each.revision(), purges));
          return null;
        });
  }

  /** Asks the views' shards how far their purges are. */
  void watch() {
    watching.run(this::askShards);
  }

  private Future<?> askShards() {
    Map<String, List<Purge>> byView = byErasure.values().stream().flatMap(List::stream).distinct()
        .filter(purge -> !purge.remaining.isEmpty()).collect(Collectors.groupingBy(purge -> purge.partition));
    return Future.join(byView.keySet().stream().map(view -> client.purges(view).onSuccess(open ->
        byView.get(view).forEach(purge -> purge.remaining = open.stream()
            .filter(each -> each.revision() == purge.revision).findAny().map(ErasureInfo::remaining)
            .orElse(List.of())))).toList());
  }

  /** Returns what views may have left of an erasure that drops. */
  List<String> remaining(OpenErasure erasure) {
    List<Purge> purges = byErasure.get(erasure.revision());
    return purges == null ? List.of(removing.explain("views may have rows"))
        : purges.stream().filter(purge -> !purge.remaining.isEmpty())
            .map(purge -> watching.explain("in the shard of " + purge.partition + ", " + purge.remaining.get(0)))
            .toList();
  }
}
