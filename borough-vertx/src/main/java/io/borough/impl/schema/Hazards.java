package io.borough.impl.schema;

import io.borough.codec.Codec;
import io.borough.impl.schema.ActorSchema.Signature;
import io.borough.impl.schema.Hazard.Evidence;
import io.borough.impl.schema.Hazard.Holder;
import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.ShapeComparison.Effect;
import io.borough.impl.schema.ShapeComparison.Finding;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Finds the {@link Hazard hazards} among the changes that {@code SchemaComparison} lets pass. Pure. */
public final class Hazards {
  private static final String OR_MIGRATE = ". Or raise ActorOptions.setVersion and convert it in migrateState";
  private static final String UNTIL_RUNS_END = " until the workflow runs that have stored it have ended";

  private final String pattern;
  private final ActorSchema was;
  private final ActorSchema accepted; // what this schema misreads too is not reported again
  private final ActorSchema now;
  private final List<Hazard> found = new ArrayList<>();

  private Hazards(String pattern, ActorSchema was, ActorSchema accepted, ActorSchema now) {
    this.pattern = pattern;
    this.was = was;
    this.accepted = accepted;
    this.now = now;
  }

  /**
   * Returns the hazards that a deployment adds, except those of the state that a migration may convert.
   *
   * @param pattern null when the methods are tasks
   * @param earlier in the order of their deployments
   * @param state the new code's declarations, or none if no bytes will be tested
   */
  public static List<Hazard> of(String pattern, List<ActorSchema> earlier, ActorSchema now, List<DeclaredState> state) {
    Map<String, Hazard> distinct = new LinkedHashMap<>();
    for (ActorSchema was : earlier) {
      Hazards hazards = new Hazards(pattern, was, earlier.get(earlier.size() - 1), now);
      if (was.version() <= now.version() && !WaivedChanges.isMigrated(earlier, was, now)) {
        hazards.compareState(state);
      }
      was.methods().forEach((name, overloads) -> overloads.forEach(each -> hazards.compareMethod(name, each)));
      hazards.found.forEach(each -> distinct.put(each.toString(), each));
    }
    return List.copyOf(distinct.values());
  }

  /** Returns the hazards of the state that a deployment's own migration must convert. */
  public static List<Hazard> leftToMigration(String pattern, ActorSchema last, ActorSchema now) {
    return !WaivedChanges.isMigrated(List.of(), last, now) ? List.of()
        : new Hazards(pattern, last, last, now).compareState(List.of());
  }

  /** Returns the hazards of the state of one earlier schema, except those that an accepted schema has had. */
  static List<Hazard> ofState(ActorSchema was, ActorSchema accepted, ActorSchema now, List<DeclaredState> state) {
    return new Hazards(null, was, accepted, now).compareState(state);
  }

  private List<Hazard> compareState(List<DeclaredState> state) {
    for (String name : was.values().keySet()) {
      String key = ":" + name;
      changeOf(schema -> Optional.ofNullable(schema.values().get(name))).ifPresent(change ->
          compareValue(key, "the value " + name, change, codecOf(state, key, DeclaredState::values)));
    }
    for (String name : was.tables().keySet()) {
      String key = ":" + name + "/";
      changeOf(schema -> Optional.ofNullable(schema.tables().get(name)).map(MapOf::values)).ifPresent(change ->
          compareValue(key, "the table " + name, change, codecOf(state, key, DeclaredState::values)));
      changeOf(schema -> Optional.ofNullable(schema.tables().get(name)).map(MapOf::keys)).ifPresent(change ->
          compareKey(key, "the key of the table " + name, change, codecOf(state, key, DeclaredState::keys)));
    }
    return found;
  }

  private static Codec<?> codecOf(List<DeclaredState> state, String key, Function<DeclaredState, Codec<?>> part) {
    return state.stream().filter(each -> WaivedChanges.keyOf(each).equals(key)).findFirst().map(part).orElse(null);
  }

  /** The forms of one place in the three schemas. */
  private record Change(Form written, Form accepted, Form read) {}

  /** Returns nothing if the place is gone, or has the form that was written or accepted. */
  private Optional<Change> changeOf(Function<ActorSchema, Optional<Shape>> place) {
    Form written = new Form(was, place.apply(was).orElseThrow());
    Form between = place.apply(accepted).map(shape -> new Form(accepted, shape)).orElse(written);
    return place.apply(now).map(shape -> new Form(now, shape))
        .filter(read -> !read.isSameAs(between) && !read.isSameAs(written))
        .map(read -> new Change(written, between, read));
  }

  private void compareValue(String key, String place, Change change, Codec<?> codec) {
    for (FieldChanges.Move each : moves(Holder.VALUE, change)) {
      if (!each.isRenaming()) { // the comparison of the schemas has judged those
        add(Holder.VALUE, key, Evidence.SCHEMAS, place, each.problem(),
            each.remedy("") + OR_MIGRATE, value -> each.harms(value, codec));
      }
    }
    addMerges(Holder.VALUE, key, place, change, value -> value, codec);
    if (change.read().isStructured()) {
      findings(change, Effect.NARROWED).forEach(each -> add(Holder.VALUE, key, Evidence.SCHEMAS, place + each.path(),
          each.problem(), each.remedy() + OR_MIGRATE, value -> isNarrowed(value, change, codec)
              || fillsAbsent(value, each, codec)));
    }
    if (change.written().isStructured()) {
      FieldChanges.retypedKeys(change.accepted(), change.read()).forEach(each -> add(Holder.VALUE, key,
          Evidence.SCHEMAS, place + each.text() + "[key]", "the type has changed, so a stored key may not equal the"
              + " key that the code looks up", "Keep the type" + OR_MIGRATE, each::isSetIn));
    }
  }

  /** A field that has become primitive reads 0 where a null was not written. */
  private static boolean fillsAbsent(Buffer value, Finding finding, Codec<?> codec) {
    String field = finding.path().substring(finding.path().lastIndexOf('.') + 1);
    Buffer rewritten = codec == null ? null : OldForms.rewritten(codec, value.copy());
    return rewritten != null && StoredJson.parse(value).findValues(field).size()
        < StoredJson.parse(rewritten).findValues(field).stream().filter(each -> !each.isNull()).count();
  }

  /** A class may keep a name that its shape does not show, such as that of its subtype. */
  private static boolean isNarrowed(Buffer value, Change change, Codec<?> codec) {
    Buffer rewritten = codec == null ? Buffer.buffer() : OldForms.rewritten(codec, value.copy());
    return rewritten == null || CallFit.refuses(change.read(), value)
        || new StoredJson(change.read().schema(), change.read().shape(), value).undeclaredBy(change.written()).stream()
            .anyMatch(name -> StoredJson.valuesOf(rewritten, name) < StoredJson.valuesOf(value, name));
  }

  private void compareKey(String key, String place, Change change, Codec<?> codec) {
    String remedy = "Keep the type. Or raise ActorOptions.setVersion, and move the rows to a new table in migrateState";
    if (!FloatKeys.widened(change.accepted().shape(), change.read().shape()).isEmpty()) {
      add(Holder.KEY, key, Evidence.SCHEMAS, place, "a Float has become a Double, so a row with a key such as 19.99"
          + " would not be found", remedy, FloatKeys.missedAfter(change.accepted().shape(), change.read().shape()));
    } else if (!change.read().shape().equals(Shape.BYTES)
        && !(change.written().isOrdered() && change.read().isOrdered())) {
      add(Holder.KEY, key, Evidence.BYTES, place, "the type has changed, and a row is not found if its key is now"
          + " written as other bytes", remedy, stored -> {
            Buffer rewritten = codec == null ? null : OldForms.rewritten(codec, stored.copy());
            return rewritten != null && !rewritten.equals(stored);
          });
    }
  }

  private void compareMethod(String name, Signature before) {
    String method = (pattern == null ? "the task " : "the method ") + name;
    int count = before.arguments().size();
    Function<ActorSchema, Optional<Signature>> overload = schema -> schema.methods().getOrDefault(name, List.of())
        .stream().filter(each -> each.arguments().size() == count).findFirst();
    for (int i = 0; i < count; i++) {
      int index = i;
      changeOf(overload.andThen(same -> same.map(each -> each.arguments().get(index))))
          .ifPresent(change -> compareArgument(name, method, index, count, change));
    }
    if (!before.result().equals(Shape.VOID)) {
      changeOf(overload.andThen(same -> same.map(Signature::result).filter(each -> !each.equals(Shape.VOID))))
          .ifPresent(change -> compareResult(name, "the result of " + method, change));
    }
  }

  private void compareArgument(String name, String method, int index, int count, Change change) {
    String place = "argument " + (index + 1) + " of " + method;
    for (FieldChanges.Move each : moves(Holder.ARGUMENTS, change)) {
      add(Holder.ARGUMENTS, name, Evidence.SCHEMAS, place, each.problem(),
          each.remedy(" while older timers, messages or tasks are stored"),
          body -> each.harms(StoredJson.argumentOf(body, index, count), null));
    }
    addMerges(Holder.ARGUMENTS, name, place, change, body -> StoredJson.argumentOf(body, index, count), null);
  }

  /** A step does not store which overload it has called, so its result is unreadable if none could return it. */
  private void compareResult(String name, String place, Change change) {
    for (FieldChanges.Move each : moves(Holder.RESULT, change)) {
      add(Holder.RESULT, name, Evidence.BYTES, place, each.problem(),
          each.remedy(UNTIL_RUNS_END), result -> each.harms(result, null));
    }
    addMerges(Holder.RESULT, name, place, change, result -> result, null);
    for (Finding each : findings(change, Effect.UNREADABLE)) {
      add(Holder.RESULT, name, Evidence.BYTES, place + at(each), each.problem(), "Keep the type" + UNTIL_RUNS_END,
          result -> now.methods().get(name).stream()
              .allMatch(overload -> CallFit.refuses(new Form(now, overload.result()), result))
              || (each.hidden() || each.lostField() != null)
                  && FieldChanges.concerns(change.written(), each, result));
    }
  }

  /** Jackson may fail on a record that has both names, even with equal values. The codec is null for a call. */
  private void addMerges(Holder holder, String name, String place, Change change, UnaryOperator<Buffer> json,
      Codec<?> codec) {
    String otherRemedy = holder == Holder.VALUE ? OR_MIGRATE : "";
    for (Finding each : findings(change, Effect.MERGED)) {
      add(holder, name, Evidence.SCHEMAS, place + at(each), each.problem(), each.remedy() + otherRemedy,
          bytes -> each.lostField() != null ? FieldChanges.concerns(change.written(), each, json.apply(bytes))
              : !new StoredJson(now, change.read().shape(), json.apply(bytes)).losses(List.of()).isEmpty()
                  || codec != null && OldForms.rewritten(codec, bytes.copy()) == null);
    }
  }

  private static String at(Finding finding) {
    return finding.path().isEmpty() ? "" : ", at " + finding.path();
  }

  private static List<FieldChanges.Move> moves(Holder holder, Change change) {
    return !change.written().isStructured() ? List.of()
        : FieldChanges.moves(change.written(), change.accepted(), change.read(), holder == Holder.RESULT);
  }

  private static List<Finding> findings(Change change, Effect effect) {
    List<Finding> known = change.written().readAs(change.accepted());
    return change.written().readAs(change.read()).stream()
        .filter(each -> each.effect() == effect && !known.contains(each)).toList();
  }

  private void add(Holder holder, String name, Evidence evidence, String place, String problem, String remedy,
      Predicate<Buffer> harms) {
    found.add(new Hazard(pattern, holder, name, evidence, place, problem, remedy, harms));
  }
}
