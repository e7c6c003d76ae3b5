package io.borough.examples.peers.imap;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.borough.examples.peers.harness.Store;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The map, seen by a client, which asks the member that owns a key. */
final class ImapStore implements Store {
  private final HazelcastInstance client;
  private final IMap<byte[], byte[]> map;

  ImapStore(List<String> members) {
    ClientConfig config = new ClientConfig();
    config.setClusterName(ImapServer.CLUSTER);
    config.getNetworkConfig().setAddresses(members);
    config.getNetworkConfig().getAutoDetectionConfig().setEnabled(false); // it would ask clouds' metadata services
    client = HazelcastClient.newHazelcastClient(config);
    map = client.getMap(ImapServer.MAP);
  }

  @Override
  public CompletableFuture<?> put(byte[] key, byte[] value) {
    return map.setAsync(key, value).toCompletableFuture(); // unlike putAsync it brings no old value back
  }

  @Override
  public CompletableFuture<byte[]> get(byte[] key) {
    return map.getAsync(key).toCompletableFuture();
  }

  @Override
  public CompletableFuture<Boolean> update(byte[] key, UnaryOperator<byte[]> next) {
    return get(key).thenApplyAsync(read -> map.replace(key, read, next.apply(read))); // it has no asynchronous form
  }

  @Override
  public void close() {
    client.shutdown();
  }
}
