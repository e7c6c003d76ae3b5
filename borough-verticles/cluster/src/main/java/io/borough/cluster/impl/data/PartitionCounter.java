package io.borough.cluster.impl.data;

import io.borough.Partition;
import io.vertx.core.Future;
import io.vertx.core.shareddata.Counter;

/** A counter that is one partition. It reads by itself, and leaves changes to its node's {@link CounterWriter}. */
final class PartitionCounter implements Counter {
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
