package io.borough.verticles.kit.history;

import io.borough.error.UnknownOutcomeException;
import io.borough.verticles.kit.history.Operation.Kind;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/** What clients did, in the order of one clock, which counts their calls and answers. Any thread. */
public final class History {

  private final Map<Long, Operation> operations = new ConcurrentSkipListMap<>(); // by their beginning
  private final AtomicLong clock = new AtomicLong();

  /** Makes a read, and records it if it succeeds. */
  public <T> Future<T> read(String key, Supplier<Future<T>> call, Function<T, String> value) {
    long from = clock.incrementAndGet();
    return call.get().map(seen -> {
      operations.put(from,
          new Operation(key, Kind.READ, null, value.apply(seen), false, from, clock.incrementAndGet()));
      return seen;
    });
  }

  /**
   * Makes a write, whose outcome is unknown until it is answered. One that surely did not happen is left out.
   *
   * @param call completes with whether the write was applied
   */
  public Future<Boolean> write(String key, Kind kind, String expected, String value, Supplier<Future<Boolean>> call) {
    long from = clock.incrementAndGet();
    operations.put(from, new Operation(key, kind, expected, value, false, from, Operation.NEVER));
    return call.get().andThen(done -> {
      if (done.succeeded()) {
        operations.put(from, new Operation(key, kind, expected, value, done.result(), from, clock.incrementAndGet()));
      } else if (!(done.cause() instanceof UnknownOutcomeException)) {
        operations.remove(from);
      }
    });
  }

  public List<Operation> operations() {
    return List.copyOf(operations.values());
  }

  /** How many operations nobody knows the outcome of. */
  public long unknown() {
    return operations.values().stream().filter(Operation::isUnknown).count();
  }
}
