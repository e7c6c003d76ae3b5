package io.borough.junit5;

import io.borough.Borough;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Table;
import io.borough.Turn;
import io.borough.Value;
import io.borough.codec.Codec;
import io.borough.options.ActorOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.BiFunction;
import java.util.function.Function;

/** An actor with one value and one table, whose names, types and migration a test chooses. */
final class Orders<T, K> extends PartitionActor {
  final Value<T> order;
  final Table<K, T> rows;
  private final BiFunction<Orders<T, K>, Migration, Future<Boolean>> migration;

  record Price(long cents) {}

  record Renamed(long priceCents, String note) {}

  /** The code of one version. */
  record Code<T, K>(int version, String name, Class<T> type, Class<K> keys,
      BiFunction<Orders<T, K>, Migration, Future<Boolean>> migration) implements Function<Borough, Future<?>> {
    Code<T, K> migrating(BiFunction<Orders<T, K>, Migration, Future<Boolean>> step) {
      return new Code<>(version, name, type, keys, step);
    }

    Code<T, K> named(String value) {
      return new Code<>(version, value, type, keys, migration);
    }

    Future<?> at(String pattern, Borough node) {
      return node.deployActor(pattern, () -> new Orders<>(this), new ActorOptions().setVersion(version));
    }

    @Override
    public Future<?> apply(Borough node) {
      return at("order/*", node);
    }
  }

  private Orders(Code<T, K> code) {
    order = declareValue(code.name(), code.type(), null);
    rows = declareTable("rows", code.keys(), code.type());
    migration = code.migration();
  }

  /** Returns a version whose migration changes nothing. */
  static <T> Code<T, Long> of(int version, Class<T> type) {
    return of(version, type, Long.class);
  }

  static <T, K> Code<T, K> of(int version, Class<T> type, Class<K> keys) {
    return new Code<>(version, "order", type, keys, (actor, step) -> Future.succeededFuture(true));
  }

  static void store(Borough borough, String partition, String json) {
    borough.partition(partition).put(Buffer.buffer(":order"), Buffer.buffer(json)).await();
  }

  static <K> Buffer rowKey(Class<K> type, K key) {
    return Buffer.buffer(":rows/").appendBuffer(Codec.ordered(type).encode(key));
  }

  /** Returns the value as the actor reads it. */
  static String read(Borough borough, String partition) {
    return borough.request(partition, Payload.of("")).await().body().toString();
  }

  @Override
  protected Future<Boolean> migrateState(Migration step) {
    return migration.apply(this, step);
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    return Future.succeededFuture(Payload.of(String.valueOf(order.get())));
  }
}
