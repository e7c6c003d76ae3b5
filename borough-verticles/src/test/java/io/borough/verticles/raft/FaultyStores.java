package io.borough.verticles.raft;

import io.borough.impl.topology.ShardId;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.ShardStores;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * Real stores, into which a test puts faults.
 *
 * @param wrapping called with each store that is opened
 * @param verifying called before a checkpoint is verified
 */
public record FaultyStores(ShardStores stores, UnaryOperator<ShardStore> wrapping, Runnable verifying)
    implements ShardStores {
  @Override
  public ShardStore open(ShardId shard, Path root, Path snapshot) {
    return wrapping.apply(stores.open(shard, root, snapshot));
  }

  @Override
  public void giveUp(Path root) {
    stores.giveUp(root);
  }

  @Override
  public void verify(Path checkpoint) {
    verifying.run();
    stores.verify(checkpoint);
  }
}
