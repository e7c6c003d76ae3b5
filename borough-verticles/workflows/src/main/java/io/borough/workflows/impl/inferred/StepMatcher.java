package io.borough.workflows.impl.inferred;

import static io.borough.workflows.impl.Blockage.CHANGED_CODE;

import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.impl.Arguments;
import io.borough.workflows.impl.StepMatching.Match;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.StepRow.Kind;
import io.borough.workflows.impl.StoredUndo;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the stored step for each step that the method has in one replay.
 *
 * <p>The names must come in their stored order. Steps of one name differ by their arguments, and may come in any order.
 * Arguments that no stored step has are accepted only if the method cannot mean another step. A run that has stopped
 * accepts all arguments, because it begins only undos, and each {@link StoredUndo} belongs to its own step.
 *
 * <p>Thread: one.
 */
final class StepMatcher {
  static final String CAUSES = "A clock, a random value or a loop over a hashed map or set does that: use flow.now(),"
      + " flow.id() and a sorted collection. A release should change steps under a new number in versions()";
  static final String ADVICE = ". " + CAUSES + ". This run continues only under code that has its stored steps, with"
      + " their arguments and order. If those cannot come again, cancel the run, which undoes its steps";

  private final InferredRun run;
  private final List<StepRow> stored;
  private final LoopItems items;
  private final boolean hasStopped;
  private final BitSet met = new BitSet(); // by the index in the list
  private final Set<StepRow> doubtful = new LinkedHashSet<>();
  private final Map<StepRow, Arguments> changed = new LinkedHashMap<>(); // with those that the method has now
  private final Map<StepRow, Change> changes = new HashMap<>(); // of those changed steps that have been compared
  private boolean hasOtherItems;
  private int count;

  /** The {@link Scalars} in which a step's arguments differ from the stored ones. */
  private record Change(Set<Integer> lost, Set<Integer> gained) {
    /** A number that moves only one way is no evidence, because a raised price may equal another's former price. */
    boolean tradesWith(Change other) {
      return !Collections.disjoint(lost, other.gained) && !Collections.disjoint(gained, other.lost)
          || givesTextTo(other) || other.givesTextTo(this);
    }

    private boolean givesTextTo(Change other) {
      return lost.stream().anyMatch(value -> !Scalars.isNumber(value) && other.gained.contains(value));
    }

    /**
     * Follows the lost values to each step that has gained just those, and returns whether that leads back to this
     * step. What has changed in all steps, as a fee does, is left out.
     */
    boolean rotatesWith(List<Change> others) {
      Change common = new Change(new HashSet<>(lost), new HashSet<>(gained));
      for (Change other : others) {
        common.lost.retainAll(other.lost);
        common.gained.retainAll(other.gained);
      }
      Map<Set<Integer>, List<Change>> takers =
          others.stream().map(other -> other.without(common)).collect(Collectors.groupingBy(Change::gained));
      Change own = without(common);
      Deque<Change> givers = new ArrayDeque<>(List.of(own));
      while (!givers.isEmpty() && !givers.peek().lost.equals(own.gained)) {
        givers.addAll(Objects.requireNonNullElse(takers.remove(givers.poll().lost), List.of()));
      }
      return !givers.isEmpty() && !own.gained.isEmpty();
    }

    private Change without(Change common) {
      Change rest = new Change(new HashSet<>(lost), new HashSet<>(gained));
      rest.lost.removeAll(common.lost);
      rest.gained.removeAll(common.gained);
      return rest;
    }
  }

  StepMatcher(InferredRun run, LoopItems items) {
    this.run = run;
    this.stored = run.stored.stepsOfMethod();
    this.items = items;
    this.hasStopped = run.stored.hasStopped();
  }

  /** Returns the first stored step that the method has not met, or null. */
  StepRow firstUnmet() {
    return count == stored.size() ? null : stored.get(met.nextClearBit(0));
  }

  /** Returns whether the method has other arguments for a step than the step has begun with. */
  boolean hasChanged(StepRow row) {
    return changed.containsKey(row);
  }

  /** Returns whether the method may mean another step than the one that it has got. */
  boolean isDoubtful(StepRow row) {
    return doubtful.contains(row)
        || hasChanged(row) && (stored.stream().anyMatch(other -> hasArgumentsOf(row, other)) || hasTradedValue(row));
  }

  /** Returns whether the method now gives a changed step the call with which another step has begun. */
  private boolean hasArgumentsOf(StepRow row, StepRow other) {
    return changed.get(row).digest().equals(other.digest) && row.hasTargetOf(other);
  }

  /**
   * Returns whether an undo is free of what has changed in its step's arguments. It may have the values of the stored
   * step. If the method surely means that step, it may also have texts that are not among the new arguments, and such
   * numbers in the turn that begins the step.
   */
  boolean fitsWhatWasDone(StepRow row, DescribedCall<?> undo) {
    if (!hasChanged(row) && !isDoubtful(row)) {
      return true;
    } else if (run.stored.isUnsent(row) && hasHiddenChange(row)) {
      return false; // the replay that has begun the step still has the undo
    }
    Set<Integer> unknown = Scalars.in(undo.asCalled().normalizedArguments());
    unknown.removeAll(Scalars.parse(row.values));
    Stream.of(row.result, row.undo == null ? null : row.undo.arguments()).filter(Objects::nonNull)
        .forEach(json -> unknown.removeAll(Scalars.in(json)));
    return unknown.isEmpty() || !isDoubtful(row)
        && (run.stored.isUnsent(row) || unknown.stream().noneMatch(Scalars::isNumber))
        && Collections.disjoint(unknown, Scalars.in(changed.get(row).json()));
  }

  /** Returns whether a changed argument may equal a value of the stored step, and so would pass for unchanged. */
  private boolean hasHiddenChange(StepRow row) {
    if (!hasChanged(row)) {
      return false;
    }
    Set<Integer> former = Scalars.parse(row.values);
    Set<Integer> present = ArgumentValues.of(changed.get(row));
    return present.size() < former.size() || former.containsAll(present);
  }

  /**
   * Matches the method's next step, while a stored step is unmet.
   *
   * @param wanted the row that the step would have if it were new
   * @param arguments of a task or a call; otherwise null
   */
  Match next(StepRow wanted, Arguments arguments) {
    StepRow placed = stored.get(count);
    StepRow row = placed.kind == wanted.kind && placed.name.equals(wanted.name) ? find(wanted, placed) : null;
    if (row == null && hasStopped && isForAnotherItem(firstUnmetLike(placed), wanted, arguments)) {
      row = firstUnmetLike(placed);
      hasOtherItems = true;
      doubtful.add(row);
    } else if (row == null) {
      return Match.none(placed, "step " + placed.number + " of the run is " + placed + ", and the method has "
          + wanted + (hasStopped ? ". The undos need code that has the stored steps" : ADVICE));
    }
    boolean isOutOfOrder = row != placed || met.length() > count;
    if (!run.code.matchesByPosition() && row.digest != null && !row.digest.equals(wanted.digest)) {
      changed.put(row, arguments);
      if (hasOtherItems || isOutOfOrder || !keepsItem(row, arguments) && (hasOther(row, row::hasTargetOf)
          || hasChangedPlaces(row) || hasTradedValue(row)
          || items.isOfAnotherItem(row, ArgumentValues.of(arguments)))) {
        doubtful.add(row);
      }
    } else if (isOutOfOrder && row.kind != Kind.SLEEP && !isKnownByArguments(row)) {
      doubtful.add(row);
    }
    if (!hasStopped && doubtful.contains(row)) {
      return Match.none(row, hasChanged(row) ? otherArguments(row) + ADVICE
          : "the method has its steps in another order, and " + row + " may belong to another round" + ADVICE);
    }
    placed.arguments = arguments != null && arguments.isReusable() ? arguments : null;
    met.set(row.place);
    count++;
    return new Match(row, null);
  }

  /** Returns whether a changed step is still for its item of the input. Each replay asks this for each round. */
  private boolean keepsItem(StepRow row, Arguments now) {
    if (!now.digest().equals(row.digestOfSameItem) && items.isKnownByItem(row, ArgumentValues.of(now))
        && !items.isOfAnotherItem(row, ArgumentValues.of(now)) && !hasChangedPlaces(row) && !hasTradedValue(row)) {
      row.digestOfSameItem = now.digest();
    }
    return now.digest().equals(row.digestOfSameItem);
  }

  /** There is one, because each place before that of the step has taken a step of its own name. */
  private StepRow firstUnmetLike(StepRow placed) {
    return stored.subList(met.nextClearBit(0), stored.size()).stream()
        .filter(row -> !met.get(row.place) && row.hasNameOf(placed)).findFirst().orElseThrow();
  }

  /** Returns whether a call has moved between this changed step and another one, whatever their names are. */
  private boolean hasChangedPlaces(StepRow row) {
    return changed.keySet().stream().anyMatch(other -> hasArgumentsOf(row, other) || hasArgumentsOf(other, row));
  }

  /** Returns whether a value has moved between this changed step and another one of its name and target. */
  private boolean hasTradedValue(StepRow row) {
    List<Change> others = changed.keySet().stream()
        .filter(other -> other != row && other.hasNameOf(row) && other.hasTargetOf(row)).map(this::changeOf).toList();
    return others.stream().anyMatch(changeOf(row)::tradesWith) || changeOf(row).rotatesWith(others);
  }

  private Change changeOf(StepRow step) {
    return changes.computeIfAbsent(step, row -> {
      Set<Integer> lost = Scalars.parse(row.values);
      Set<Integer> gained = ArgumentValues.of(changed.get(row));
      lost.removeAll(gained);
      gained.removeAll(Scalars.parse(row.values));
      return new Change(lost, gained);
    });
  }

  /**
   * Returns whether two steps seem to be rounds of a loop that puts its item into the receiver, or at the end of the
   * name, as in {@code pay-ann}. The arguments then have that end without the rest of the name.
   */
  private boolean isForAnotherItem(StepRow placed, StepRow wanted, Arguments arguments) {
    if (!placed.hasMethodOf(wanted) || placed.hasEffect() && placed.digest == null || wanted.name == null) {
      return false;
    } else if (hasOtherItems || placed.hasNameOf(wanted)) {
      return true;
    }
    String name = wanted.givenName();
    int shared = Arrays.mismatch(name.toCharArray(), placed.givenName().toCharArray());
    String text = arguments == null ? "" : Objects.toString(arguments.partition(), "") + arguments.json();
    return shared > 0 && text.contains(name.substring(shared)) && !text.contains(name);
  }

  /** Returns why a new step must not begin, or null. It may be the very step that a changed one was taken for. */
  WorkflowFailure obstacleTo(StepRow next) {
    boolean hasOwnItem = !changed.isEmpty() && items.isKnownByItem(next, Scalars.parse(next.values));
    return changed.keySet().stream().filter(row -> row.hasTargetOf(next)).filter(row -> row.digest.equals(next.digest)
            || row.hasNameOf(next) && (!hasOwnItem || !keepsItem(row, changed.get(row)) || hasLostValueTo(row, next)))
        .findFirst().map(row -> CHANGED_CODE.at(row.name, otherArguments(row) + ADVICE)).orElse(null);
  }

  private boolean hasLostValueTo(StepRow row, StepRow next) {
    Set<Integer> shared = Scalars.parse(row.values);
    shared.retainAll(Scalars.parse(next.values));
    return !shared.isEmpty() && !ArgumentValues.of(changed.get(row)).containsAll(shared);
  }

  /** Returns why the method must not read a result, or null: a list in it answers a list that had another order. */
  WorkflowFailure obstacleToResult(StepRow row) {
    if (hasStopped || !hasChanged(row) || row.content == null
        || !row.content.equals(ArgumentValues.content(changed.get(row)))) {
      return null;
    }
    String result = row.result.toString();
    int list = result.indexOf('[');
    return list < 0 || result.indexOf(',', list) < 0 ? null
        : CHANGED_CODE.at(row.name, row + " has begun with its list in another order than the method has now" + ADVICE);
  }

  /**
   * Returns why the method must not take a stored wait, or null. A release may change the length of any wait, so only
   * that of another item counts. It does no harm if the sleep of the wanted item is over too.
   *
   * @param values those of the input that give the length which the method has now
   */
  WorkflowFailure obstacleToWait(StepRow row, InputOrder order, Set<Integer> values) {
    boolean fits = hasStopped || !order.hasMoved(row, values) || row.kind == Kind.SLEEP
        && hasOther(row, other -> !other.needsOutcome() && Scalars.parse(other.values).equals(values));
    return fits ? null : CHANGED_CODE.at(row.name, otherArguments(row) + ADVICE);
  }

  /**
   * Returns the arguments of the method's next step, and throws what their encoding throws. Some releases store the
   * digest of the objects as the step's function has left them, so these count if the step in that place has them.
   */
  Arguments argumentsOf(StepRow wanted, DescribedCall<?> call, List<Instant> times) {
    StepRow placed = count == stored.size() ? null : stored.get(count);
    Arguments called = Arguments.of(call.asCalled(), wanted.partition, times, placed == null ? null : placed.arguments);
    if (placed == null || placed.digest == null || !met.get(count) && placed.digest.equals(called.digest())) {
      return called;
    }
    Stream<StepRow> candidates = Stream.concat(Stream.of(placed), stored.stream())
        .filter(row -> !met.get(row.place) && row.hasNameOf(wanted) && row.hasTargetOf(wanted));
    Arguments asStored = called.orOfJava17(call, times, candidates.map(row -> row.digest));
    if (asStored != called || placed.digest.equals(called.digest()) || called.isReusable()) {
      return asStored;
    }
    try {
      Arguments left = Arguments.of(call, wanted.partition, times, null);
      return left.digest().equals(placed.digest) ? left : called;
    } catch (RuntimeException e) { // the function has left objects without a JSON form, which no step has
      return called;
    }
  }

  static String otherArguments(StepRow row) {
    return row + " has begun with other arguments than the method has for it now";
  }

  /** A step that code of feature level 12 has written has no digest, and is known by its place. */
  private StepRow find(StepRow wanted, StepRow placed) {
    if (run.code.matchesByPosition()) {
      return placed.hasTargetOf(wanted) ? placed : null;
    } else if (!met.get(count) && placed.hasTargetOf(wanted) && Objects.equals(placed.digest, wanted.digest)) {
      return placed;
    }
    StepRow first = null;
    for (int i = met.nextClearBit(0); i < stored.size(); i = met.nextClearBit(i + 1)) {
      StepRow row = stored.get(i);
      if (row.hasNameOf(wanted) && row.hasTargetOf(wanted)) {
        if (row.digest == null ? row == placed : row.digest.equals(wanted.digest)) {
          return row;
        } else if (first == null && row.digest != null) {
          first = row;
        }
      }
    }
    return first;
  }

  /** Returns whether a step is one of several rounds. Equal ones that have begun side by side are interchangeable. */
  private boolean isKnownByArguments(StepRow row) {
    return row.digest != null && hasOther(row, other -> true)
        && !hasOther(row, other -> row.digest.equals(other.digest) && other.revision != row.revision);
  }

  private boolean hasOther(StepRow row, Predicate<StepRow> ofSameName) {
    return stored.stream().anyMatch(other -> other != row && other.hasNameOf(row) && ofSameName.test(other));
  }
}
