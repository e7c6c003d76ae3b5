package io.borough.verticles.simulation.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.erasure.OpenErasure;
import io.borough.verticles.statemachine.ShardStore;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** The order in which the erasures and purges of a cluster begin and end, each by the first replica that applies it. */
public final class ErasureOrder {
  private final Map<Id, Long> begun = new LinkedHashMap<>();
  private final Map<Id, Long> ended = new HashMap<>();
  private long changes;

  private record Id(String partition, long revision, boolean drops) {
    static List<Id> of(List<OpenErasure> erasures) {
      return erasures.stream().map(each -> new Id(each.partition(), each.revision(), each.drops())).toList();
    }
  }

  /** Notes the open erasures of a store before and after an entry. One that a trim removes goes on in another shard. */
  void applied(List<OpenErasure> before, ShardStore store) {
    if (before.equals(store.erasures())) {
      return;
    }
    changes++;
    List<Id> open = Id.of(store.erasures());
    open.forEach(id -> begun.putIfAbsent(id, changes));
    Id.of(before).stream().filter(id -> !open.contains(id))
        .filter(id -> !id.drops() || store.arc() == null || store.arc().contains(id.partition()))
        .forEach(id -> ended.putIfAbsent(id, changes));
  }

  /** Returns the revisions of the erasures that have dropped a partition whose name lacks a prefix. */
  public LongStream revisionsOutside(String prefix) {
    return begun.keySet().stream().filter(id -> id.drops() && !id.partition().startsWith(prefix))
        .mapToLong(Id::revision);
  }

  /** Checks that a view was purged, from beginning to end, within each complete erasure of one of its sources. */
  public void verifyPurges(String viewPartition, String sourcePrefix) {
    List<Id> purges = begun.keySet().stream().filter(id -> id.partition().equals(viewPartition)).toList();
    begun.forEach((erasure, first) -> {
      if (erasure.partition().startsWith(sourcePrefix) && ended.containsKey(erasure)) {
        assertThat(purges).as("the purges of a view during %s", erasure).anyMatch(
            purge -> begun.get(purge) > first && ended.getOrDefault(purge, Long.MAX_VALUE) < ended.get(erasure));
      }
    });
  }
}
