package io.borough.verticles.raft.group;

import io.borough.impl.message.PurgeReason;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.verticles.raft.folder.ReplicaFolders;
import io.borough.verticles.raft.peer.RaftPeers;
import io.borough.verticles.raft.server.RatisServer;
import io.borough.verticles.raft.server.ShardStateMachine;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.ShardLog;
import io.borough.verticles.shard.replica.ShardLogs;
import io.borough.verticles.shard.time.ReplicaClock;
import io.borough.verticles.statemachine.PurgeWait;
import io.borough.verticles.statemachine.ShardStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/** Opens and closes the logs of a node as groups of its Ratis server. */
public final class HostedGroups implements ShardLogs {
  private final RatisServer server;
  private final ShardStores stores;
  private final RaftConfig setup;
  private final HostedGroup.Host host;

  public HostedGroups(RatisServer server, ShardStores stores, RaftConfig setup, Executor eventLoop, Executor workers,
      Executor transferring) {
    this.server = server;
    this.stores = stores;
    this.setup = setup;
    this.host = new HostedGroup.Host(
        server, server.elections(), server.streams()::hurry, eventLoop, workers, transferring, setup.ticker());
  }

  @Override
  public ShardLog open(OpenGroup request, boolean again, ShardLog.Listener listener) {
    if (again) {
      server.folders().requireWritable(request.groupId());
    }
    CompletableFuture<HostedGroup> opened = new CompletableFuture<>(); // entries are applied before it completes
    Runnable snapshotDue = () -> opened.thenAcceptAsync(HostedGroup::snapshot, host.eventLoop());
    ShardStateMachine stateMachine = new ShardStateMachine(request.shard(), stores, setup.options(),
        new ReplicaClock(setup.clock()), listener, snapshotDue, setup.ticker());
    RaftServer.Division division = server.open(request.groupId(), RaftPeers.of(request.initialPeers()), stateMachine);
    stateMachine.compareWith(division.getRaftLog());
    HostedGroup group = new HostedGroup(request.shard(), division, stateMachine, host);
    opened.complete(group);
    return group;
  }

  @Override
  public void prepareSeed(Path folder, long term) throws IOException {
    ReplicaFolders.writeFirstVote(folder, term);
  }

  @Override
  public void close(UUID groupId) {
    server.close(groupId);
  }

  @Override
  public void delete(UUID groupId, long term, long index) {
    server.folders().floors().raise(groupId, TermIndex.valueOf(term, index));
    server.discard(groupId);
  }

  @Override
  public PurgeWait waitsForClosed(UUID groupId) throws IOException {
    ReplicaFolders folders = server.folders();
    return folders.has(groupId) ? new PurgeWait(PurgeReason.NOT_OPEN) : folders.waitsForCopies(folders.uploads());
  }
}
