package io.borough.verticles.actor.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.KeyRange;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.testing.UnitTest;
import io.borough.verticles.metrics.MetricValues;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The bounds of caches, and answers of the store that come late. */
@UnitTest
class ValueCacheTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final Buffer OLD = Buffer.buffer("old");

  private static Buffer key(int number) {
    return Buffer.buffer("key " + number);
  }

  private static List<Buffer> find(ValueCache cache, Buffer key) {
    return cache.find(List.of(key), Long.MAX_VALUE);
  }

  private static long bytes(ValueCaches node) {
    return MetricValues.valueOf(node, "borough.actors.cache.bytes");
  }

  private static void flood(ValueCache cache) {
    IntStream.range(0, 1_000).forEach(number -> cache.put(key(number), OLD));
  }

  @Test
  void anAnswerOfTheStoreThatAWriteHasOvertakenIsNotCached() {
    List<Consumer<ValueCache>> writes = List.of(cache -> cache.putExpiring(KEY), cache -> cache.clear(KeyRange.all()),
        cache -> cache.put(KEY, Buffer.buffer(new byte[ValueCaches.MAX_CACHE_BYTES])));
    for (Consumer<ValueCache> write : writes) {
      ValueCache cache = new ValueCache(new ValueCaches(1 << 20), null);
      long asked = cache.writes();
      write.accept(cache);
      cache.fill(List.of(KEY), List.of(new ReadResult(OLD, 1)), asked);
      assertThat(find(cache, KEY)).isNull();
    }
  }

  @Test
  void aFullCacheEvictsWhatWasUsedLeastRecently() {
    ValueCaches node = new ValueCaches(1 << 20);
    ValueCache cache = new ValueCache(node, null);
    cache.put(KEY, OLD);
    for (int number = 0; number < 1_000; number++) {
      cache.put(key(number), null);
      assertThat(find(cache, KEY)).containsExactly(OLD);
    }

    assertThat(find(cache, key(0))).isNull();
    assertThat(find(cache, key(999))).singleElement().isNull();
    assertThat(bytes(node)).isBetween(ValueCaches.MAX_CACHE_BYTES - 1_000L, (long) ValueCaches.MAX_CACHE_BYTES);
  }

  @Test
  void aCacheThatHasFilledTheNodeShrinksToItsShare() {
    ValueCaches node = new ValueCaches(20_000);
    ValueCache first = new ValueCache(node, null);
    flood(first);
    ValueCache second = new ValueCache(node, null);
    flood(second);
    assertThat(bytes(node)).isLessThanOrEqualTo(20_000);
    assertThat(find(second, key(980))).isNull();

    first.put(KEY, OLD);
    flood(second);
    assertThat(find(second, key(980))).containsExactly(OLD);

    first.close();
    second.close();
    flood(second); // a turn that has timed out may go on
    assertThat(bytes(node)).isZero();
  }

  @Test
  void valuesThatTheStoreWouldRefuseTogetherAreLeftToIt() {
    ValueCache cache = new ValueCache(new ValueCaches(1 << 20), null);
    cache.put(KEY, OLD);

    assertThat(cache.find(List.of(KEY, KEY), 6)).containsExactly(OLD, OLD);
    assertThat(cache.find(List.of(KEY, KEY), 5)).isNull();
  }
}
