package io.borough.verticles.offline;

import io.borough.impl.async.Environment;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.OwnPartitions;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.ErasureRecord;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.storage.AppliedWrite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Finds the partitions that were written between two times. Only a replay tells which writes took effect, so it replays
 * one shard of a backup after the other, each with the shards that splits have made of it. It leaves out an erasure and
 * all writes before it.
 *
 * <p>One thread; blocks, and fails as a {@link PartitionReplay} does.
 */
public final class WriteSearch {
  private static final int MAX_NAMES = 16_384; // about 3 MiB of heap, and 20 MiB with the longest names

  private final BackupTarget target;
  private final Chain.Route route;
  private final Query query;
  private final Map<String, Long> erasures = new HashMap<>(); // the last revision, by the hash of the name
  private final Deque<Part> parts = new ArrayDeque<>();
  private boolean hasBegun; // whether the running replay has passed the query's first time
  private long timeMs;

  /** The writes after one time and up to another that a filter takes, in the partitions of a pattern. */
  public record Query(String pattern, long sinceMs, long untilMs, Predicate<AppliedWrite> filter) {}

  /** A shard that waits for its replay, and whether its parent had passed the query's first time at the split. */
  private record Part(ShardReplay.Start start, boolean hasBegun) {}

  /** Prepares a search along a route whose backup has no write after the query's first time. */
  public WriteSearch(BackupTarget target, Chain.Route route, Query query) {
    Restore.requireReadable(route.base());
    this.target = target;
    this.route = route;
    this.query = query;
    timeMs = Math.min(query.untilMs(), route.timeMs());
    target.erasures().list(route.base().id()).forEach(each -> addErasure(each.nameHash(), each.revision()));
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
    parts.add(new Part(ShardReplay.Start.download(target, route, shard, folder, progress), false));
    for (Part part = parts.poll(); part != null; part = parts.poll()) {
      replay(part, folder, progress, counts);
    }
    counts.drainTo(sum -> {
      if (sum.erasedAt() == erasedAt(sum.partition())) {
        found.accept(sum);
      }
    });
  }

  private void replay(Part part, Path folder, LongConsumer progress, WriteCounts counts) throws IOException {
    Path own = folder.resolve("shard");
    ShardReplay.SplitListener seedsChild = (parent, split) -> {
      parts.add(new Part(parent.seed(split, folder.resolve("child-" + split.child())), hasBegun));
      return false;
    };
    List<String> pattern = List.of(query.pattern());
    Predicate<String> matches =
        name -> NamePattern.longest(pattern, name) != null && OwnPartitions.isSwept(query.pattern(), name);
    try (ShardReplay shard = new ShardReplay(target, part.start(), own, seedsChild, progress, Environment.SYSTEM)) {
      hasBegun = part.hasBegun();
      if (!hasBegun) {
        shard.advance(query.sinceMs());
        hasBegun = true;
      }
      // Until it is trimmed, a half of a split also removes what expires in its copy of the other half.
      shard.advance(query.untilMs(), entry -> shard.store()
          .apply(entry.term(), entry.index(), entry.commands(), matches).stream()
          .filter(write -> write.command() != null || shard.arc().contains(write.partition()))
          .forEach(write -> count(write, shard.timeMs(), counts)));
      timeMs = Math.max(timeMs, shard.timeMs());
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    DurableFiles.delete(own);
  }

  private void count(AppliedWrite write, long atMs, WriteCounts counts) {
    if (write.command() != null && write.command().erases()) {
      addErasure(ErasureRecord.hashOf(write.partition()), write.revision());
    } else if (query.filter().test(write)) {
      String partition = write.partition();
      long erasedAt = erasedAt(partition);
      try {
        if (write.revision() > erasedAt) {
          counts.add(new Written(partition, atMs, atMs, 1, erasedAt));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Returns the time up to which the search has read. */
  public long timeMs() {
    return timeMs;
  }
}
