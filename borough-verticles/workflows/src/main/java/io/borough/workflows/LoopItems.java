package io.borough.workflows;

import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recognizes the first round of a loop, whose step shares its name with no other step yet. Such a step takes its
 * arguments from one item of a collection, or from a signal, that the method has got so far. One thread.
 */
final class LoopItems {
  private static final int SHARED = -1;

  private final Run<?, ?> run;
  private final Set<StepRow> awaited = new LinkedHashSet<>();

  LoopItems(Run<?, ?> run) {
    this.run = run;
  }

  /** Adds a step whose outcome the method has got. */
  void add(StepRow step) {
    awaited.add(step);
  }

  /** Returns whether some {@link Scalars} include a value of a signal, or a value of just one item of a collection. */
  boolean isOfOneItem(Set<Integer> values) {
    return !values.isEmpty() && (signals().anyMatch(signal -> !Collections.disjoint(Scalars.in(signal), values))
        || collections().anyMatch(items -> ownersOf(values, items).size() == 1));
  }

  /** Returns whether a step has lost a value of one item of a collection, and has gained a value of another item. */
  boolean isOfAnotherItem(StepRow step, Set<Integer> now) {
    Set<Integer> before = Scalars.parse(step.values);
    Set<Integer> lost = new HashSet<>(before);
    lost.removeAll(now);
    Set<Integer> gained = new HashSet<>(now);
    gained.removeAll(before);
    return run.inputOrder().hasMoved(step, now) || collections().anyMatch(items -> {
      Set<Integer> former = ownersOf(lost, items);
      return !former.isEmpty() && !former.containsAll(ownersOf(gained, items));
    });
  }

  /** Returns the indexes of the items that have one of the values for themselves alone. */
  private static Set<Integer> ownersOf(Set<Integer> values, List<Set<Integer>> items) {
    Map<Integer, Integer> owners = new HashMap<>();
    for (int i = 0; i < items.size(); i++) {
      for (int value : items.get(i)) {
        if (values.contains(value)) {
          owners.merge(value, i, (first, second) -> SHARED);
        }
      }
    }
    Set<Integer> indexes = new HashSet<>(owners.values());
    indexes.remove(SHARED);
    return indexes;
  }

  private Stream<Buffer> signals() {
    return awaited.stream().filter(step -> step.signal != 0).map(run.inbox::valueOf).filter(Objects::nonNull);
  }

  private Stream<List<Set<Integer>>> collections() {
    Stream<Buffer> results = awaited.stream().map(step -> step.result).filter(Objects::nonNull);
    return Stream.concat(Stream.of(run.inputOrder().json()), Stream.concat(signals(), results))
        .flatMap(json -> Scalars.collectionsIn(json).stream());
  }
}
