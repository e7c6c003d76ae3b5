package io.borough.examples.peers.pekko;

import io.borough.examples.peers.harness.Server;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.persistence.jdbc.testkit.javadsl.SchemaUtils;

/** A member that runs its share of the counters, accounts and services. */
public final class PekkoServer {
  private PekkoServer() {}

  /**
   * Runs it; it serves when all servers have joined.
   *
   * @param arguments this server's port; host:port of all servers, separated by commas; the database's JDBC URL
   */
  public static void main(String[] arguments) {
    Server.serve(() -> start(Integer.parseInt(arguments[0]), List.of(arguments[1].split(",")), arguments[2]));
  }

  private static void start(int port, List<String> servers, String jdbcUrl) throws Exception {
    ActorSystem system = Member.start(Member.SERVER, port, servers, jdbcUrl);
    if (servers.get(0).endsWith(":" + port)) {
      SchemaUtils.createIfNotExists(system).toCompletableFuture().get();
    }
    ClusterSharding.get(system).start(Member.COUNTER_TYPE, Props.create(CounterEntity.class, CounterEntity::new),
        ClusterShardingSettings.create(system), Member.EXTRACTOR);
    ClusterSharding.get(system).start(Member.ACCOUNT_TYPE, Props.create(AccountEntity.class, AccountEntity::new),
        ClusterShardingSettings.create(system), Member.EXTRACTOR);
    Regions.start(Adapter.toTyped(system));
    CountDownLatch up = new CountDownLatch(1);
    Cluster.get(system).registerOnMemberUp(up::countDown);
    up.await();
  }
}
