package io.borough.cluster;

import io.borough.Borough;
import io.borough.cluster.impl.ClockAndIds;
import io.borough.cluster.impl.PartitionNames;
import io.borough.cluster.impl.data.SharedValues;
import io.borough.cluster.impl.lock.Locks;
import io.borough.cluster.impl.lock.Singletons;
import io.borough.cluster.impl.value.AllowedClasses;
import io.borough.error.ErrorCode;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Lock;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** Connects the methods of shared data with the parts that implement them. */
final class PartitionSharedData implements BoroughSharedData {
  private static final long DEFAULT_LOCK_TIMEOUT_MS = 10_000; // as in Vert.x

  private final Vertx vertx;
  private final Borough borough;
  private final SharedDataOptions options;
  private final PartitionNames names;
  private final SharedValues values;
  private final Locks locks;
  private final Singletons singletons;

  PartitionSharedData(Vertx vertx, Borough borough, SharedDataOptions options, ClockAndIds given) {
    if (vertx == null || borough == null || options == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("shared data needs a Vert.x, a Borough and options, but one is null");
    }
    this.vertx = vertx;
    this.borough = borough;
    this.options = new SharedDataOptions(options);
    this.names = new PartitionNames(options.getNamespace());
    this.values = new SharedValues(vertx, borough, names,
        new AllowedClasses(options.getAllowedClasses(), options.getAllowedPackages(), options.getRemovedFields()),
        given.ids());
    this.locks = new Locks(vertx, borough, names, options.getLease(), given);
    this.singletons = new Singletons(vertx, borough, locks, options.getStopTimeout());
  }

  @Override
  public <K, V> Future<AsyncMap<K, V>> getAsyncMap(String name) {
    return values.map(name);
  }

  @Override
  public <K, V> Future<AsyncMap<K, V>> getClusterWideMap(String name) {
    return getAsyncMap(name);
  }

  @Override
  public Future<Counter> getCounter(String name) {
    return values.counter(name);
  }

  @Override
  public <K, V> Future<AsyncMap<K, V>> getLocalAsyncMap(String name) {
    return vertx.sharedData().getLocalAsyncMap(name);
  }

  @Override
  public <K, V> LocalMap<K, V> getLocalMap(String name) {
    return vertx.sharedData().getLocalMap(name);
  }

  @Override
  public Future<Counter> getLocalCounter(String name) {
    return vertx.sharedData().getLocalCounter(name);
  }

  @Override
  public Future<Lock> getLocalLock(String name) {
    return vertx.sharedData().getLocalLock(name);
  }

  @Override
  public Future<Lock> getLocalLockWithTimeout(String name, long timeout) {
    return vertx.sharedData().getLocalLockWithTimeout(name, timeout);
  }

  @Override
  public Future<Lock> getLock(String name) {
    return getLockWithTimeout(name, DEFAULT_LOCK_TIMEOUT_MS);
  }

  @Override
  public Future<Lock> getLockWithTimeout(String name, long timeout) {
    return locks.acquire(Lock.class, name, Duration.ofMillis(timeout), null);
  }

  /** Vert.x's own method keeps the lock when the block throws an {@link Error} or returns null. */
  @Override
  public <T> Future<T> withLock(String name, long timeout, Supplier<Future<T>> block) {
    return getLockWithTimeout(name, timeout).compose(lock -> Future.succeededFuture().compose(now -> {
      Future<T> result;
      try {
        result = block.get();
      } catch (Exception e) { // as Vert.x wraps it
        throw new VertxException(e);
      }
      return Objects.requireNonNull(result, "the future of the block");
    }).andThen(ended -> lock.release()));
  }

  @Override
  public Future<FencedLock> fencedLock(String name, Duration wait) {
    return locks.acquire(FencedLock.class, name, wait, null);
  }

  @Override
  public Future<FencedLock> fencedLock(String name, Duration wait, Future<?> giveUp) {
    return giveUp == null ? Future.failedFuture(ErrorCode.INVALID_ARGUMENT.failure("fencedLock: giveUp is null"))
        : locks.acquire(FencedLock.class, name, wait, giveUp);
  }

  @Override
  public Future<String> singleton(String name, LongFunction<? extends Deployable> verticle,
      DeploymentOptions deployment) {
    return singletons.add(name, verticle, deployment);
  }

  @Override
  public Future<Void> close() {
    Future<Void> undeployed = singletons.close();
    return undeployed.transform(ended -> locks.close()).compose(released -> undeployed).eventually(values::close);
  }
}
