package io.borough.cluster.impl.data;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.cluster.impl.CallWarnings;
import io.borough.cluster.impl.ContextInternals;
import io.borough.cluster.impl.PartitionNames;
import io.borough.cluster.impl.value.AllowedClasses;
import io.borough.cluster.impl.value.EntryFormat;
import io.borough.cluster.impl.value.EntryFormat.Key;
import io.borough.cluster.impl.value.IgnoredFields;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/**
 * The maps and counters of a namespace. It uses Vert.x's internal classes for a promise of the caller's context, and
 * for a context that no verticle owns: the changes of one verticle must not end with another. Thread: any.
 */
public final class SharedValues {
  private final Vertx vertx;
  private final Borough borough;
  private final PartitionNames names;
  private final EntryFormat format;
  private final Supplier<UUID> ids;
  private final Context context;
  private final Set<Class<?>> keyClasses = ConcurrentHashMap.newKeySet(); // the checked ones of the allowed classes
  private final CallWarnings warnings = new CallWarnings();
  private final Map<String, CounterWriter> writers = new HashMap<>(); // of the busy counters; belongs to the context
  private volatile boolean closed;

  /** Does no I/O. */
  public SharedValues(Vertx vertx, Borough borough, PartitionNames names, AllowedClasses allowed, Supplier<UUID> ids) {
    this.vertx = vertx;
    this.borough = borough;
    this.names = names;
    this.format = new EntryFormat(allowed);
    this.ids = ids;
    this.context = ContextInternals.detached(vertx);
  }

  /** Returns the map of a name. */
  public <K, V> Future<AsyncMap<K, V>> map(String name) {
    return call(() ->
        Future.succeededFuture(new PartitionMap<>(this, borough.partition(names.of("map", name)), format)));
  }

  /** Returns the counter of a name. */
  public Future<Counter> counter(String name) {
    return call(() -> Future.succeededFuture(new PartitionCounter(this, borough.partition(names.of("counter", name)))));
  }

  /** Refuses further calls, and completes when each change of a counter has been written or has failed. */
  public Future<Void> close() {
    if (closed) {
      return Future.succeededFuture();
    }
    closed = true;
    Promise<Void> ended = ContextInternals.callersPromise(vertx);
    context.runOnContext(ignored -> Future.join(writers.values().stream().map(CounterWriter::stop).toList())
        .onComplete(all -> ended.complete()));
    return ended.future();
  }

  /** Runs a call of the API: its result, also what it throws, completes a future of the caller's context. */
  <T> Future<T> call(Supplier<Future<T>> work) {
    Promise<T> result = ContextInternals.callersPromise(vertx);
    try {
      (closed ? SharedValues.<T>refuseAsClosed() : work.get()).onComplete(result);
    } catch (RuntimeException e) {
      result.tryFail(e);
    }
    return result.future();
  }

  /** Runs a call of a map, and logs a refusal that no repetition will overcome. */
  <T> Future<T> call(Partition map, Supplier<Future<T>> work) {
    return call(() -> Future.succeededFuture().compose(none -> work.get()).andThen(result -> {
      if (result.cause() instanceof RejectedException refusal) {
        warnings.warn("A call of the shared map " + map.name(), refusal);
      }
    }));
  }

  /** Warns at the first key of a class whose equal keys may differ, because no node may ever meet two of them. */
  void checkClassOf(Key key) {
    String field = key.comparable() != null && keyClasses.add(key.comparable().getClass())
        ? IgnoredFields.find(key, format) : null;
    if (field != null) {
      warnings.warn("Equal keys of the class " + key.comparable().getClass().getTypeName(), "may differ in the field "
          + field + ", and then get two entries of a shared map. Let keys hold only what their equals compares");
    }
  }

  /** Applies a function to a counter atomically, and returns the value before. */
  Future<Long> change(Partition counter, LongUnaryOperator function) {
    return call(() -> Future.future(before -> context.runOnContext(ignored -> {
      if (closed) {
        before.handle(refuseAsClosed());
      } else {
        writers.computeIfAbsent(counter.name(),
            name -> new CounterWriter(vertx, counter, ids, () -> writers.remove(name))).add(function, before);
      }
    })));
  }

  static <T> Future<T> refuseAsClosed() {
    return Future.failedFuture(ErrorCode.STOPPED.failure("the shared data is closed"));
  }

  /** A counter that is one partition. It reads by itself, and leaves changes to its node's {@link CounterWriter}. */
  private static final class PartitionCounter implements Counter {
    private final SharedValues shared;
    private final Partition partition;

    PartitionCounter(SharedValues shared, Partition partition) {
      this.shared = shared;
      this.partition = partition;
    }

    @Override
    public Future<Long> get() {
      return shared.call(() -> partition.get(CounterState.valueKey()).map(CounterState::decode));
    }

    @Override
    public Future<Long> incrementAndGet() {
      return addAndGet(1);
    }

    @Override
    public Future<Long> getAndIncrement() {
      return getAndAdd(1);
    }

    @Override
    public Future<Long> decrementAndGet() {
      return addAndGet(-1);
    }

    @Override
    public Future<Long> addAndGet(long delta) {
      return getAndAdd(delta).map(before -> before + delta);
    }

    @Override
    public Future<Long> getAndAdd(long delta) {
      return shared.change(partition, value -> value + delta);
    }

    @Override
    public Future<Boolean> compareAndSet(long expected, long next) {
      return shared.change(partition, value -> value == expected ? next : value).map(before -> before == expected);
    }
  }
}
