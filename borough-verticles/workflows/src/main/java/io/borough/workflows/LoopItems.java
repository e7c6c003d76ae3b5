package io.borough.workflows;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Recognizes the first round of a loop, whose step shares its name with no other step yet. Such a step takes its
 * arguments from one item of a collection, or from a signal, that the method has got so far. One thread.
 */
final class LoopItems {
  private static final String MENTION = "#of-";

  private final Run<?, ?> run;
  private final Set<StepRow> awaited = new LinkedHashSet<>();
  private final Map<StepRow, Mentions> mentionsOfOutcomes = new HashMap<>();
  private Mentions mentionsOfInput; // null until it is needed
  private List<List<Set<Integer>>> collectionsOfInput; // likewise

  LoopItems(Run<?, ?> run) {
    this.run = run;
  }

  /** Adds a step whose outcome the method has got. */
  void add(StepRow step) {
    awaited.add(step);
  }

  /** Adds an outcome that may have collections. The decoder makes a new object. */
  void addOutcome(StepRow step, Buffer json, Supplier<?> decoder) {
    mentionsOfOutcomes.putIfAbsent(step, new Mentions(json, decoder, false));
  }

  /**
   * Returns the {@link StepRow#cause} of a new step. After a restore a loop may have other items, or another order, so
   * the ids of its steps follow from their items. A step that got another id because a fee or a token has changed would
   * have its effect twice. So all arguments count only where neither an item of the input nor a signal tells the
   * rounds apart.
   *
   * @param texts returns the {@link Arguments#texts texts} of the arguments
   * @param values those of the arguments
   * @param rounds the earlier steps of the same name
   */
  String causeOf(StepRow step, Supplier<Set<String>> texts, Set<Integer> values, List<StepRow> rounds) {
    Set<Integer> item = itemOfInput(values);
    Set<Integer> mentioned = itemsIn(texts);
    mentioned.removeAll(item);
    String cause = withMentions(causeOfItem(step, item), step, mentioned);
    Set<Integer> others = new HashSet<>(values);
    others.removeAll(item);
    if ((rounds.isEmpty() || cause != null && rounds.stream().noneMatch(other -> cause.equals(other.cause)))
        && !isOfAnOutcomesItem(others)) {
      return cause;
    }
    String ofSignal = causeOfSignal(step, values, item, mentioned);
    if (ofSignal != null && rounds.stream().noneMatch(other -> ofSignal.equals(other.cause))) {
      return ofSignal;
    }
    long equal = rounds.stream().filter(other -> step.digest.equals(other.digest)).count();
    return step.givenName() + "#" + step.digest + "#" + (equal + 1);
  }

  private static String causeOfItem(StepRow step, Set<Integer> item) {
    return item.isEmpty() ? null : step.givenName() + "#" + Arguments.digestOf(item.toString());
  }

  private static String withMentions(String cause, StepRow step, Set<Integer> mentioned) {
    return mentioned.isEmpty() ? cause
        : Objects.requireNonNullElse(cause, step.givenName()) + MENTION + Arguments.digestOf(mentioned.toString());
  }

  /** Returns, in ascending order, the values of the items that the texts name. */
  private Set<Integer> itemsIn(Supplier<Set<String>> texts) {
    List<Mentions> sources = new ArrayList<>(mentionsOfOutcomes.values());
    if (!DecodedResult.isImmutableClass(run.declaration.input.type())) {
      mentionsOfInput = mentionsOfInput != null ? mentionsOfInput : run.inputOrder().mentions(run.input);
      sources.add(mentionsOfInput);
    }
    Set<String> all = sources.isEmpty() ? Set.of() : texts.get();
    Set<Integer> items = new TreeSet<>();
    if (!all.isEmpty()) {
      sources.forEach(source -> items.addAll(source.itemIn(all)));
    }
    return items;
  }

  /**
   * Returns null unless the step has every value of the newest signal, and one of them is a text. An amount does not
   * tell for whom the step is. Only arguments that are neither in the signal nor in the input are taken for tokens.
   */
  private String causeOfSignal(StepRow step, Set<Integer> values, Set<Integer> itemOfInput, Set<Integer> mentioned) {
    StepRow newest = awaited.stream().filter(each -> each.signal != 0 && run.inbox.valueOf(each) != null)
        .reduce((older, newer) -> newer).orElse(null);
    Set<Integer> signal = newest == null ? Set.of() : Scalars.in(run.inbox.valueOf(newest));
    Set<Integer> others = new HashSet<>(values);
    others.removeAll(signal);
    others.removeAll(itemOfInput);
    if (signal.stream().allMatch(Scalars::isNumber) || !values.containsAll(signal) || isOfAnOutcomesItem(others)) {
      return null;
    }
    others.removeAll(run.inputOrder().keysAndValues());
    Set<Integer> identifying = new LinkedHashSet<>(values);
    identifying.removeAll(others);
    keysOfSignal(newest).stream().map(Scalars::hashOf).sorted().forEach(identifying::add);
    return withMentions(causeOfItem(step, identifying) + "#signal", step, mentioned);
  }

  /** Returns the keys of a signal's maps and the names of its fields, but no field that a release may have added. */
  private Set<String> keysOfSignal(StepRow wait) {
    Buffer json = run.inbox.valueOf(wait);
    Signal<?> declared = run.declaration.signals.stream().filter(each -> each.name().equals(wait.givenName()))
        .findFirst().orElseThrow();
    Set<String> keys = Scalars.keysIn(json);
    keys.retainAll(Arguments.mapKeysOf(() -> declared.codec.decode(json)));
    keys.addAll(Scalars.keysWithValuesIn(json));
    return keys;
  }

  /** Returns whether an item of the input tells a step from the earlier rounds, and the values have that item. */
  boolean isKnownByItem(StepRow step, Set<Integer> values) {
    String cause = step.cause == null ? null : causeOfItem(step, itemOfInput(values));
    return cause != null && (cause.equals(step.cause) || step.cause.startsWith(cause + MENTION)
        && run.stepsOfMethod().stream().limit(step.place).noneMatch(earlier ->
            earlier.cause != null && (earlier.cause.equals(cause) || earlier.cause.startsWith(cause + MENTION))));
  }

  /** Returns whether the values include one of a signal, or one of just one item of a collection in an outcome. */
  private boolean isOfAnOutcomesItem(Set<Integer> values) {
    return !values.isEmpty() && (signals().anyMatch(signal -> !Collections.disjoint(Scalars.in(signal), values))
        || collectionsOfOutcomes().anyMatch(items -> Scalars.ownersOf(values, items).size() == 1));
  }

  /** Returns, in ascending order, those of the values that come from just one item of a collection in the input. */
  private Set<Integer> itemOfInput(Set<Integer> values) {
    return Scalars.ofOneItem(values, collectionsOfInput());
  }

  /** Returns whether a step has lost a value of one item of a collection, and has gained a value of another item. */
  boolean isOfAnotherItem(StepRow step, Set<Integer> now) {
    Set<Integer> before = Scalars.parse(step.values);
    Set<Integer> lost = new HashSet<>(before);
    lost.removeAll(now);
    Set<Integer> gained = new HashSet<>(now);
    gained.removeAll(before);
    return run.inputOrder().hasMoved(step, now) || collections().anyMatch(items -> {
      Set<Integer> former = Scalars.ownersOf(lost, items);
      return !former.isEmpty() && !former.containsAll(Scalars.ownersOf(gained, items));
    });
  }

  private List<List<Set<Integer>>> collectionsOfInput() {
    collectionsOfInput = collectionsOfInput != null ? collectionsOfInput : run.inputOrder().collections();
    return collectionsOfInput;
  }

  private Stream<Buffer> signals() {
    return awaited.stream().filter(step -> step.signal != 0).map(run.inbox::valueOf).filter(Objects::nonNull);
  }

  private Stream<List<Set<Integer>>> collections() {
    return Stream.concat(collectionsOfInput().stream(), collectionsOfOutcomes());
  }

  private Stream<List<Set<Integer>>> collectionsOfOutcomes() {
    Stream<Buffer> results = awaited.stream().map(step -> step.result).filter(Objects::nonNull);
    return Stream.concat(signals(), results).filter(json -> json.toString().contains(","))
        .flatMap(json -> Scalars.collectionsIn(json).stream());
  }
}
