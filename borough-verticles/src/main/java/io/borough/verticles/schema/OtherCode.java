package io.borough.verticles.schema;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.CallFit;
import io.borough.options.Consistency;
import io.borough.verticles.handler.Deployment.Actors;
import io.vertx.core.Future;
import java.util.function.Predicate;

/**
 * Finds whether a call that this node's actors cannot take is meant for another version of them. It asks the schemas
 * that the cluster remembers, so the answer needs no version number and no running node of that code. Thread: any.
 */
final class OtherCode {
  private OtherCode() {}

  /** Returns whether a call fits a remembered schema of actors, and not their own. Fails when none can be read. */
  static Future<Boolean> takes(RememberedSchemas schemas, Actors actors, Payload call) {
    String method = call.headers().get(ServiceActor.METHOD);
    if (method == null || !schemas.hasLevel()) {
      return Future.succeededFuture(false);
    }
    Predicate<ActorSchema> fits = CallFit.of(method, call);
    return fits == null || fits.test(actors.schema()) ? Future.succeededFuture(false)
        : schemas.of(actors.pattern(), Consistency.LINEARIZABLE).map(all -> all.stream().anyMatch(fits));
  }
}
