package io.borough.workflows.impl.inferred;

import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.impl.Arguments;
import io.borough.workflows.impl.DecodedResult;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.inferred.Mentions.Origin;
import io.vertx.core.buffer.Buffer;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognizes the first round of a loop, whose step shares its name with no other step yet. Such a step takes its
 * arguments from one item of a collection, or from a signal, that the method has got so far. One thread.
 */
final class LoopItems {
  private static final String MENTION = "#of-";
  private static final Pattern SEPARATOR = Pattern.compile("[^\\p{L}\\p{N}](?=.)");
  private static final int MIN_TELLING_LENGTH = 3;

  private final InferredRun run;
  private final Set<StepRow> awaited = new LinkedHashSet<>();
  private final Map<StepRow, Mentions> mentionsOfOutcomes = new LinkedHashMap<>();
  private List<List<Set<Integer>>> collectionsOfInput; // null until it is needed

  LoopItems(InferredRun run) {
    this.run = run;
  }

  /** Adds a step whose outcome the method has got. */
  void add(StepRow step) {
    awaited.add(step);
  }

  /** Adds an outcome that may have collections. The decoder makes a new object. */
  void addOutcome(StepRow step, Buffer json, Supplier<?> decoder) {
    mentionsOfOutcomes.putIfAbsent(step, new Mentions(json, decoder, step.signal != 0 ? Origin.SIGNAL : Origin.RESULT));
  }

  /**
   * Returns the {@link StepRow#cause} of a new step. After a restore a loop may have other items, or another order, so
   * the ids of its steps follow from their items. A step that got another id because a fee or a token has changed would
   * have its effect twice. So all arguments count only where neither an item of the input nor a signal tells the
   * rounds apart.
   *
   * @param values those of the arguments
   * @param rounds the earlier steps of the same name
   */
  String causeOf(StepRow step, DescribedCall<?> call, Arguments arguments, Set<Integer> values, List<StepRow> rounds) {
    Set<String> names = hasItems() ? ArgumentValues.names(arguments, call) : Set.of();
    if (rounds.stream().noneMatch(other -> other.cause == null || other.cause.equals(step.givenName()))
        && isNamedAfterItsItem(step, names, values)) {
      return step.givenName();
    }
    Set<Integer> item = itemOfInput(values);
    Set<Integer> mentioned = new TreeSet<>(names.isEmpty() ? Set.of() : run.inputOrder().mentions().itemsIn(names));
    mentioned.removeAll(item);
    String cause = withMentions(causeOfItem(step, item), step, mentioned);
    Set<Integer> others = new HashSet<>(values);
    others.removeAll(item);
    if ((rounds.isEmpty() || cause != null && rounds.stream().noneMatch(other -> cause.equals(other.cause)))
        && !isOfAnOutcomesItem(others) && !(item.isEmpty() && namesAnOutcomesItem(step, names, rounds))) {
      return cause;
    }
    String ofSignal = causeOfSignal(step, arguments, values, item);
    if (ofSignal != null && !namesAnOutcomesItem(step, beyondSignal(names), rounds)) {
      String withItem = withMentions(ofSignal, step, mentioned);
      if (rounds.stream().noneMatch(other -> withItem.equals(other.cause))) {
        return withItem;
      }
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

  /** Returns false if the run's ids are by position, or if the method has got no collection. */
  private boolean hasItems() {
    return !run.row.hasIdsOfLevel12()
        && !(mentionsOfOutcomes.isEmpty() && DecodedResult.isImmutableClass(run.code.inputType()));
  }

  /**
   * Returns whether a step's arguments name an item of an outcome. Results that the loop's own rounds have brought are
   * left out, because they would give a later round another id than the first.
   */
  private boolean namesAnOutcomesItem(StepRow step, Set<String> names, List<StepRow> rounds) {
    int first = rounds.isEmpty() ? step.number : rounds.get(0).number;
    StepRow signal = newestSignal();
    return !names.isEmpty() && mentionsOfOutcomes.entrySet().stream()
        .filter(outcome -> outcome.getKey().number < first || outcome.getKey() == signal).map(Map.Entry::getValue)
        .anyMatch(outcome -> !outcome.itemsIn(names).isEmpty());
  }

  /** Returns whether a step's name ends with the key of the item that the step is for, as "pay-ann" does. */
  private boolean isNamedAfterItsItem(StepRow step, Set<String> names, Set<Integer> values) {
    String name = step.givenName();
    return hasItems() && SEPARATOR.matcher(name).results().map(separator -> name.substring(separator.end()))
        .filter(end -> run.inputOrder().mentions().hasKey(end)
            || mentionsOfOutcomes.values().stream().anyMatch(outcome -> outcome.hasKey(end)))
        .anyMatch(key -> names.stream().anyMatch(text -> hasWord(text, key)) || mayBeForItemWith(key, values));
  }

  /**
   * The end of a name may be a constant. So a short key, as in "reminder-1", needs a value of its item among the
   * arguments, and any other key needs that if the arguments have a text of some other item.
   */
  private boolean mayBeForItemWith(String key, Set<Integer> values) {
    List<Set<Integer>> items =
        collections().flatMap(all -> Scalars.ownersOf(values, all).stream().map(all::get)).toList();
    return items.stream().anyMatch(item -> item.contains(Scalars.hashOf(key))) || key.length() >= MIN_TELLING_LENGTH
        && items.stream().flatMap(Set::stream).filter(values::contains).allMatch(Scalars::isNumber);
  }

  /** Returns the names that {@link #causeOfSignal} does not tell apart. */
  private Set<String> beyondSignal(Set<String> names) {
    StepRow signal = newestSignal();
    Set<String> others = new HashSet<>(names);
    others.removeAll(Scalars.namesIn(run.inbox.valueOf(signal)));
    Set<String> keys = others.isEmpty() ? Set.of() : keysOfSignal(signal);
    others.removeIf(name -> !keys.contains(name) && keys.stream().anyMatch(key -> hasWord(name, key)));
    return others;
  }

  private StepRow newestSignal() {
    return awaited.stream().filter(each -> each.signal != 0 && run.inbox.valueOf(each) != null)
        .reduce((older, newer) -> newer).orElse(null);
  }

  /**
   * Returns null unless the step has every value of the newest signal, and one of them is a text. An amount does not
   * tell for whom the step is. Only arguments that are neither in the signal nor in the input are taken for tokens.
   */
  private String causeOfSignal(StepRow step, Arguments arguments, Set<Integer> values, Set<Integer> itemOfInput) {
    StepRow newest = newestSignal();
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
    Set<String> keys = keysOfSignal(newest);
    keys.stream().map(Scalars::hashOf).sorted().forEach(identifying::add);
    Set<String> texts = ArgumentValues.texts(arguments);
    texts.removeIf(text -> identifying.contains(Scalars.hashOf(text)));
    keys.stream().filter(key -> texts.stream().anyMatch(text -> hasWord(text, key))) // as in "account/" + key
        .map(key -> Scalars.hashOf("#" + key)).sorted().forEach(identifying::add);
    return causeOfItem(step, identifying) + "#signal";
  }

  /** Returns the keys of a signal's maps and the names of its fields, but no field that a release may have added. */
  private Set<String> keysOfSignal(StepRow wait) {
    Buffer json = run.inbox.valueOf(wait);
    Set<String> keys = Scalars.keysWithValuesIn(json);
    Set<String> empty = Scalars.keysIn(json);
    empty.removeAll(keys);
    if (!empty.isEmpty()) {
      empty.retainAll(normalizedKeys(wait.givenName(), json));
      keys.addAll(empty);
    }
    return keys;
  }

  /** The normalized form has each key of a map, and lacks the fields that are null or false. */
  private Set<String> normalizedKeys(String signal, Buffer json) {
    try {
      DescribedCall<Void> call = Arguments.callWith(run.code.signals().apply(signal).decode(json));
      Set<String> keys = Scalars.keysIn(call.normalizedArguments());
      keys.addAll(call.argumentMapKeys()); // with those of a JsonAnyGetter
      return keys;
    } catch (RuntimeException e) { // whatever Jackson or a getter throws; the method itself need not encode the signal
      return Set.of();
    }
  }

  /** Returns whether a word occurs without a letter or a digit beside it, which is unlikely in a random token. */
  private static boolean hasWord(String text, String word) {
    return text.contains(word)
        && Pattern.compile("(?<![\\p{L}\\p{N}])" + Pattern.quote(word) + "(?![\\p{L}\\p{N}])").matcher(text).find();
  }

  /** Returns whether an item of the input tells a step from the earlier rounds, and the values have that item. */
  boolean isKnownByItem(StepRow step, Set<Integer> values) {
    String cause = step.cause == null ? null : causeOfItem(step, itemOfInput(values));
    if (cause != null && step.cause.equals(step.givenName())) {
      return cause.equals(causeOfItem(step, itemOfInput(Scalars.parse(step.values))));
    } else if (cause == null || !isForItem(step, cause)) {
      return false;
    }
    return cause.equals(step.cause) // otherwise its mentions may be all that tells it from an earlier round
        || run.stored.stepsOfMethod().stream().limit(step.place).noneMatch(earlier -> isForItem(earlier, cause));
  }

  private static boolean isForItem(StepRow step, String causeOfItem) {
    return causeOfItem.equals(step.cause) || step.cause != null && step.cause.startsWith(causeOfItem + MENTION);
  }

  /** Returns whether the values include one of a signal, or one of just one item of a collection in an outcome. */
  private boolean isOfAnOutcomesItem(Set<Integer> values) {
    return !values.isEmpty() && (signals().anyMatch(signal -> !Collections.disjoint(Scalars.in(signal), values))
        || collectionsOfOutcomes().anyMatch(items -> Scalars.ownersOf(values, items).size() == 1));
  }

  /** Returns, in ascending order, those of the values that come from just one item of a collection in the input. */
  private Set<Integer> itemOfInput(Set<Integer> values) {
    Set<Integer> item = new TreeSet<>();
    for (List<Set<Integer>> items : collectionsOfInput()) {
      Set<Integer> owners = Scalars.ownersOf(values, items);
      if (owners.size() == 1) {
        item.addAll(items.get(owners.iterator().next()));
      }
    }
    item.retainAll(values);
    return item;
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
