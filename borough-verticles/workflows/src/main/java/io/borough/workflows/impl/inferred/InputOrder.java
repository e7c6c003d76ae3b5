package io.borough.workflows.impl.inferred;

import io.borough.workflows.impl.StepRow;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The order in which this process has the maps and sets of a run's input. It tells a loop that has come to another item
 * from a release that has changed a number. One thread.
 */
final class InputOrder {
  private static final int CONTENT_DIGITS = 8;

  private final Buffer json;
  private final Set<Integer> values;
  private final Mentions mentions;
  private final String fingerprint; // a hash of the sorted bytes, and one of the bytes as they are

  /** Takes the input as this process has decoded it, and encoded it again. */
  InputOrder(Buffer json, Supplier<?> decoder) {
    byte[] bytes = json.getBytes();
    int ordered = Arrays.hashCode(bytes);
    Arrays.sort(bytes);
    this.json = json;
    this.values = Scalars.in(json);
    this.mentions = new Mentions(json, decoder, Mentions.Origin.INPUT);
    this.fingerprint = HexFormat.of().toHexDigits(Arrays.hashCode(bytes)) + HexFormat.of().toHexDigits(ordered);
  }

  /** Estimates its memory. */
  long heapBytes() {
    return json.length() + 56L * values.size() + mentions.heapBytes();
  }

  Set<Integer> keysAndValues() {
    Set<Integer> all = new HashSet<>(values);
    Scalars.keysIn(json).forEach(key -> all.add(Scalars.hashOf(key)));
    return all;
  }

  List<List<Set<Integer>>> collections() {
    return Scalars.collectionsIn(json);
  }

  Mentions mentions() {
    return mentions;
  }

  /** Returns what a new step with these {@link Scalars} stores, or null when the order cannot concern the step. */
  String fingerprintFor(Set<Integer> ofStep) {
    return values.size() < 2 || Collections.disjoint(values, ofStep) ? null : fingerprint;
  }

  /** Returns the values of the input that may be the duration of a wait, in any unit, or its end. */
  Set<Integer> valuesOfWait(Instant from, Instant until) {
    Duration wait = Duration.between(from, until);
    Stream<String> counts = Stream.of(1L, 1_000L, 60_000L, 3_600_000L, 86_400_000L)
        .filter(unitMs -> wait.toMillis() % unitMs == 0).map(unitMs -> Long.toString(wait.toMillis() / unitMs));
    return Stream.concat(counts, Stream.of(wait.toString(), until.toString(), Long.toString(until.toEpochMilli())))
        .map(Scalars::hashOf).filter(values::contains).collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns whether the same input had another order when a step began. */
  boolean hasChangedSince(StepRow step) {
    return step.order != null && !fingerprint.equals(step.order)
        && fingerprint.regionMatches(0, step.order, 0, CONTENT_DIGITS);
  }

  /** Returns whether the order has changed, and the method gives a step one value of the input in place of another. */
  boolean hasMoved(StepRow step, Set<Integer> now) {
    Set<Integer> before = Scalars.parse(step.values);
    return hasChangedSince(step) && hasOwnValue(before, now) && hasOwnValue(now, before);
  }

  private boolean hasOwnValue(Set<Integer> these, Set<Integer> others) {
    return these.stream().anyMatch(value -> values.contains(value) && !others.contains(value));
  }
}
