package io.borough.impl.schema;

import com.fasterxml.jackson.databind.JavaType;
import io.borough.impl.schema.Shape.Ref;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The named schemas of one document. A name depends on which other types there are, so all references to a schema are
 * one object, which gets its target at the end.
 */
final class SchemaComponents {
  static final String PATH = "#/components/schemas/";

  private static final String NO_NAME = "[^A-Za-z0-9._]";

  private final Map<Ref, Component> components = new LinkedHashMap<>();
  private final Map<JsonObject, JsonObject> targets = new IdentityHashMap<>(); // by their references
  private final List<Runnable> mappings = new ArrayList<>(); // each fills a discriminator, once the names are final

  /** The way in which a value travels. */
  enum Direction { ARGUMENT, RESULT }

  /** A schema of a type, or of its variant if that name is not empty. */
  private record Component(JavaType type, String variant, Map<Direction, JsonObject> references) {}

  /** Returns the reference to a type's schema, which is made at its first use. */
  JsonObject refer(Ref shape, JavaType type, Direction direction, Supplier<JsonObject> schema) {
    return refer(shape, type, "", direction, schema);
  }

  private JsonObject refer(Ref shape, JavaType type, String variant, Direction direction, Supplier<JsonObject> schema) {
    Map<Direction, JsonObject> references = components
        .computeIfAbsent(shape, absent -> new Component(type, variant, new EnumMap<>(Direction.class))).references();
    if (!references.containsKey(direction)) {
      JsonObject reference = JsonObject.of("$ref", shape.name());
      references.put(direction, reference); // first, because the type may contain itself
      targets.put(reference, schema.get());
    }
    return references.get(direction);
  }

  /** Returns the reference to a variant with its name. The variant's class has no name where it is declared itself. */
  JsonObject referToVariant(Ref union, JavaType type, String name, Direction direction, Supplier<JsonObject> schema) {
    return refer(new Ref(union.name() + " as " + name), type, name.replaceAll(NO_NAME, "_"), direction, schema);
  }

  /** Returns the schema of a union, whose field names one of these references. */
  JsonObject oneOf(String field, Map<String, JsonObject> variants) {
    JsonObject mapping = new JsonObject();
    mappings.add(() -> variants.forEach((name, reference) -> mapping.put(name, reference.getString("$ref"))));
    return JsonObject.of("oneOf", new JsonArray(List.copyOf(variants.values())),
        "discriminator", JsonObject.of("propertyName", field, "mapping", mapping));
  }

  /** Returns the alternatives that a schema allows, none of which is a reference. */
  List<JsonObject> alternativesOf(JsonObject schema) {
    return alternativesOf(schema, new HashSet<>()).toList();
  }

  private Stream<JsonObject> alternativesOf(JsonObject schema, Set<String> followed) {
    if (targets.containsKey(schema)) {
      return followed.add(schema.getString("$ref")) ? alternativesOf(targets.get(schema), followed) : Stream.empty();
    }
    JsonArray alternatives = schema.getJsonArray("anyOf", schema.getJsonArray("oneOf"));
    return alternatives == null ? Stream.of(schema)
        : alternatives.stream().flatMap(each -> alternativesOf((JsonObject) each, followed));
  }

  /** Names the schemas, and returns them together with the given ones, whose names are taken. */
  JsonObject finish(Map<String, JsonObject> given) {
    Set<String> taken = new HashSet<>(given.keySet());
    Map<String, Set<JavaType>> namesakes = components.values().stream().map(Component::type)
        .collect(Collectors.groupingBy(type -> nameOf(type, false), Collectors.toSet()));
    for (Component each : components.values()) {
      String simple = nameOf(each.type(), false);
      boolean collides = namesakes.get(simple).size() > 1 || given.containsKey(simple);
      String name = take((collides ? nameOf(each.type(), true) : simple) + each.variant(), taken);
      each.references().values().forEach(reference -> reference.put("$ref", PATH + name));
    }
    boolean renamed;
    do { // a new name makes the schemas differ that refer to it
      renamed = false;
      for (Component each : components.values()) {
        JsonObject argument = each.references().get(Direction.ARGUMENT);
        JsonObject result = each.references().get(Direction.RESULT);
        if (argument != null && argument.equals(result) && !targets.get(argument).equals(targets.get(result))) {
          argument.put("$ref", PATH + take(nameOf(result) + "Input", taken));
          renamed = true;
        }
      }
    } while (renamed);
    mappings.forEach(Runnable::run);
    Map<String, Object> schemas = new TreeMap<>(given);
    components.values().forEach(each ->
        each.references().values().forEach(reference -> schemas.put(nameOf(reference), targets.get(reference))));
    return new JsonObject(schemas);
  }

  private static String take(String wanted, Set<String> taken) {
    String name = wanted;
    for (int number = 2; !taken.add(name); number++) {
      name = wanted + number;
    }
    return name;
  }

  private static String nameOf(JsonObject reference) {
    return reference.getString("$ref").substring(PATH.length());
  }

  /** Returns a name such as {@code PageOfItem}, of the characters that OpenAPI allows. */
  private static String nameOf(JavaType type, boolean qualified) {
    if (type.isArrayType()) {
      return "ArrayOf" + nameOf(type.getContentType(), qualified);
    }
    String name = (qualified ? type.getRawClass().getName().replace('$', '.') : type.getRawClass().getSimpleName())
        .replaceAll(NO_NAME, "_");
    return !type.hasGenericTypes() ? name : type.getBindings().getTypeParameters().stream()
        .map(each -> nameOf(each, qualified)).collect(Collectors.joining("And", name + "Of", ""));
  }
}
