package io.borough.workflows.impl;

import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.WorkflowFailure;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Knows a step by its name alone, so that steps may come in any order.
 *
 * <p>What a signal, a race or a commit means depends on the steps before it. So just the stored ones must precede it.
 */
public final class NamedSteps implements StepMatching {
  private static final String ADVICE = ". Loop in a fixed order, take time and chance from flow.now() and flow.id(),"
      + " and change steps only under a new number in versions(). Code that has the stored steps continues this run,"
      + " and cancel() undoes it";
  private static final int HASH_DIGITS = 24;

  private final List<StepRow> stored;
  private final Map<String, StepRow> byName = new HashMap<>();
  private final Set<String> namesOfEffects = new HashSet<>();
  private final BitSet met = new BitSet(); // by their places
  private boolean hasNewSteps;
  private String lastGiven; // the whole name of the present step

  public NamedSteps(List<StepRow> stored) {
    this.stored = stored;
    stored.forEach(row -> byName.put(row.name, row));
  }

  /** Names come from the application's data, so one that cannot be stored keeps its beginning and gets a hash. */
  @Override
  public String storedName(String given) {
    lastGiven = given;
    if (given == null || given.isEmpty() || StepRow.isValidName(given)) {
      return given;
    }
    String hash = "~" + Arguments.digestOf(given).substring(0, HASH_DIGITS);
    CharBuffer beginning = CharBuffer.wrap(given.substring(0, StepRow.validPrefixLength(given)));
    StandardCharsets.UTF_8.newEncoder() // stops before the first character that does not fit
        .encode(beginning, ByteBuffer.allocate(StepRow.MAX_NAME_BYTES - hash.length()), true);
    return given.substring(0, beginning.position()) + hash;
  }

  @Override
  public Arguments argumentsOf(StepRow wanted, DescribedCall<?> call, List<Instant> times) {
    StepRow row = byName.get(wanted.name);
    Arguments called = Arguments.of(call.asCalled(), wanted.partition, times, row == null ? null : row.arguments);
    return row == null ? called : called.orOfJava17(call, times, Stream.of(row.digest));
  }

  @Override
  public Match next(StepRow wanted, Arguments arguments) {
    String name = wanted.givenName();
    if (name == null || name.isEmpty()) {
      return new Match(null, Blockage.FAULTY_CODE.at(null, "a step has no name"));
    } else if (!name.equals(wanted.name) && (wanted.hasEffect() || namesOfEffects.contains(name))) {
      return new Match(null, Blockage.FAULTY_CODE.at(name, "two steps have the name " + lastGiven + ", and that of a"
          + " task, a call or a child may occur only once in a run. Name each step of a loop after its item, as in"
          + " \"pay-\" + person.id(), and give the loop no item twice"));
    } else if (wanted.hasEffect()) {
      namesOfEffects.add(name);
    }
    StepRow row = byName.get(wanted.name);
    if (row != null && !row.hasTargetOf(wanted)) {
      return Match.none(row, "the run has " + row + ", and the method has " + wanted + ADVICE);
    } else if (row != null && !Objects.equals(row.digest, wanted.digest)) {
      return Match.none(row, row + " has begun with other arguments than the method has for it now" + ADVICE);
    } else if (keepsItsPlace(wanted) && !followsStoredSteps(row)) {
      return Match.none(wanted, "other steps than the stored ones come before " + wanted + ADVICE);
    } else if (row == null) {
      hasNewSteps = true;
      return Match.NEW;
    }
    row.arguments = arguments != null && arguments.isReusable() ? arguments : null;
    met.set(row.place);
    return new Match(row, null);
  }

  private static boolean keepsItsPlace(StepRow step) {
    return !step.hasEffect() && step.kind != StepRow.Kind.SLEEP;
  }

  /** Takes a stored step, or null for a new one. */
  private boolean followsStoredSteps(StepRow row) {
    return row == null ? firstUnmet() == null : !hasNewSteps && firstUnmet() == row && met.length() == row.place;
  }

  @Override
  public StepRow firstUnmet() {
    int place = met.nextClearBit(0);
    return place == stored.size() ? null : stored.get(place);
  }

  @Override
  public String advice() {
    return ADVICE;
  }

  @Override
  public WorkflowFailure admit(StepRow row, String given, DescribedCall<?> call, Arguments arguments,
      Stream<StepRow> begun) {
    return null;
  }

  @Override
  public DescribedCall<?> callOf(StoredUndo undo, Class<?> service) {
    return undo.toCall(service, StoredUndo::valuesIn);
  }
}
