package io.borough.verticles.offline;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.OwnPartitions;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.ErasureRecord;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.storage.stopped.AppliedWrite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Finds the partitions that were written between two times. Only a replay tells which writes took effect, so it reads a
 * {@link ReplayOfMany}. It leaves out an erasure and all writes before it.
 *
 * <p>One thread; blocks, and fails as a {@link PartitionReplay} does.
 */
public final class WriteSearch {
  private static final int MAX_NAMES = 16_384; // about 3 MiB of heap, and 20 MiB with the longest names

  private final BackupTarget target;
  private final Chain.Route route;
  private final Query query;
  private final Map<String, Long> erasures = new HashMap<>(); // the last revision, by the hash of the name
  private long timeMs;

  /** The writes after one time and up to another that a filter takes, in the partitions of a pattern. */
  public record Query(String pattern, long sinceMs, long untilMs, Predicate<AppliedWrite> filter) {}

  /** Prepares a search along a route whose backup has no write after the query's first time. */
  public WriteSearch(BackupTarget target, Chain.Route route, Query query) {
    Restore.requireReadable(route.base());
    this.target = target;
    this.route = route;
    this.query = query;
    timeMs = Math.min(query.untilMs(), route.timeMs());
    target.erasures().toApply(route.base().id(), each -> true)
        .forEach(each -> addErasure(each.nameHash(), each.revision()));
  }

  /** Notes an erasure, which the target may not know yet. */
  public void addErasure(String nameHash, long revision) {
    erasures.merge(nameHash, revision, Math::max);
  }

  private long erasedAt(String partition) {
    return erasures.isEmpty() ? 0 : erasures.getOrDefault(ErasureRecord.hashOf(partition), 0L);
  }

  /**
   * Passes on the partitions of one shard of the route's backup, each once and in the order of their names.
   *
   * @param folder an empty one, in which the search leaves nothing unless it fails
   * @param progress is told the size of each file that was read
   */
  public void run(Manifest.Shard shard, Path folder, LongConsumer progress, Written.Sink found) throws IOException {
    WriteCounts counts = new WriteCounts(folder, MAX_NAMES);
    Path stores = Files.createDirectory(folder.resolve("stores"));
    ReplayOfMany replay = new ReplayOfMany(target, route, stores, progress);
    try {
      replay.read(shard, query.sinceMs(), query.untilMs(), new CountingReader(counts));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    Files.delete(stores);
    timeMs = Math.max(timeMs, replay.reachedMs());
    counts.drainTo(sum -> {
      if (sum.erasedAt() == erasedAt(sum.partition())) {
        found.accept(sum);
      }
    });
  }

  /** Returns the time up to which the search has read. */
  public long timeMs() {
    return timeMs;
  }

  private final class CountingReader implements ReplayOfMany.Reader {
    private final List<String> patterns = List.of(query.pattern());
    private final WriteCounts counts;

    CountingReader(WriteCounts counts) {
      this.counts = counts;
    }

    @Override
    public boolean needs(Arc arc) {
      return true;
    }

    @Override
    public boolean isChosen(String partition) {
      return NamePattern.longest(patterns, partition) != null && OwnPartitions.isSwept(query.pattern(), partition);
    }

    @Override
    public void add(String partition, AppliedWrite write, long atMs) {
      if (write.command().erases()) {
        addErasure(ErasureRecord.hashOf(partition), write.revision());
      } else if (query.filter().test(write)) {
        count(partition, write.revision(), atMs);
      }
    }

    @Override
    public void addExpiry(String partition, AppliedWrite expiry, long atMs) {
      if (query.filter().test(expiry)) {
        count(partition, expiry.revision(), atMs);
      }
    }

    private void count(String partition, long revision, long atMs) {
      long erasedAt = erasedAt(partition);
      try {
        if (revision > erasedAt) {
          counts.add(new Written(partition, atMs, atMs, 1, erasedAt));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
