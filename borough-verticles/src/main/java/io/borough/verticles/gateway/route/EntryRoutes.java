package io.borough.verticles.gateway.route;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.http.blob.EntityTags;
import io.borough.options.ReadOptions;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.HttpResponses;
import io.borough.verticles.gateway.connection.Preconditions;
import io.borough.verticles.gateway.flow.BodyReader;
import io.borough.verticles.gateway.flow.HeldResponses;
import io.borough.verticles.gateway.flow.LargeReads;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** The routes of single entries, of clearing a range, and of a partition's state. */
public final class EntryRoutes {
  private static final String OCTET_STREAM = "application/octet-stream";

  private final GatewayNode node;
  private final BodyReader bodies;
  private final LargeReads reads;
  private final HeldResponses responses;
  private final long maxValueBytes;

  public EntryRoutes(GatewayNode node, BodyReader bodies, LargeReads reads, HeldResponses responses,
      long maxValueBytes) {
    this.node = node;
    this.bodies = bodies;
    this.reads = reads;
    this.responses = responses;
    this.maxValueBytes = maxValueBytes;
  }

  void get(HttpExchange exchange, PartitionRoutes.Target target) {
    ReadOptions options = new ReadOptions().setConsistency(target.parameters().consistency());
    target.parameters().end();
    Preconditions conditions = Preconditions.ofRead(exchange.request().headers());
    reads
        .run(exchange, target.partition(), List.of(target.key()),
            () -> partition(exchange, target).getEntry(target.key(), options.setTimeoutMs(exchange.remainingMs())),
            entry -> entry == null ? 0 : entry.value().length())
        .onSuccess(entry -> found(exchange, conditions, entry))
        .onFailure(exchange::fail);
  }

  private void found(HttpExchange exchange, Preconditions conditions, Entry entry) {
    if (!exchange.isOpen()) {
      return;
    }
    if (entry == null) {
      exchange.fail(ErrorCode.NOT_FOUND.failure("there is no such key"));
      return;
    }
    if (entry.expiresAt() != null) {
      exchange.response().putHeader(HttpResponses.EXPIRES, entry.expiresAt().toString());
    }
    if (!conditions.decide(exchange, entry.revision())) {
      responses.send(exchange, OCTET_STREAM, entry.value());
    }
  }

  void put(HttpExchange exchange, PartitionRoutes.Target target) {
    Duration ttl = target.parameters().ttl();
    target.parameters().end();
    Preconditions conditions = Preconditions.ofWrite(exchange.request().method(), exchange.request().headers());
    bodies
        .write(exchange, maxValueBytes, ErrorCode.VALUE_TOO_LARGE, value -> {
          exchange.mayWrite();
          Partition partition = partition(exchange, target);
          Buffer key = target.key();
          return ttl == null
              ? write(exchange, conditions, partition, key, () -> partition.put(key, value),
                  revision -> partition.compareAndPut(key, value, revision))
              : write(exchange, conditions, partition, key, () -> partition.put(key, value, ttl),
                  revision -> partition.compareAndPut(key, value, revision, ttl));
        })
        .onSuccess(revision -> {
          if (exchange.isOpen()) {
            exchange.response().putHeader(HttpHeaders.ETAG, EntityTags.of(exchange.clusterId(), revision));
            written(exchange, revision);
          }
        })
        .onFailure(exchange::fail);
  }

  void delete(HttpExchange exchange, PartitionRoutes.Target target) {
    target.parameters().end();
    Preconditions conditions = Preconditions.ofWrite(exchange.request().method(), exchange.request().headers());
    exchange.mayWrite();
    Partition partition = partition(exchange, target);
    write(exchange, conditions, partition, target.key(), () -> partition.delete(target.key()),
        revision -> partition.compareAndDelete(target.key(), revision))
        .onSuccess(revision -> written(exchange, revision))
        .onFailure(exchange::fail);
  }

  /** Writes with the request's condition, which the shard's leader checks when it applies the write. */
  private static Future<Long> write(HttpExchange exchange, Preconditions conditions, Partition partition, Buffer key,
      Supplier<Future<Long>> unconditional, LongFunction<Future<Long>> expecting) {
    if (conditions.isNone()) {
      return unconditional.get();
    }
    OptionalLong expected = conditions.expected(exchange.clusterId());
    if (expected.isPresent()) {
      return expecting.apply(expected.getAsLong());
    }
    // several tags, or one that may be of another cluster: only the current revision can match
    return partition.getEntry(key).compose(entry -> {
      long current = entry == null ? 0 : entry.revision();
      return current > 0 && conditions.ifMatch().hasRevision(exchange.clusterId(), current) ? expecting.apply(current)
          : Future.failedFuture(mismatch(current));
    });
  }

  private static BoroughException mismatch(long current) {
    return ErrorCode.mismatch(current, current == 0 ? "the key is absent" : "the key has revision " + current);
  }

  void clear(HttpExchange exchange, PartitionRoutes.Target target) {
    KeyRange range = target.parameters().range(target.parameters().encoding());
    target.parameters().end();
    exchange.mayWrite();
    partition(exchange, target).clear(range)
        .onSuccess(revision -> written(exchange, revision))
        .onFailure(exchange::fail);
  }

  void info(HttpExchange exchange, PartitionRoutes.Target target) {
    target.parameters().end();
    partition(exchange, target).info()
        .onSuccess(info -> {
          if (exchange.isOpen()) {
            HttpResponses.json(exchange.request(), 200, info.toJson().toBuffer());
          }
        })
        .onFailure(exchange::fail);
  }

  void drop(HttpExchange exchange, PartitionRoutes.Target target) {
    target.parameters().end();
    exchange.mayWrite();
    partition(exchange, target).drop()
        .onSuccess(revision -> written(exchange, revision))
        .onFailure(exchange::fail);
  }

  static void written(HttpExchange exchange, long revision) {
    if (exchange.isOpen()) {
      exchange.response().putHeader(HttpResponses.REVISION, Long.toString(revision));
      HttpResponses.empty(exchange.request(), 204);
    }
  }

  private Partition partition(HttpExchange exchange, PartitionRoutes.Target target) {
    return node.partition(target.partition(), exchange.remainingMs());
  }
}
