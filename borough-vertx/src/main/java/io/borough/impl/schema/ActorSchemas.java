package io.borough.impl.schema;

import io.borough.PartitionActor;
import io.borough.codec.Codec;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.schema.ActorSchema.Signature;
import io.borough.impl.schema.Shape.Constants;
import io.borough.impl.schema.Shape.Container;
import io.borough.impl.schema.Shape.MapOf;
import io.borough.impl.schema.Shape.Simple;
import io.borough.impl.schema.Shape.Tuple;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.service.StreamTypes;
import io.borough.impl.spi.NamedTimers;
import io.borough.options.ActorOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the schema of a deployment, from one actor that is never activated. Thread: one that may block. */
public final class ActorSchemas {
  /** The name of the value of {@link #ofValue}. */
  static final String ONLY_VALUE = "value";

  private final Map<String, Shape> types = new TreeMap<>();
  private JsonShapes json; // null until needed, since an application may lack jackson-databind

  private ActorSchemas() {}

  /** Creates one actor and returns its schema. Throws what the supplier throws. */
  public static ActorSchema of(Supplier<? extends PartitionActor> actors, DeploymentOptions options) {
    return of(ActorCalls.deployable(actors.get()), options);
  }

  /** Returns the schema of an actor as the application's supplier has made it, and ends its declarations. */
  public static ActorSchema of(PartitionActor actor, DeploymentOptions options) {
    return new ActorSchemas().describe(actor, options instanceof ActorOptions actors ? actors.getVersion() : 0);
  }

  /** Returns a schema whose methods are the tasks of some interfaces, by their stored names. */
  public static ActorSchema ofTasks(Stream<Map<String, List<ActorCalls.ServedMethod>>> interfaces) {
    Map<String, List<ActorCalls.ServedMethod>> sorted = new TreeMap<>();
    interfaces.forEach(sorted::putAll);
    ActorSchemas schemas = new ActorSchemas();
    Map<String, List<Signature>> methods = new TreeMap<>();
    sorted.forEach((name, overloads) ->
        methods.put(name, overloads.stream().map(each -> schemas.signatureOf(name, each)).toList()));
    return new ActorSchema(0, false, Map.of(), Map.of(), methods, schemas.types);
  }

  /** Returns a schema with one value, which is stored as JSON. */
  static ActorSchema ofValue(Type type) {
    ActorSchemas schemas = new ActorSchemas();
    return new ActorSchema(0, false, Map.of(ONLY_VALUE, schemas.ofJson(type, ONLY_VALUE)), Map.of(), Map.of(),
        schemas.types);
  }

  /** Visits everything in the order of its names, because a type is named after its first use. */
  private ActorSchema describe(PartitionActor actor, int version) {
    Map<String, Shape> values = new TreeMap<>();
    Map<String, MapOf> tables = new TreeMap<>();
    for (ActorCalls.DeclaredState state : ActorCalls.stateOf(actor)) {
      Shape stored = ofCodec(state.values(), state.name());
      if (state.keys() == null) {
        values.put(state.name(), stored);
      } else {
        tables.put(state.name(), new MapOf(ofCodec(state.keys(), state.name() + " key"), stored));
      }
    }
    Map<String, List<Signature>> methods = new TreeMap<>();
    for (ActorCalls.ServedMethod method : ActorCalls.methodsOf(actor)) {
      methods.computeIfAbsent(method.name(), name -> new ArrayList<>()).add(signatureOf(method.name(), method));
    }
    NamedTimers.declaredBy(actor).forEach(name -> methods.putIfAbsent(name, ActorSchema.TIMER));
    return new ActorSchema(version, ActorCalls.migrates(actor), values, tables, methods, types);
  }

  private Signature signatureOf(String name, ActorCalls.ServedMethod method) {
    List<Shape> arguments = new ArrayList<>();
    for (Type argument : method.arguments()) {
      arguments.add(ofJson(argument, name + "(" + (arguments.size() + 1) + ")"));
    }
    return new Signature(arguments, ofResult(method.result(), name + "()"), method.internal());
  }

  private Shape ofResult(Type type, String place) {
    if (type instanceof ParameterizedType stream && StreamTypes.isStream(stream)) {
      Type item = stream.getActualTypeArguments()[0];
      return new Container(Container.STREAM, item == Buffer.class ? Shape.BYTES : ofJson(item, place));
    }
    return ofJson(type, place);
  }

  private Shape ofCodec(Codec<?> codec, String place) {
    Type type = StateCodecs.typeOf(codec);
    if (type == null) {
      return Shape.CUSTOM;
    } else if (codec.contentType().equals(Codec.json().contentType())) {
      return ofJson(type, place);
    }
    return type == Buffer.class ? Shape.BYTES : new Container(Container.ORDERED, ofOrdered((Class<?>) type));
  }

  private static Shape ofOrdered(Class<?> type) {
    if (type.isEnum()) { // Jackson's annotations have no effect on a key
      return new Constants(Stream.of(type.getEnumConstants()).map(constant -> ((Enum<?>) constant).name())
          .collect(Collectors.toCollection(TreeSet::new)), Set.of());
    } else if (type.isRecord()) {
      return new Tuple(Stream.of(type.getRecordComponents()).map(RecordComponent::getName).toList(),
          Stream.of(type.getRecordComponents()).map(each -> ofOrdered(each.getType())).toList());
    }
    return type == Buffer.class ? Shape.BYTES : new Simple(type.getSimpleName());
  }

  private Shape ofJson(Type type, String place) {
    if (type == Void.class || type == JsonObject.class || type == JsonArray.class) {
      return new Simple(((Class<?>) type).getSimpleName());
    } else if (json == null) {
      json = JsonShapes.remembered(types);
    }
    return json.of(type, place);
  }
}
