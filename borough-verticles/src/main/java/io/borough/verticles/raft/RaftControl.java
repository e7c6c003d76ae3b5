package io.borough.verticles.raft;

import io.borough.impl.topology.ShardId;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.server.RatisServer;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.shard.ShardService;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.server.RaftServer;

/** Shows and disturbs the Raft groups of a running node, for the test kit. Thread: any. */
public final class RaftControl {
  private final Context context;
  private final RatisServer server;
  private final ShardService shards;
  private final Replicas replicas;

  /**
   * A shard that this node leads and serves.
   *
   * @param clockMs the log's clock, by which entries expire
   * @param timersMs the time by which timers and messages are due
   * @param knowsTime whether a majority of the voters has told its time of day
   */
  public record Led(ShardId shard, long term, long appliedIndex, long clockMs, long timersMs, boolean knowsTime,
      ShardStore store) {}

  RaftControl(Context context, RatisServer server, ShardService shards) {
    this.context = context;
    this.server = server;
    this.shards = shards;
    this.replicas = shards.replicas();
  }

  /** Returns the port that Raft listens on. */
  public int port() {
    return server.port();
  }

  /** Returns the shards that this node leads and serves. */
  public Future<List<Led>> led() {
    Promise<List<Led>> found = Promise.promise();
    context.runOnContext(now -> found.complete(
        replicas.all().stream().filter(group -> group.role().ready()).map(RaftControl::describe).toList()));
    return found.future();
  }

  public ShardFeatures features() {
    return shards.features();
  }

  private static Led describe(Replica group) {
    Long lagMs = group.clockLagMs();
    return new Led(group.shard(), group.role().term(), group.appliedIndex(), group.clockMs(), group.timersMs(),
        lagMs != null && !LogEntry.isUnknownLag(lagMs), group.store());
  }

  /** Sets the election timeout of groups without a first leader. While a group is open it may only be lowered. */
  public void setFirstElectionTimeout(long ms) {
    server.elections().setFirstTimeout(ms);
  }

  /** Makes this node stand for the first election of an open group at once. */
  public void electFirst(UUID groupId) {
    context.runOnContext(now -> {
      HostedGroup group = HostedGroup.of(replicas.of(groupId));
      group.executor().execute(() -> server.elections().electFirst(group.division()));
    });
  }

  /**
   * Runs a task while no group of this node can vote, stand for election, step down or append an entry. Ratis takes a
   * group's monitor for each of these steps. Blocks.
   */
  public void whileFrozen(Runnable task) {
    holdAll(server.divisions().iterator(), task);
  }

  private static void holdAll(Iterator<RaftServer.Division> divisions, Runnable task) {
    if (!divisions.hasNext()) {
      task.run();
      return;
    }
    synchronized (divisions.next()) {
      holdAll(divisions, task);
    }
  }
}
