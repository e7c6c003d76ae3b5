package io.borough.cluster.impl.members;

import io.borough.error.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.shareddata.AsyncMap;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A shared map for callers that wait, as Vert.x's high availability does. Its views are copies that cannot be changed.
 *
 * <p>Thread: any but an event loop.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public final class BlockingMap<K, V> extends AbstractMap<K, V> {
  private static final int MAX_ATTEMPTS = 100;

  private final Context context;
  private final Supplier<Future<AsyncMap<K, V>>> map;

  /** Creates a map whose calls run on a context, since that of a waiting worker could not complete them. */
  public BlockingMap(Context context, Supplier<Future<AsyncMap<K, V>>> map) {
    this.context = context;
    this.map = map;
  }

  @Override
  public V get(Object key) {
    return await(shared -> shared.get(asKey(key)));
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  /** {@code AsyncMap.put} does not return the former value, so this takes two calls if the key is new. */
  @Override
  public V put(K key, V value) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      V former = await(shared -> shared.replace(key, value));
      if (former != null || putIfAbsent(key, value) == null) {
        return former;
      }
    }
    throw ErrorCode.UNAVAILABLE.failure("others have added and removed a key during " + MAX_ATTEMPTS + " puts");
  }

  @Override
  public V putIfAbsent(K key, V value) {
    return await(shared -> shared.putIfAbsent(key, value));
  }

  @Override
  public V remove(Object key) {
    return await(shared -> shared.remove(asKey(key)));
  }

  @Override
  public void clear() {
    await(AsyncMap::clear);
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return Collections.unmodifiableMap(await(AsyncMap::entries)).entrySet();
  }

  @SuppressWarnings("unchecked") // a shared map encodes a key by its class, and finds none of another type
  private K asKey(Object key) {
    return (K) key;
  }

  private <T> T await(Function<AsyncMap<K, V>, Future<T>> call) {
    if (Context.isOnEventLoopThread()) {
      throw ErrorCode.UNSUPPORTED.failure("a synchronous map blocks; on an event loop use getAsyncMap");
    }
    Promise<T> result = Promise.promise();
    context.runOnContext(begun -> Future.succeededFuture().compose(none -> map.get()).compose(call).onComplete(result));
    try {
      return result.future().toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }
}
