package io.borough.verticles.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.borough.impl.schema.ActorSchema;
import io.borough.impl.schema.ActorSchemas;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/** An actor whose state a test declares. */
final class Declaring extends PartitionActor {
  static ActorSchema valueOf(Class<?> type) {
    return new Declaring().value("v", Codec.of(type)).schema();
  }

  Declaring value(String name, Codec<?> codec) {
    declareValue(name, codec, null);
    return this;
  }

  Declaring table(String name, Class<?> keys, Class<?> values) {
    declareTable(name, keys, values);
    return this;
  }

  ActorSchema schema() {
    return stored(this);
  }

  /** Returns an actor's schema, which must survive being stored. */
  static ActorSchema stored(PartitionActor actor) {
    ActorSchema schema = ActorSchemas.of(actor, new DeploymentOptions());
    assertThat(SchemaJson.readActor(new JsonObject(SchemaJson.write(schema).encode()))).isEqualTo(schema);
    return schema;
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    throw new AssertionError("a schema calls no actor");
  }
}
