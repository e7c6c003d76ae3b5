package io.borough.impl.schema;

import io.borough.impl.schema.Shape.Cases;
import io.borough.impl.schema.Shape.Constants;
import io.borough.impl.schema.Shape.Container;
import io.borough.impl.schema.Shape.Fields;
import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.Shape.Ref;
import io.borough.impl.schema.Shape.Simple;
import io.borough.impl.schema.Shape.Tuple;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds what happens when data of one shape is read as another. {@code SchemaComparison} judges the findings. */
public final class ShapeComparison {
  /** What a change does to data. */
  public enum Effect {
    /** A field is gone and another one is new, which is taken for a renaming. */
    RENAMED,
    /** Old data is read as something else, without a failure. */
    MISREAD,
    /** An alias misreads old data that has certain names, and no other. */
    MERGED,
    /** Old data may fail to be read. */
    UNREADABLE,
    /** Old data is read, and older code may refuse new data. */
    EXTENDED,
    /** Old data is read, and older code reads new data without a failure, but loses a part of it. */
    LOSSY,
    /** Stored calls are read, and requests between older and newer code are refused. Only for arguments. */
    REQUIRED,
    /** Old data is read with null in a new field that JSpecify calls non-null. */
    UNSET,
    /** Old data is read, and older code misses a part of new data. */
    REDUCED,
    /** A field is gone, and its class says so. */
    CONFIRMED,
    /** The new type cannot hold all that old data may have, and loses the rest without a failure. */
    NARROWED,
    /** The effect depends on the data, or on the application's code. */
    UNKNOWN
  }

  /**
   * A change at a path such as {@code .lines[].price}.
   *
   * @param lostField null unless a field is gone there
   * @param heirs the fields that may have taken its place
   * @param hidden whether old data may be read as something else, and looks like new data
   */
  public record Finding(Effect effect, String path, String lostField, Set<String> heirs, boolean hidden, String problem,
      String remedy) {
    /** Returns whether old data is misread, or not read. */
    public boolean isHarmful() {
      return List.of(Effect.RENAMED, Effect.MISREAD, Effect.MERGED, Effect.UNREADABLE).contains(effect);
    }
  }

  private static final Map<String, String> PRIMITIVES = Map.of("Byte", "byte", "Short", "short", "Integer", "int",
      "Long", "long", "Float", "float", "Double", "double", "Boolean", "boolean", "Character", "char");

  // In each list a type reads the values of those before it. FloatKeys finds the rows that a Double then misses.
  private static final List<List<String>> WIDER_KEYS =
      List.of(List.of("byte", "short", "int", "long"), List.of("float", "double"));
  private static final List<List<String>> WIDER_JSON = List.of(
      List.of("byte", "short", "int", "long", "BigInteger", "BigDecimal", "Number"),
      List.of("byte", "short", "int", "double"), List.of("float", "double", "BigDecimal", "Number"),
      List.of("char", "String"), List.of("UUID", "String"));

  private static final String ALL_NODES_FIRST = "Use it only when all nodes have this code";

  private final ActorSchema older;
  private final ActorSchema newer;
  private final boolean ordered; // the bytes are those of Codec.ordered, and no JSON
  private final Set<List<Shape>> visited = new HashSet<>();
  private final List<Finding> findings = new ArrayList<>();
  private boolean requested; // whether the data is an argument, which a request must give completely

  private ShapeComparison(ActorSchema older, ActorSchema newer, boolean ordered) {
    this.older = older;
    this.newer = newer;
    this.ordered = ordered;
  }

  /** Compares a shape of one schema with a shape of a newer one. A type that occurs twice is reported once. */
  public static List<Finding> of(ActorSchema older, Shape written, ActorSchema newer, Shape read) {
    ShapeComparison comparison = new ShapeComparison(older, newer, is(written, Container.ORDERED));
    comparison.compare(written, read, "");
    return comparison.findings;
  }

  /** Compares the shapes of a method's argument, of which a request must have each required field. */
  public static List<Finding> ofArgument(ActorSchema older, Shape written, ActorSchema newer, Shape read) {
    ShapeComparison comparison = new ShapeComparison(older, newer, false);
    comparison.requested = true;
    comparison.compare(written, read, "");
    return comparison.findings;
  }

  private void compare(Shape written, Shape read, String path) {
    if ((written instanceof Ref || read instanceof Ref) && !visited.add(List.of(written, read))) {
      return;
    }
    Shape was = older.resolve(written);
    Shape now = newer.resolve(read);
    if (was instanceof Simple && was.equals(now)) {
      return;
    } else if (takesAsItIs(now, was)) {
      if (was instanceof Fields) {
        addLossy(path, change(was, now) + ", and older code drops the fields that it lacks");
      }
      return;
    }
    if (was.equals(Shape.CUSTOM) || now.equals(Shape.CUSTOM)) {
      add(Effect.UNKNOWN, path, change(was, now) + ", which cannot be checked", "Test that old data is still read");
    } else if (takesAsItIs(was, now)) {
      add(Effect.NARROWED, path, change(was, now) + ", which may not hold all that is stored",
          "Keep the type, declare each stored field, or confirm its removal by @JsonIgnoreProperties");
    } else if (was instanceof Fields before && now instanceof Fields after) {
      compareFields(before, after, path);
    } else if (was instanceof Constants before && now instanceof Constants after) {
      compareConstants(before, after, path);
    } else if (was instanceof Tuple before && now instanceof Tuple after) {
      compareTuples(before, after, path);
    } else if (was instanceof Cases before && now instanceof Cases after
        && before.discriminator().equals(after.discriminator())) {
      compareCases(before, after, path);
    } else if (was instanceof Fields && now instanceof Cases after
        && after.discriminator().startsWith(Cases.INNER_FIELD) && after.cases().containsKey(Cases.UNMARKED)) {
      compare(written, after.cases().get(Cases.UNMARKED), path);
      addLossy(path, "older code reads each of the new subtypes as the former type");
    } else if (was instanceof MapOf before && now instanceof MapOf after) {
      compare(before.keys(), after.keys(), path + "[key]");
      merged(before.keys(), after.keys()).forEach(name -> add(Effect.MERGED, path + "[key]", "the constant " + name
          + " is read as another one, so a map that has both loses a value", "Keep both constants"));
      compare(before.values(), after.values(), path + "[]");
    } else if (was instanceof Container before && now instanceof Container after
        && (is(was, after.kind()) || is(was, Container.SET) && is(now, Container.LIST))) {
      compare(before.item(), after.item(), ordered ? path : path + "[]");
      if (is(now, Container.SET)) {
        merged(before.item(), after.item()).forEach(name -> add(Effect.UNKNOWN, path, "the constant " + name
            + " is read as another one, so a set that has both shrinks", "Keep both constants if its size counts"));
      } else if (is(was, Container.SET)) {
        addLossy(path, change(was, now) + ", and older code drops its order and its repeated items");
      }
    } else if (was instanceof Simple before && now instanceof Simple after && widens(before, after)) {
      if (!ordered && PRIMITIVES.containsKey(before.name()) && PRIMITIVES.containsValue(after.name())) {
        add(Effect.NARROWED, path, change(was, now) + ", which has no null", "Keep the type if a value may be null");
      } else if (!ordered && losesPartOf(before.name(), after.name())) {
        addLossy(path, change(was, now) + ", and older code rounds such a value, or reads null as 0");
      }
    } else if (!(was instanceof Constants constants && !isByIndex(constants) && now.equals(new Simple("String")))) {
      add(Effect.UNREADABLE, path, isReinterpreted(was, now), change(was, now), "Keep the type");
    }
  }

  /** Returns whether one type may decode the bytes of another, and give them another meaning. */
  private boolean isReinterpreted(Shape was, Shape now) {
    String from = was instanceof Simple simple ? simple.name() : "";
    String to = now instanceof Simple simple ? simple.name() : "";
    if (is(was, Container.ORDERED) || is(now, Container.ORDERED)) {
      return is(now, Container.ORDERED); // JSON is a text too, while few texts are JSON
    } else if (ordered) {
      return !(isWhole(from) && isWhole(to) || from.equals("String") && now instanceof Constants);
    }
    return was instanceof Constants constants ? isByIndex(constants)
        : (isNumber(from) || from.contains(" as ")) && (now instanceof Simple || now instanceof Constants)
            && !isNumber(to) && !to.equals("String") && !to.equals("Date");
  }

  /** Returns whether a type reads values of a wider one as others. It fails for a whole number that is too large. */
  private static boolean losesPartOf(String narrow, String wide) {
    String to = PRIMITIVES.getOrDefault(wide, wide);
    boolean gainsDigits = !to.equals(PRIMITIVES.getOrDefault(narrow, narrow)) && !narrow.equals("BigDecimal")
        && List.of("double", "BigDecimal", "Number").contains(to);
    return gainsDigits || isPrimitive(narrow) && PRIMITIVES.containsKey(wide);
  }

  private static boolean isWhole(String type) {
    return WIDER_KEYS.get(0).contains(PRIMITIVES.getOrDefault(type, type));
  }

  static boolean isPrimitive(String type) {
    return PRIMITIVES.containsValue(type);
  }

  static boolean isNumber(String type) {
    return WIDER_JSON.subList(0, 3).stream().anyMatch(types -> types.contains(PRIMITIVES.getOrDefault(type, type)));
  }

  private static boolean isByIndex(Constants shape) {
    return shape.names().stream().anyMatch(name -> name.matches(".* as \\d+"));
  }

  /** Returns the constants that an alias merges with another stored one. A remembered alias is taken to do so. */
  private List<String> merged(Shape written, Shape read) {
    if (!(older.resolve(written) instanceof Constants was && newer.resolve(read) instanceof Constants now)) {
      return List.of();
    }
    return was.names().stream().filter(name -> now.aliases().contains(name) && !now.names().contains(name))
        .filter(name -> !now.successors().containsKey(name) || was.names().stream().anyMatch(other ->
            !other.equals(name) && now.successors().getOrDefault(other, other).equals(now.successors().get(name))))
        .toList();
  }

  /** Returns whether a shape leaves its content undeclared, and can hold every value of another. */
  private static boolean takesAsItIs(Shape untyped, Shape other) {
    if (untyped.equals(new Simple("JsonObject")) || untyped.equals(new MapOf(new Simple("String"), Shape.ANY))) {
      return other instanceof Fields || other instanceof MapOf || other.equals(new Simple("JsonObject"));
    } else if (untyped.equals(new Simple("JsonArray"))) {
      return is(other, Container.LIST) || is(other, Container.SET);
    }
    return untyped.equals(Shape.BYTES) || untyped.equals(Shape.ANY) && !is(other, Container.ORDERED)
        && !is(other, Container.STREAM) && !other.equals(Shape.BYTES) && !other.equals(Shape.CUSTOM);
  }

  private static boolean is(Shape shape, String kind) {
    return shape instanceof Container container && container.kind().equals(kind);
  }

  private boolean widens(Simple was, Simple now) {
    String from = PRIMITIVES.getOrDefault(was.name(), was.name());
    String to = PRIMITIVES.getOrDefault(now.name(), now.name());
    return from.equals(to) || (ordered ? WIDER_KEYS : WIDER_JSON).stream()
        .anyMatch(types -> types.contains(from) && types.indexOf(from) < types.indexOf(to));
  }

  private void compareFields(Fields was, Fields now, String path) {
    Set<String> added = new TreeSet<>(now.fields().keySet());
    added.removeAll(now.computed());
    was.fields().keySet().stream().map(name -> readerOf(now, name)).filter(Objects::nonNull).forEach(added::remove);
    was.fields().forEach((name, shape) -> {
      // A getter that is never read may stand for a field that was renamed.
      String reader = now.computed().contains(name) && !added.isEmpty() && !now.ignored().contains(name) ? null
          : readerOf(now, name);
      if (reader != null) {
        compare(shape, now.fields().get(reader), path + "." + name);
        if (requested && now.demanded().contains(reader) && shape instanceof Simple boxed
            && PRIMITIVES.containsKey(boxed.name()) && now.fields().get(reader) instanceof Simple plain
            && isPrimitive(plain.name())) {
          addRequired(path, reader);
        }
        if (!name.equals(reader) && was.fields().keySet().stream()
            .anyMatch(other -> !other.equals(name) && reader.equals(readerOf(now, other)))) {
          add(Effect.MERGED, path, "the field " + name + " is read as " + reader + ", and so is another stored field,"
              + " so one value is lost", "Keep both fields");
        } else if (!name.equals(readerOf(was, reader))) {
          add(Effect.REDUCED, path, "the field " + name + " is now written as " + reader + ", so older code reads it as"
              + " null or 0", "If older code may still run, use " + annotation("JsonProperty", name) + " instead");
        }
      } else if (now.ignored().contains(name) || added.isEmpty()) {
        Effect effect = now.ignored().contains(name) ? Effect.CONFIRMED : Effect.REDUCED;
        findings.add(new Finding(effect, path, name, Set.of(), false,
            "the field " + name + " is gone, so older code reads it as null or 0",
            "Confirm that by " + annotation("JsonIgnoreProperties", name) + " on the class"));
        if (requested && shape instanceof Simple simple && isPrimitive(simple.name())) {
          add(Effect.REQUIRED, path, "the primitive field " + name + " is gone, so older nodes refuse the requests"
              + " of this code", "Box it in one rolling deployment, and remove it in the next");
        }
      } else {
        findings.add(new Finding(Effect.RENAMED, path, name, added, false, "the field " + name + " is gone, and the"
            + " new " + String.join(" and ", added) + " would be read as null or 0",
            "Mark a renamed field " + annotation("JsonProperty", name) + ", or confirm a removal by "
                + annotation("JsonIgnoreProperties", name) + " on the class"));
      }
    });
    was.aliases().forEach((alias, name) -> {
      String reader = readerOf(now, name);
      if (reader != null && readerOf(now, alias) == null && !now.ignored().contains(alias)) {
        findings.add(new Finding(Effect.UNREADABLE, path, alias, Set.of(reader), false,
            "the field " + name + " is no longer read by its alias " + alias, "Keep the alias, or confirm that no data"
                + " has it by " + annotation("JsonIgnoreProperties", alias) + " on the class"));
      } else if (reader != null && readerOf(now, alias) != null && !reader.equals(readerOf(now, alias))
          && name.equals(readerOf(was, alias))) {
        findings.add(new Finding(Effect.MERGED, path, alias, Set.of(), true, "what the field " + name + " has stored"
            + " as " + alias + " would be read by the field " + readerOf(now, alias),
            "Give that field another stored name"));
      }
    });
    for (String name : added) {
      if (now.required().contains(name)) {
        add(Effect.UNREADABLE, path, "the new field " + name + " is required", "Make it optional");
      } else if (findings.stream().noneMatch(each -> each.effect() == Effect.RENAMED && each.path().equals(path))) {
        if (requested && now.demanded().contains(name)) {
          addRequired(path, name);
        } else if (now.demanded().contains(name)
            && !(now.fields().get(name) instanceof Simple simple && isPrimitive(simple.name()))) {
          add(Effect.UNSET, path, "the new field " + name + " is non-null, and older data lacks it",
              "Make it @Nullable or an Optional");
        } else {
          addLossy(path, "older code drops the new field " + name);
        }
      }
    }
  }

  private void addRequired(String path, String field) {
    add(Effect.REQUIRED, path, "the field " + field + " is now required, so older callers that omit it are refused",
        "Give it a @Nullable type that is not primitive, or make it an Optional");
  }

  /** Returns the field that reads a stored name, or null. */
  static String readerOf(Fields shape, String name) {
    return shape.fields().containsKey(name) ? name : shape.ignored().contains(name) ? null : shape.aliases().get(name);
  }

  private void compareConstants(Constants was, Constants now, String path) {
    Stream.concat(was.names().stream(), was.aliases().stream()).filter(name -> !reads(now, name)).forEach(name ->
        add(Effect.UNREADABLE, path, isByIndex(was) && hasMoved(name, now), "the constant " + name + " is gone",
            ordered ? "Keep it under that name" : "Keep it, mark a renamed constant " + annotation("JsonProperty", name)
                + ", or mark its successor " + annotation("JsonAlias", name)));
    now.names().stream().filter(name -> !reads(was, name))
        .forEach(name -> addChoice(path, "constant " + name, now.hasDefault()));
  }

  /** Returns whether a constant that was stored by its index has another one. */
  private static boolean hasMoved(String name, Constants now) {
    return now.names().stream().anyMatch(each -> each.split(" ")[0].equals(name.split(" ")[0]));
  }

  private static boolean reads(Constants shape, String name) {
    return shape.names().contains(name) || shape.aliases().contains(name);
  }

  private void compareTuples(Tuple was, Tuple now, String path) {
    int count = was.names().size();
    boolean moved = was.names().stream()
        .anyMatch(name -> now.names().contains(name) && now.names().indexOf(name) != was.names().indexOf(name));
    if (moved || now.names().size() < count || ordered && now.names().size() > count) {
      add(moved ? Effect.MISREAD : Effect.UNREADABLE, path, moved, "the components " + was.names() + " are stored by"
          + " position, and have become " + now.names(), "Keep their number and order");
      return;
    }
    for (int i = 0; i < count; i++) {
      compare(was.components().get(i), now.components().get(i), path + "." + was.names().get(i));
    }
    now.names().stream().skip(count).forEach(name -> addLossy(path, "older code drops the new component " + name));
  }

  private void compareCases(Cases was, Cases now, String path) {
    was.cases().forEach((name, shape) -> {
      if (now.cases().containsKey(name)) {
        compare(shape, now.cases().get(name), path + "<" + name + ">");
      } else {
        boolean byDefault = now.cases().containsKey(Cases.UNMARKED);
        add(byDefault ? Effect.MISREAD : Effect.UNREADABLE, path, byDefault, "the subtype " + name + " is gone",
            "Keep a subtype of that stored name, or mark a renamed one " + annotation("JsonTypeName", name));
      }
    });
    now.cases().keySet().stream().filter(name -> !was.cases().containsKey(name) && !name.equals(Cases.UNMARKED))
        .forEach(name -> addChoice(path, "subtype " + name, was.cases().containsKey(Cases.UNMARKED)));
  }

  /** Adds a new constant or subtype. Older code fails to read it, and so loses nothing, unless it has a default. */
  private void addChoice(String path, String choice, boolean hasDefault) {
    if (hasDefault) {
      addLossy(path, "older code reads the new " + choice + " as its default");
    } else {
      add(Effect.EXTENDED, path, "older code cannot read the new " + choice, ALL_NODES_FIRST);
    }
  }

  private void addLossy(String path, String problem) {
    add(Effect.LOSSY, path, problem, ALL_NODES_FIRST);
  }

  private void add(Effect effect, String path, String problem, String remedy) {
    add(effect, path, false, problem, remedy);
  }

  private void add(Effect effect, String path, boolean hidden, String problem, String remedy) {
    findings.add(new Finding(effect, path, null, Set.of(), hidden, problem, remedy));
  }

  private static String annotation(String type, String name) {
    return "@" + type + "(\"" + name + "\")";
  }

  private static String change(Shape was, Shape now) {
    return "the type has changed from " + describe(was) + " to " + describe(now);
  }

  private static String describe(Shape shape) {
    return switch (shape) {
      case Simple simple -> shape.equals(Shape.CUSTOM) ? "a custom format" : simple.name();
      case Container container ->
          is(shape, Container.ORDERED) ? describe(container.item()) + " without JSON" : "a " + container.kind();
      case Cases cases -> "subtypes named by " + cases.discriminator();
      case MapOf _ -> "a map";
      case Constants _ -> "an enum";
      case Tuple tuple -> "the components " + tuple.names();
      case Fields _, Ref _ -> "an object";
    };
  }
}
