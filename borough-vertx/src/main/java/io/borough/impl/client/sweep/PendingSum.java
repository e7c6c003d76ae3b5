package io.borough.impl.client.sweep;

import io.borough.impl.message.PendingMessages.PendingCount;
import io.borough.impl.message.PendingMessages.PendingGroup;
import io.borough.info.PendingWork;
import io.borough.info.PendingWork.Row;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The pending work that some pages have counted. Immutable.
 *
 * @param omitted the number of items whose groups came after {@link PendingWork#MAX_ROWS} others
 */
public record PendingSum(SortedMap<PendingGroup, PendingCount> counts, long omitted) {
  /** The sum of no pages. */
  public static final PendingSum NONE = new PendingSum(Collections.unmodifiableSortedMap(new TreeMap<>(
      Comparator.comparing(PendingGroup::pattern).thenComparing(PendingGroup::kind)
          .thenComparing(PendingGroup::name, Comparator.nullsFirst(Comparator.naturalOrder())))), 0);

  public PendingSum plus(List<PendingCount> page) {
    SortedMap<PendingGroup, PendingCount> all = new TreeMap<>(counts);
    long left = omitted;
    for (PendingCount more : page) {
      if (all.size() < PendingWork.MAX_ROWS || all.containsKey(more.group())) {
        all.merge(more.group(), more, PendingCount::plus);
      } else {
        left += more.count();
      }
    }
    return new PendingSum(all, left);
  }

  public PendingWork toWork() {
    return new PendingWork(counts.values().stream().map(each -> new Row(each.group().pattern(), each.group().kind(),
        each.group().name(), each.count(), each.example())).toList(), omitted);
  }
}
