package io.borough.verticles.kit.history;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.options.RequestOptions;
import io.borough.verticles.kit.history.Operation.Kind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Random;

/** One key as a client reaches it through a node. All operations are recorded in a history. Any thread. */
public record Register(Borough node, String partition, String key, History history) {

  /** Reads, puts, compares or deletes the key. The value must be new. */
  public Future<?> useDirectly(Random random, String value) {
    Partition direct = node.partition(partition);
    Buffer name = Buffer.buffer(key);
    int choice = random.nextInt(20);
    if (choice < 8) {
      return read().map(Register::text);
    } else if (choice < 14) {
      return history.write(key, Kind.PUT, null, value, () -> direct.put(name, Buffer.buffer(value)).map(true));
    } else if (choice < 15) {
      return history.write(key, Kind.DELETE, null, null, () -> direct.delete(name).map(true));
    }
    return read().compose(seen -> history.write(key, Kind.COMPARE, text(seen), value, () ->
        direct.compareAndPut(name, Buffer.buffer(value), seen == null ? 0 : seen.revision()).map(true)
            .recover(cause -> Failures.of(cause).code() == ErrorCode.REVISION_MISMATCH
                ? Future.succeededFuture(false) : Future.failedFuture(cause))));
  }

  /** Has the partition's {@link RegisterActor} read, put or compare the key. The value must be new. */
  public Future<?> useByActor(Random random, String value) {
    int choice = random.nextInt(20);
    return choice < 8 ? readByActor() : choice < 14 ? turn(Kind.PUT, null, value)
        : readByActor().compose(seen -> turn(Kind.COMPARE, seen, value));
  }

  public Future<Entry> read() {
    return history.read(key, () -> node.partition(partition).getEntry(Buffer.buffer(key)), Register::text);
  }

  private static String text(Entry entry) {
    return entry == null ? null : entry.value().toString();
  }

  private Future<String> readByActor() {
    return history.read(key, () -> ask(null, new RequestOptions().setRead(true)), value -> value);
  }

  private Future<Boolean> turn(Kind kind, String expected, String value) {
    RequestOptions options = new RequestOptions();
    if (kind == Kind.COMPARE) {
      options.addHeader("expected", String.valueOf(expected));
    }
    return history.write(key, kind, expected, value, () -> ask(value, options).map(Boolean::valueOf));
  }

  private Future<String> ask(String body, RequestOptions options) {
    return node.request(partition, Payload.of(body), options.addHeader("key", key)).map(Payload::body);
  }
}
