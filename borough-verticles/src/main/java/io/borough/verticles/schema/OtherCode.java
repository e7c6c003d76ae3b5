package io.borough.verticles.schema;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.impl.message.FeedMessages.FeedScope;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.CallFit;
import io.borough.impl.schema.SchemaJson;
import io.borough.impl.topology.Feature;
import io.borough.options.Consistency;
import io.borough.verticles.handler.Deployment.Actors;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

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
    Predicate<ActorSchema> fits = CallFit.of(method, call);
    return fits == null || fits.test(actors.schema()) ? Future.succeededFuture(false)
        : schemasOf(actors.pattern()).map(all -> all.stream().anyMatch(fits));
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
