package io.borough.verticles.schema;

import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.ActorSchema.Signature;
import io.borough.impl.schema.Shape;
import io.borough.impl.schema.Shape.Cases;
import io.borough.impl.schema.Shape.Constants;
import io.borough.impl.schema.Shape.Container;
import io.borough.impl.schema.Shape.Fields;
import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.Shape.Ref;
import io.borough.impl.schema.Shape.Simple;
import io.borough.impl.schema.Shape.Tuple;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The stored format of schemas. Equal schemas have the same text: names are sorted, and empty parts are left out.
 *
 * <p>The readers throw {@link IllegalArgumentException} for a later format, and for JSON that is no schema.
 */
public final class SchemaJson {
  private static final int FORMAT = 1;
  private static final String REF = "#";
  private static final List<String> CONTAINERS =
      List.of(Container.LIST, Container.SET, Container.STREAM, Container.ORDERED);

  private final Set<String> typeNames;

  private SchemaJson(Set<String> typeNames) {
    this.typeNames = typeNames;
  }

  /** Returns the JSON of an application's schema. */
  public static JsonObject write(AppSchema schema) {
    JsonObject json = JsonObject.of("format", FORMAT, "actors", object(schema.actors(), SchemaJson::actorJson),
        "tasks", array(schema.tasks()));
    return schema.taskTypes().equals(ActorSchema.EMPTY) ? json : json.put("taskTypes", actorJson(schema.taskTypes()));
  }

  /** Returns the JSON of one deployment's schema. */
  public static JsonObject write(ActorSchema schema) {
    return JsonObject.of("format", FORMAT).mergeIn(actorJson(schema));
  }

  private static JsonObject actorJson(ActorSchema schema) {
    return withoutEmptyParts(JsonObject.of("version", schema.version(), "migrates", schema.migrates(),
        "values", object(schema.values(), SchemaJson::json), "tables", object(schema.tables(), SchemaJson::json),
        "methods", object(schema.methods(), overloads -> array(overloads, each ->
            JsonObject.of("arguments", array(each.arguments(), SchemaJson::json), "result", json(each.result())))),
        "types", object(schema.types(), SchemaJson::json)));
  }

  /** Returns a text or a JSON object. */
  private static Object json(Shape shape) {
    return switch (shape) {
      case Simple simple -> simple.name();
      case Ref ref -> REF + ref.name();
      case Container container -> JsonObject.of(container.kind(), json(container.item()));
      case MapOf map -> JsonObject.of("keys", json(map.keys()), "values", json(map.values()));
      case Tuple tuple -> JsonObject.of("components", array(tuple.components(), SchemaJson::json),
          "names", array(tuple.names(), name -> name));
      case Cases cases ->
          JsonObject.of("mark", cases.discriminator(), "cases", object(cases.cases(), SchemaJson::json));
      case Constants constants -> withoutEmptyParts(
          JsonObject.of("constants", array(constants.names()), "aliases", array(constants.aliases())));
      case Fields fields -> withoutEmptyParts(JsonObject.of("fields", object(fields.fields(), SchemaJson::json),
          "aliases", object(fields.aliases(), name -> name), "required", array(fields.required()),
          "ignored", array(fields.ignored())));
    };
  }

  /** Keeps the first part, which tells what the object is. */
  private static JsonObject withoutEmptyParts(JsonObject json) {
    json.fieldNames().stream().skip(1)
        .filter(name -> List.of(new JsonObject(), new JsonArray(), false).contains(json.getValue(name))).toList()
        .forEach(json::remove);
    return json;
  }

  private static <T> JsonObject object(Map<String, T> map, Function<T, ?> write) {
    JsonObject json = new JsonObject();
    new TreeMap<>(map).forEach((name, value) -> json.put(name, write.apply(value)));
    return json;
  }

  private static JsonArray array(Set<String> names) {
    return array(new TreeSet<>(names), name -> name);
  }

  private static <T> JsonArray array(Collection<T> items, Function<T, ?> write) {
    return new JsonArray(items.stream().map(write).toList());
  }

  /** Reads what {@link #write(AppSchema)} has written. */
  public static AppSchema readApp(JsonObject json) {
    JsonObject parts = only(withoutFormat(json), "actors", "tasks", "taskTypes");
    as(JsonObject.class, parts.getValue("actors"));
    return new AppSchema(map(parts, "actors", actor -> actor(as(JsonObject.class, actor))), names(parts, "tasks"),
        parts.containsKey("taskTypes") ? actor(as(JsonObject.class, parts.getValue("taskTypes"))) : ActorSchema.EMPTY);
  }

  /** Reads what {@link #write(ActorSchema)} has written. */
  public static ActorSchema readActor(JsonObject json) {
    return actor(withoutFormat(json));
  }

  private static JsonObject withoutFormat(JsonObject json) {
    JsonObject rest = json.copy();
    int format = as(Integer.class, rest.remove("format"));
    require(format == FORMAT,
        "the format " + format + ", and this version of Borough reads the format " + FORMAT);
    return rest;
  }

  private static ActorSchema actor(JsonObject json) {
    only(json, "version", "migrates", "values", "tables", "methods", "types");
    SchemaJson reader = new SchemaJson(map(json, "types", type -> type).keySet());
    Map<String, Shape> types = map(json, "types", reader::shape);
    require(types.values().stream().noneMatch(Ref.class::isInstance), "a type that is only a reference");
    return new ActorSchema(as(Integer.class, json.getValue("version")),
        as(Boolean.class, json.getValue("migrates", false)), map(json, "values", reader::shape),
        map(json, "tables", table -> as(MapOf.class, reader.shape(table))),
        map(json, "methods", overloads -> list(overloads, reader::signature)), types);
  }

  private Signature signature(Object value) {
    JsonObject json = as(JsonObject.class, value);
    return new Signature(list(json.getValue("arguments"), this::shape), shape(json.getValue("result")));
  }

  private Shape shape(Object value) {
    if (value instanceof String name) {
      require(!name.startsWith(REF) || typeNames.contains(name.substring(1)), "no type " + name);
      return name.startsWith(REF) ? new Ref(name.substring(1)) : new Simple(name);
    }
    JsonObject json = as(JsonObject.class, value);
    if (json.containsKey("fields")) {
      only(json, "fields", "aliases", "required", "ignored");
      Fields fields = new Fields(map(json, "fields", this::shape), map(json, "aliases", SchemaJson::text),
          names(json, "required"), names(json, "ignored"));
      require(fields.fields().keySet().containsAll(fields.aliases().values()), "an alias without a field");
      return fields;
    } else if (json.containsKey("constants")) {
      return new Constants(names(only(json, "constants", "aliases"), "constants"), names(json, "aliases"));
    } else if (json.containsKey("cases")) {
      return new Cases(text(json.getValue("mark")), map(json, "cases", this::shape));
    } else if (json.containsKey("components")) {
      Tuple tuple =
          new Tuple(list(json.getValue("names"), SchemaJson::text), list(json.getValue("components"), this::shape));
      require(tuple.names().size() == tuple.components().size(), "another number of names than of components");
      return tuple;
    }
    for (String kind : CONTAINERS) {
      if (json.containsKey(kind)) {
        return new Container(kind, shape(json.getValue(kind)));
      }
    }
    return new MapOf(shape(only(json, "keys", "values").getValue("keys")), shape(json.getValue("values")));
  }

  private static <T> Map<String, T> map(JsonObject json, String part, Function<Object, T> read) {
    Map<String, T> map = new TreeMap<>();
    as(JsonObject.class, json.getValue(part, new JsonObject()))
        .forEach(entry -> map.put(entry.getKey(), read.apply(entry.getValue())));
    return map;
  }

  private static Set<String> names(JsonObject json, String part) {
    return new TreeSet<>(list(json.getValue(part, new JsonArray()), SchemaJson::text));
  }

  private static <T> List<T> list(Object array, Function<Object, T> read) {
    return as(JsonArray.class, array).stream().map(read).toList();
  }

  private static String text(Object value) {
    return as(String.class, value);
  }

  /** Refuses other parts: one with a damaged name would be read as empty, and then nothing would differ from it. */
  private static JsonObject only(JsonObject json, String... parts) {
    json.fieldNames().forEach(name -> require(List.of(parts).contains(name), "the unknown part " + name));
    return json;
  }

  private static <T> T as(Class<T> type, Object value) {
    if (!type.isInstance(value)) {
      throw new IllegalArgumentException(
          "the schema has " + value + " in place of a value of the type " + type.getSimpleName());
    }
    return type.cast(value);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException("the schema has " + otherwise);
    }
  }
}
