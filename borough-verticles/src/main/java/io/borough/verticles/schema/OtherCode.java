package io.borough.verticles.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.codec.JsonValues;
import io.borough.impl.message.FeedMessages.FeedScope;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.CallFit;
import io.borough.impl.schema.SchemaJson;
import io.borough.impl.topology.Feature;
import io.borough.options.Consistency;
import io.borough.verticles.handler.Deployment.Actors;
import io.vertx.core.Future;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds whether a call that this node's actors cannot take is meant for another version of them. It asks the schemas
 * that the cluster remembers, so the answer needs no version number and no running node of that code. Thread: any.
 */
final class OtherCode {
  private static final long CALL_MS = 2_000;

  private final SchemaHost host;
  private final SchemaStore store;
  private final Map<String, Remembered> remembered = new ConcurrentHashMap<>(); // by this node's patterns

  /** The schemas of a pattern, read at or after a revision of its history. */
  private record Remembered(long revision, List<ActorSchema> schemas) {}

  OtherCode(SchemaHost host) {
    this.host = host;
    this.store = new SchemaStore(host.cluster().partition(FeedScope.SCHEMA_PARTITION, CALL_MS));
  }

  /** Returns whether a call fits a remembered schema of actors, and not their own. Fails when none can be read. */
  Future<Boolean> takes(Actors actors, Payload call) {
    String method = call.headers().get(ServiceActor.METHOD);
    if (method == null || !Feature.SCHEMAS.isAvailable(host.routes().featureLevel())) {
      return Future.succeededFuture(false);
    }
    JsonNode arguments = argumentsOf(call.rawBody());
    return arguments == null || CallFit.takes(actors.schema(), method, arguments) ? Future.succeededFuture(false)
        : schemasOf(actors.pattern()).map(all -> all.stream().anyMatch(each -> CallFit.takes(each, method, arguments)));
  }

  /** Returns an array, or null for a body that no service reads. */
  private static JsonNode argumentsOf(Object body) {
    Type[] types = new Type[Math.max(0, JsonValues.count(body))];
    Arrays.fill(types, JsonNode.class);
    ArrayNode arguments = JsonNodeFactory.instance.arrayNode();
    try {
      Arrays.stream(JsonValues.fromBody(body, types)).map(JsonNode.class::cast).forEach(arguments::add);
      return arguments;
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Reads the history each time: new code may have been accepted just before it sent the call. */
  private Future<List<ActorSchema>> schemasOf(String pattern) {
    return store.history(pattern, Consistency.LINEARIZABLE).compose(history -> {
      Remembered known = remembered.get(pattern);
      return known != null && known.revision() == history.revision() ? Future.succeededFuture(known.schemas())
          : store.read(pattern, SchemaJson::readActor)
              .onSuccess(schemas -> remembered.put(pattern, new Remembered(history.revision(), schemas)));
    });
  }
}
