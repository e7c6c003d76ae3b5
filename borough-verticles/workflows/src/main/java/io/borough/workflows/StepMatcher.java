package io.borough.workflows;

import static io.borough.workflows.Blockage.CHANGED_CODE;

import io.borough.workflows.StepRow.Kind;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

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
  private static final String ADVICE = ". Steps of one name must keep their arguments, and the loop around them its"
      + " order: that of a hashed map or set changes with the process";

  private final List<StepRow> stored;
  private final LoopItems items;
  private final boolean hasStopped;
  private final BitSet met = new BitSet(); // by the index in the list
  private final Set<StepRow> changed = new LinkedHashSet<>();
  private final Set<StepRow> doubtful = new LinkedHashSet<>();
  private int count;

  /** Has either the stored step, or why there is none. */
  record Match(StepRow row, WorkflowFailure blockage) {
    static Match none(StepRow concerned, String why) {
      return new Match(null, CHANGED_CODE.at(concerned.name, why));
    }
  }

  StepMatcher(List<StepRow> stored, LoopItems items, boolean hasStopped) {
    this.stored = stored;
    this.items = items;
    this.hasStopped = hasStopped;
  }

  /** Returns the first stored step that the method has not met, or null. */
  StepRow firstUnmet() {
    return count == stored.size() ? null : stored.get(met.nextClearBit(0));
  }

  /** Returns whether the method has other arguments for a step than the step has begun with. */
  boolean hasChanged(StepRow row) {
    return changed.contains(row);
  }

  /** Returns whether the method may mean another step than the one that it has got. */
  boolean isDoubtful(StepRow row) {
    return doubtful.contains(row);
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
    if (row == null) {
      return Match.none(placed, "step " + placed.number + " of the run is " + placed + ", and the method has "
          + wanted);
    }
    boolean isOutOfOrder = row != placed || met.length() > count;
    if (row.digest != null && !row.digest.equals(wanted.digest)) {
      changed.add(row);
      if (isOutOfOrder || hasOther(row, row::hasTargetOf) || items.isOfAnotherItem(row, arguments.values())) {
        doubtful.add(row);
      }
    } else if (isOutOfOrder && row.kind != Kind.SLEEP && !isKnownByArguments(row)) {
      doubtful.add(row);
    }
    if (isDoubtful(row) && !hasStopped) {
      return Match.none(row, hasChanged(row) ? otherArguments(row) + ADVICE
          : "the method has its steps in another order, and " + row + " may belong to another round" + ADVICE);
    }
    placed.arguments = arguments != null && arguments.isReusable() ? arguments : null;
    met.set(row.number - 1);
    count++;
    return new Match(row, null);
  }

  /** Returns why a new step must not begin, or null. It may be the very step that a changed one was taken for. */
  WorkflowFailure obstacleTo(StepRow next) {
    return changed.stream().filter(row -> row.hasNameOf(next) && row.hasTargetOf(next)).findFirst()
        .map(row -> CHANGED_CODE.at(row.name, otherArguments(row) + ADVICE)).orElse(null);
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

  /** Returns the arguments that an earlier replay had in the place of the next step, or null. */
  Arguments formerArguments() {
    return count == stored.size() ? null : stored.get(count).arguments;
  }

  static String otherArguments(StepRow row) {
    return row + " has begun with other arguments than the method has for it now";
  }

  /** A step that code of feature level 12 has written has no digest, and is known by its place. */
  private StepRow find(StepRow wanted, StepRow placed) {
    if (!met.get(count) && placed.hasTargetOf(wanted) && Objects.equals(placed.digest, wanted.digest)) {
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

  /** Returns whether a step is one of several rounds, none of which has the same arguments. */
  private boolean isKnownByArguments(StepRow row) {
    return row.digest != null && hasOther(row, other -> true)
        && !hasOther(row, other -> row.digest.equals(other.digest));
  }

  private boolean hasOther(StepRow row, Predicate<StepRow> ofSameName) {
    return stored.stream().anyMatch(other -> other != row && other.hasNameOf(row) && ofSameName.test(other));
  }
}
