package io.borough.impl.view;

import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.KeyRange;
import io.vertx.core.buffer.Buffer;

/**
 * The entries that a view follows, and the totals that it keeps. Neither changes within a version.
 *
 * @param partitions a pattern of names
 * @param start the first key
 * @param end the key behind the last one; null for none
 * @param totals null for none
 */
record ViewScope(String partitions, Buffer start, Buffer end, TotalsShape totals) {
  ViewScope(String partitions, KeyRange keys, TotalsShape totals) {
    this(partitions, keys.startInclusive(), keys.endExclusive(), totals);
  }

  /** Returns the prefix of the feed, which may have further partitions. */
  String prefix() {
    return partitions.endsWith("*") ? partitions.substring(0, partitions.length() - 1) : partitions;
  }

  boolean includes(String partition) {
    return !ViewLayout.isOfViews(partition)
        && (partitions.endsWith("*") ? partition.regionMatches(0, partitions, 0, partitions.length() - 1)
            : partition.equals(partitions));
  }

  /** Returns whether an item of the feed may change rows. */
  boolean includes(Change change) {
    return !change.isMark() && includes(change.partition());
  }

  /** Returns the options of a feed of these keys, with progress marks. */
  ChangeOptions options() {
    return new ChangeOptions().setRange(KeyRange.all().gte(start).lt(end)).setProgress(true);
  }
}
