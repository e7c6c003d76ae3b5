package io.borough.verticles.actor.data;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.KeyRange;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.verticles.metrics.MetricValues;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Takes random steps with the caches of one node. Each has exactly the most recently used values that fit its share
 * and the node's capacity, and none that expires or that a write has overtaken.
 */
public final class CacheWalk {
  private static final int NODE_BYTES = 4_000;
  private static final int ENTRY_BYTES = 300;

  private final ValueCaches node = new ValueCaches(NODE_BYTES);
  private final List<Cache> open = new ArrayList<>();
  private long hits;
  private long misses;

  private record Cache(ValueCache real, Map<Buffer, Buffer> model) {
    long bytes() {
      return model.values().stream().mapToLong(CacheWalk::bytesOf).sum();
    }
  }

  private CacheWalk() {}

  public static void run(Random random) {
    CacheWalk walk = new CacheWalk();
    for (int step = 0; step < 600; step++) {
      walk.step(random);
      assertThat(Stream.of("bytes", "hits.total", "misses.total")
          .map(name -> MetricValues.valueOf(walk.node, "borough.actors.cache." + name)).toList())
          .as("the bytes, hits and misses of caches").isEqualTo(List.of(walk.bytes(), walk.hits, walk.misses));
    }
  }

  private void step(Random random) {
    if (open.isEmpty() || open.size() < 5 && random.nextInt(25) == 0) {
      open.add(new Cache(new ValueCache(node, null), new LinkedHashMap<>(2, 0.75f, true)));
    }
    Cache cache = open.get(random.nextInt(open.size()));
    ValueCache real = cache.real;
    Buffer key = Buffer.buffer("" + random.nextInt(8));
    Buffer value = random.nextInt(5) == 0 ? null : Buffer.buffer("x".repeat(random.nextInt(1 << random.nextInt(11))));
    long asked = real.writes();
    int kind = random.nextInt(30);
    if (kind == 0) {
      real.close();
      real.put(key, value);
      open.removeIf(each -> each == cache);
    } else if (kind == 1) {
      real.clear(KeyRange.all().gte(key));
      cache.model.keySet().removeIf(KeyRange.all().gte(key)::contains);
    } else if (kind == 2) {
      real.putExpiring(key);
      cache.model.remove(key);
    } else if (kind < 12) {
      real.put(key, value);
      if (!add(cache, key, value)) {
        cache.model.remove(key);
      }
    } else if (kind < 18) {
      real.fill(List.of(key), List.of(new ReadResult(value, 1, kind == 12 ? 1 : 0)), asked);
      if (kind > 12) {
        add(cache, key, value);
      }
    } else {
      boolean has = cache.model.containsKey(key);
      Buffer known = cache.model.get(key);
      List<Buffer> keys = nCopies(random.nextInt(1, 3), key);
      boolean hit = has && (known == null || keys.size() == 1 || 2 * known.length() <= 8);
      assertThat(real.find(keys, 8)).as("the cached values").isEqualTo(hit ? nCopies(keys.size(), known) : null);
      hits += hit ? keys.size() : 0;
      misses += hit ? 0 : keys.size();
    }
    if (kind < 12) {
      real.fill(List.of(key), List.of(new ReadResult(Buffer.buffer("outdated"), 1)), asked);
    }
  }

  /** Adds a value to a model, or returns false when the value would take more than half of the cache's share. */
  private boolean add(Cache cache, Buffer key, Buffer value) {
    long share = Math.max(1_024, NODE_BYTES / open.size());
    if (bytesOf(value) > share / 2) {
      return false;
    }
    cache.model.put(key, value);
    while (cache.bytes() > share || bytes() > NODE_BYTES) {
      cache.model.remove(cache.model.keySet().iterator().next());
    }
    return true;
  }

  private long bytes() {
    return open.stream().mapToLong(Cache::bytes).sum();
  }

  private static long bytesOf(Buffer value) {
    return ENTRY_BYTES + 1 + (value == null ? 0 : value.length());
  }
}
