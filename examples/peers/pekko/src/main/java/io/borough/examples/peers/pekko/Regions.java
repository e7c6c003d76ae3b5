package io.borough.examples.peers.pekko;

import com.typesafe.config.Config;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/** A member's ways to the services: a server runs its share of each, and the driver has proxies. */
record Regions(ActorRef<ShardingEnvelope<CartService.Add>> carts,
    ActorRef<ShardingEnvelope<CounterService.Add>> counters,
    ActorRef<ShardingEnvelope<AccountService.Command>> accounts) {
  static final RetentionCriteria SNAPSHOTS = RetentionCriteria.snapshotEvery(1_000, 2);

  /** Starts them. */
  static Regions start(ActorSystem<?> system) {
    ClusterSharding sharding = ClusterSharding.get(system);
    Config config = system.settings().config();
    ClusterShardingSettings passivating = ClusterShardingSettings.fromConfig(
        config.getConfig("peers.counters").withFallback(config.getConfig("pekko.cluster.sharding")));
    return new Regions(
        sharding.init(Entity.of(CartService.TYPE, entity -> new CartService(entity.getEntityId()))),
        sharding.init(Entity.of(CounterService.TYPE, entity -> new CounterService(entity.getEntityId()))
            .withSettings(passivating)),
        sharding.init(Entity.of(AccountService.TYPE, entity -> new AccountService(entity.getEntityId(), sharding))));
  }
}
