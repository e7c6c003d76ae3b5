package io.borough.verticles.storage.feed;

import io.borough.impl.message.feed.FeedMessages.FeedScope;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The polls that wait for a change in one shard, by their partitions and prefixes. A write costs one look-up, and one
 * for each different length of the prefixes, however many polls wait. Thread: one that holds the window's lock.
 */
final class WaitingPolls {
  private final Map<String, List<OpenPoll>> byPartition = new HashMap<>();
  private final Map<String, List<OpenPoll>> byPrefix = new HashMap<>();
  private final BitSet prefixLengths = new BitSet(); // may have lengths of prefixes that were taken since takeIf

  void add(OpenPoll poll) {
    FeedScope scope = poll.request().scope();
    (scope.byPrefix() ? byPrefix : byPartition).computeIfAbsent(scope.name(), name -> new ArrayList<>(1)).add(poll);
    if (scope.byPrefix()) {
      prefixLengths.set(scope.name().length());
    }
  }

  private boolean isEmpty() {
    return byPartition.isEmpty() && byPrefix.isEmpty();
  }

  /** Removes and returns the polls of the partitions that a record changes. */
  List<OpenPoll> takeFor(FeedRecord record) {
    if (isEmpty()) {
      return List.of();
    }
    List<OpenPoll> taken = new ArrayList<>();
    for (int write = 0; write < record.writeCount() && !isEmpty(); write++) {
      take(record.partitionOf(write), taken);
    }
    record.expired().forEach(expired -> take(expired.partition(), taken));
    return taken;
  }

  private void take(String partition, List<OpenPoll> taken) {
    move(byPartition.remove(partition), taken);
    for (int length = prefixLengths.nextSetBit(0); length >= 0 && length <= partition.length() && !byPrefix.isEmpty();
        length = prefixLengths.nextSetBit(length + 1)) {
      move(byPrefix.remove(partition.substring(0, length)), taken);
    }
  }

  private static void move(List<OpenPoll> polls, List<OpenPoll> taken) {
    if (polls != null) {
      taken.addAll(polls);
    }
  }

  /** Removes and returns the polls that meet a condition. */
  List<OpenPoll> takeIf(Predicate<OpenPoll> condition) {
    if (isEmpty()) {
      return List.of();
    }
    List<OpenPoll> taken = new ArrayList<>();
    for (Map<String, List<OpenPoll>> byName : List.of(byPartition, byPrefix)) {
      byName.values().forEach(polls -> polls.removeIf(poll -> condition.test(poll) && taken.add(poll)));
      byName.values().removeIf(List::isEmpty);
    }
    prefixLengths.clear();
    byPrefix.keySet().forEach(prefix -> prefixLengths.set(prefix.length()));
    return taken;
  }
}
