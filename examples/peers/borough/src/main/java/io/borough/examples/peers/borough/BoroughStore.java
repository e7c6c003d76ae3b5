package io.borough.examples.peers.borough;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.examples.peers.harness.Store;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Keys in partitions of a cluster. One partition is one replicated log, as RheaKV has; many use them all. */
class BoroughStore implements Store {
  private static final String PARTITION = "bench";

  final Borough borough;
  final List<Partition> partitions;

  BoroughStore(Borough borough, int count) {
    this.borough = borough;
    this.partitions = count == 1 ? List.of(borough.partition(PARTITION))
        : IntStream.range(0, count).mapToObj(i -> borough.partition(PARTITION + "-" + i)).toList();
  }

  @Override
  public Store spread(int count) {
    return new BoroughStore(borough, count);
  }

  private Partition partitionOf(byte[] key) {
    return partitions.get(Math.floorMod(ByteBuffer.wrap(key).getInt(key.length - Integer.BYTES), partitions.size()));
  }

  @Override
  public CompletableFuture<?> put(byte[] key, byte[] value) {
    return completable(partitionOf(key).put(Buffer.buffer(key), Buffer.buffer(value)));
  }

  @Override
  public CompletableFuture<byte[]> get(byte[] key) {
    return completable(partitionOf(key).get(Buffer.buffer(key)).map(value -> value == null ? null : value.getBytes()));
  }

  static <T> CompletableFuture<T> completable(Future<T> future) {
    return future.toCompletionStage().toCompletableFuture();
  }

  @Override
  public CompletableFuture<Boolean> update(byte[] key, UnaryOperator<byte[]> next) {
    Partition partition = partitionOf(key);
    return completable(partition.getEntry(Buffer.buffer(key))
        .compose(read -> partition.compareAndPut(
            read.key(), Buffer.buffer(next.apply(read.value().getBytes())), read.revision()))
        .map(true)
        .recover(cause -> cause instanceof BoroughException failure && failure.code() == ErrorCode.REVISION_MISMATCH
            ? Future.succeededFuture(false) : Future.failedFuture(cause)));
  }

  @Override
  public void close() {
    borough.stop().await();
  }
}
