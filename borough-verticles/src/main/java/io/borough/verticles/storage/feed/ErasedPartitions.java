package io.borough.verticles.storage.feed;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The erasures whose partitions may still have earlier changes in a replica's history. Thread: any. */
final class ErasedPartitions {
  private final Map<String, Long> revisions = new ConcurrentHashMap<>();

  void add(String partition, long revision) {
    revisions.merge(partition, revision, Math::max);
  }

  /** Returns whether a change precedes an erasure of its partition. */
  boolean hides(String partition, long revision) {
    return !revisions.isEmpty() && revision < revisions.getOrDefault(partition, 0L);
  }

  /** Returns a copy that also has the erasures of another. */
  ErasedPartitions and(ErasedPartitions other) {
    ErasedPartitions both = new ErasedPartitions();
    both.revisions.putAll(revisions);
    other.revisions.forEach(both::add);
    return both;
  }

  /** Returns a copy with the erasures after a revision. A page that is being built may still need the others. */
  ErasedPartitions after(long revision) {
    ErasedPartitions later = new ErasedPartitions();
    later.revisions.putAll(revisions);
    later.revisions.values().removeIf(each -> each <= revision);
    return later;
  }
}
