package io.borough.impl.codec;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.util.LRUMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Keeps what is made of a mapper and a type, such as a reader, until the mapper's settings change. Thread: any.
 *
 * @param <K> the types
 * @param <V> what is made
 */
public final class MapperCache<K, V> {
  private final Supplier<ObjectMapper> mappers;
  private final BiFunction<ObjectMapper, K, V> maker;
  private final LRUMap<K, Made<V>> present = new LRUMap<>(64, 2_000);
  private final LRUMap<K, Made<V>> ofRelease14 = new LRUMap<>(16, 2_000);

  private record Made<V>(ObjectMapper mapper, V value) {}

  /** Creates a cache for {@link JsonMappers#current}. */
  public MapperCache(BiFunction<ObjectMapper, K, V> maker) {
    this(JsonMappers::current, maker);
  }

  /** Creates a cache for a mapper that is derived from that one. */
  public MapperCache(Supplier<ObjectMapper> mappers, BiFunction<ObjectMapper, K, V> maker) {
    this.mappers = mappers;
    this.maker = maker;
  }

  public V get(K type) {
    ObjectMapper mapper = mappers.get();
    LRUMap<K, Made<V>> kept = JsonMappers.isAsRelease14() ? ofRelease14 : present;
    Made<V> known = kept.get(type);
    if (known == null || known.mapper != mapper) {
      known = new Made<>(mapper, maker.apply(mapper, type));
      kept.put(type, known);
    }
    return known.value;
  }
}
