package io.borough.verticles.backup.store;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The route to the newest state whose files are all in a target. A cluster writes a manifest after its files, but a
 * replicated bucket receives them in any order, so there a manifest proves nothing.
 *
 * <p>The route begins with the newest backup that has its files, since an older one needs the same log and more. It
 * ends before the first log backup that lacks a file of any shard, so that all shards stop at one cut.
 *
 * @param obstacles a clause for each newer backup, and one for the log if it goes on; empty for the newest state
 */
public record AvailableRoute(Chain.Route route, List<String> obstacles) {
  /**
   * Finds the route of a chain's cluster. Reads manifests, and compares only the sizes of other files. Blocks.
   *
   * @throws BoroughException {@code CORRUPT_DATA} when no backup has all its files; also as the target fails
   */
  public static AvailableRoute find(BackupTarget target, Chain chain, BackupId any) {
    List<BackupId> backups = target.idsLike(any);
    Map<String, Long> stored = target.list(BackupId.FILES); // after the manifests, which a cluster writes last
    List<String> obstacles = new ArrayList<>();
    for (BackupId backup : backups) {
      Optional<String> lack = lack(target, () -> target.manifest(backup).files(), stored);
      if (lack.isEmpty()) {
        return along(target, chain, chain.from(backup), obstacles);
      }
      obstacles.add(incomplete(backup, lack.get()));
    }
    throw ErrorCode.CORRUPT_DATA.failure("no backup of cluster " + any.cluster() + " in " + target
        + " has all its files" + (obstacles.isEmpty() ? "" : "; " + obstacles.get(0)));
  }

  /** Returns a clause for each of these backups that lacks a file. Blocks, and fails as the target does. */
  public static List<String> incompleteOf(BackupTarget target, List<Manifest> backups) {
    Map<String, Long> stored = target.list(BackupId.FILES);
    return backups.stream()
        .flatMap(backup -> lack(target, backup::files, stored).map(lack -> incomplete(backup.id(), lack)).stream())
        .toList();
  }

  private static String incomplete(BackupId backup, String lack) {
    return "backup " + backup + " is incomplete: " + lack;
  }

  private static AvailableRoute along(BackupTarget target, Chain chain, Chain.Route named, List<String> obstacles) {
    Map<String, Long> stored = target.list(named.base().id().logs());
    List<MomentId> moments = named.moments();
    for (int i = 0; i < moments.size(); i++) {
      MomentId moment = moments.get(i);
      Optional<String> lack = lack(target, () -> target.log().moment(moment).files(), stored);
      if (lack.isPresent()) {
        obstacles.add("moment " + moment + " is incomplete: " + lack.get());
        return new AvailableRoute(i == 0 ? Chain.Route.of(named.base())
            : new Chain.Route(named.base(), moments.subList(0, i), moments.get(i - 1).timeMs()), obstacles);
      }
    }
    Optional.ofNullable(chain.gapAfter(named)).ifPresent(obstacles::add);
    return new AvailableRoute(named, obstacles);
  }

  /** Returns a clause that names a damaged manifest, or the first of its files that is not stored. */
  private static Optional<String> lack(BackupTarget target, Supplier<List<BackupFile>> ofManifest,
      Map<String, Long> stored) {
    try {
      return ofManifest.get().stream().filter(file -> !BackupTarget.isIn(stored, file)).findFirst()
          .map(file -> target.describe(file) + " is missing, or has another size");
    } catch (BoroughException e) {
      if (e.code() != ErrorCode.CORRUPT_DATA) {
        throw e;
      }
      return Optional.of(e.getMessage());
    }
  }
}
