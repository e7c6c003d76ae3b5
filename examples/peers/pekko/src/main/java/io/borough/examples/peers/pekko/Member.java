package io.borough.examples.peers.pekko;

import com.typesafe.config.ConfigFactory;
import io.borough.examples.peers.pekko.Messages.Credit;
import io.borough.examples.peers.pekko.Messages.Increment;
import io.borough.examples.peers.pekko.Messages.Transfer;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.sharding.ShardRegion;

/** What the servers and the driver have in common: they are members of one cluster, and find counters alike. */
final class Member {
  /** The role of the members that run counters. */
  static final String SERVER = "server";
  static final String COUNTER_TYPE = "counter";
  static final String ACCOUNT_TYPE = "account";

  private static final String CLUSTER = "peers";
  private static final int SHARDS = 30; // ten for each server, as Pekko's documentation advises

  /** Finds the counter or the account of a message, and its shard. */
  static final ShardRegion.MessageExtractor EXTRACTOR = new ShardRegion.HashCodeMessageExtractor(SHARDS) {
    @Override
    public String entityId(Object message) {
      if (message instanceof Transfer transfer) {
        return transfer.from();
      }
      if (message instanceof Credit credit) {
        return credit.account();
      }
      return message instanceof Increment increment ? increment.counter() : null;
    }
  };

  private Member() {}

  /**
   * Starts an actor system that joins the cluster.
   *
   * @param servers host:port of each server; the first founds the cluster
   */
  static ActorSystem start(String role, int port, List<String> servers, String jdbcUrl) {
    return ActorSystem.create(CLUSTER, ConfigFactory.parseMap(Map.of(
        "pekko.remote.artery.canonical.port", port,
        "pekko.cluster.roles", List.of(role),
        "pekko.cluster.role." + SERVER + ".min-nr-of-members", servers.size(), // so that the shards are spread evenly
        "pekko.cluster.sharding.number-of-shards", SHARDS,
        "pekko.cluster.seed-nodes", List.of("pekko://" + CLUSTER + "@" + servers.get(0)),
        "pekko-persistence-jdbc.shared-databases.slick.db.url", jdbcUrl + "&reWriteBatchedInserts=true"))
        .withFallback(ConfigFactory.load()));
  }
}
