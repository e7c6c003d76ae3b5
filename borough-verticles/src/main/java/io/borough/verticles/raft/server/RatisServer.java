package io.borough.verticles.raft.server;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.options.RaftOptions;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.append.SharedStreams;
import io.borough.verticles.raft.append.StreamSplitter;
import io.borough.verticles.raft.folder.MaxEntrySizeFile;
import io.borough.verticles.raft.folder.ReplicaFolders;
import io.borough.verticles.raft.peer.KeepAlive;
import io.borough.verticles.raft.peer.PeerOnlyInterceptor;
import io.borough.verticles.raft.peer.TermLimit;
import io.borough.verticles.raft.peer.WatchedNegotiator;
import io.borough.verticles.raft.snapshot.SnapshotRateLimiter;
import io.borough.verticles.raft.snapshot.SnapshotResumer;
import io.borough.verticles.raft.snapshot.ThrottledGrpc;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.write.InFlightEntry;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;

/**
 * This node's Ratis server. It starts without groups, so that one bad folder does not keep the others from opening.
 *
 * <p>Thread: every method blocks on the disk or on Ratis's locks, and is never called on an event loop. Futures
 * complete on Ratis's threads.
 */
public final class RatisServer implements AutoCloseable {
  private static final Logger LOG = EscapingLogger.of(RatisServer.class);

  private static final long MAX_CLOSING_MS = 30_000; // else the disk hangs

  private final RaftServer server;
  private final ReplicaFolders folders;
  private final Map<RaftGroupId, StateMachine> prepared;
  private final OpenReplicasOnly openOnly;
  private final SharedStreams streams;
  private final StreamSplitter splitter;
  private final PeerDialer dialer;
  private final GroupClosings closings = new GroupClosings(MAX_CLOSING_MS);
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong callIds = new AtomicLong();

  private RatisServer(RaftServer server, ReplicaFolders folders, Map<RaftGroupId, StateMachine> prepared,
      OpenReplicasOnly openOnly, SharedStreams streams, StreamSplitter splitter, PeerDialer dialer) {
    this.server = server;
    this.folders = folders;
    this.prepared = prepared;
    this.openOnly = openOnly;
    this.streams = streams;
    this.splitter = splitter;
    this.dialer = dialer;
  }

  /**
   * Starts a server.
   *
   * @param setup the node's identity, address and folder; creates the folder if it is missing
   * @param rate limits how fast snapshots are sent
   * @param resumer decides which files of a snapshot are sent
   * @param heldBack knows the followers that get no entries
   * @param streamEnded called with a peer's id when a stream of entries from the peer has ended; any thread
   * @throws BoroughException {@code ADDRESS_IN_USE} when the port is taken; {@code STORAGE_FAILED} when the folder
   *     cannot be used; nothing is left running
   */
  public static RatisServer start(
      RaftConfig setup, PeerDirectory peers, SnapshotRateLimiter rate, SnapshotResumer resumer,
      ThrottledGrpc.HeldBack heldBack, Consumer<String> streamEnded) {
    RaftOptions options = setup.options();
    RatisPatches.containSideEffects();
    Path folder = setup.folder();
    int maxEntryBytes = MaxEntrySizeFile.of(folder, options.getMaxEntryBytes());
    File nothing = folder.resolve(".none").toFile();
    RaftProperties properties = RatisSettings.of(
        options, setup.snapshotBytesPerSecond(), setup.host(), setup.raftPort(), nothing, maxEntryBytes);
    ReplicaFolders folders = new ReplicaFolders(folder);
    Map<RaftGroupId, StateMachine> prepared = new ConcurrentHashMap<>();
    AtomicReference<RaftServer> built = new AtomicReference<>(); // set before the server takes requests
    PeerOnlyInterceptor peersOnly = new PeerOnlyInterceptor(
        setup.peerId(), peers, folders.floors(),
        new TermLimit(group -> built.get().getDivision(group).getInfo().getCurrentTerm()),
        setup.certificates(), setup.refusals(),
        new PeerOnlyInterceptor.Listener() {
          @Override
          public void entries(AppendEntriesRequestProto request) throws IOException {
            RaftGroupId group = ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId());
            health(built.get(), group).heard(request, built.get().getDivision(group).getInfo().getCurrentTerm());
          }

          @Override
          public void streamEnded(String peerId) {
            streamEnded.accept(peerId);
          }
        });
    DurableVotes votes = new DurableVotes(group -> health(built.get(), group).syncVote());
    SerializedRequests serialized = new SerializedRequests(group -> built.get().getDivision(group));
    OpenReplicasOnly openOnly = new OpenReplicasOnly(group -> built.get().getDivision(group));
    KeepAlive keepAlive = new KeepAlive(options.getElectionTimeoutMs());
    SharedStreams.Mode mode = SharedStreams.Mode.ofJvm(); // may fail, so before there is a dialer to close
    PeerDialer dialer = new PeerDialer(setup.peerId(), setup.certificates(), keepAlive);
    SharedStreams streams = new SharedStreams(setup.peerId(), mode, dialer::newChannel);
    StreamSplitter splitter = new StreamSplitter(setup.peerId(), SerialExecutor::new);
    GrpcServices.Customizer port = port(setup, List.of(openOnly, serialized, votes, peersOnly), splitter, keepAlive);
    Parameters parameters = new Parameters();
    ThrottledGrpc.use(parameters, rate, resumer, heldBack, streams, ratis -> dialer.newTransport(ratis, port));
    RatisTimers.switchOff(setup.peerId());
    RaftServer server = null;
    try {
      server = RaftServer.newBuilder().setThreadGroup(RatisPatches.THREADS)
          .setServerId(RaftPeerId.valueOf(setup.peerId()))
          .setProperties(properties)
          .setParameters(parameters)
          .setStateMachineRegistry(group -> stateMachineOf(prepared, group))
          .build();
      built.set(server);
      RatisPatches.openGroupsInParallel(server);
      RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile())); // Ratis reads this for each group
      server.start();
      return new RatisServer(server, folders, prepared, openOnly, streams, splitter, dialer);
    } catch (IOException | RuntimeException e) {
      RatisTimers.forget(setup.peerId());
      try (dialer) {
        closeQuietly(server);
      }
      throw startFailure(setup.host(), setup.raftPort(), e);
    }
  }

  private static ReplicaHealth health(RaftServer server, RaftGroupId group) throws IOException {
    return ((GroupStateMachine) server.getDivision(group).getStateMachine()).health();
  }

  private static StateMachine stateMachineOf(Map<RaftGroupId, StateMachine> prepared, RaftGroupId group) {
    StateMachine stateMachine = prepared.remove(group);
    if (stateMachine == null) {
      throw new IllegalStateException(group + " was not opened by this node");
    }
    return stateMachine;
  }

  /** Connects to a peer now if the last attempt has failed. Never blocks. */
  public void redial(String peerId) {
    dialer.redial(peerId);
  }

  private static GrpcServices.Customizer port(
      RaftConfig setup, List<ServerInterceptor> interceptors, StreamSplitter splitter, KeepAlive keepAlive) {
    return (builder, types) -> {
      interceptors.forEach(builder::intercept); // the last one sees a request first
      builder.intercept(splitter).callExecutor(splitter);
      return WatchedNegotiator.watch(builder, setup.certificates(), setup.handshakes(), keepAlive);
    };
  }

  private static void closeQuietly(RaftServer server) {
    if (server == null) {
      return;
    }
    try {
      server.close();
    } catch (IOException e) {
      throw ErrorCode.INTERNAL.failure("the Raft server neither starts nor closes: " + e.getMessage(), e);
    }
  }

  private static BoroughException startFailure(String host, int port, Exception failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (Failures.messageOf(cause).startsWith("Failed to bind")) { // the class depends on the platform
        Throwable why = cause.getCause() == null ? cause : cause.getCause();
        return ErrorCode.ADDRESS_IN_USE.failure(
            "raftPort: port " + port + " of " + host + " cannot be bound: " + Failures.messageOf(why), failure);
      }
    }
    return ErrorCode.STORAGE_FAILED.failure("the Raft server does not start: " + Failures.messageOf(failure), failure);
  }

  /** Sizes the logs of the groups that are opened from now on for so many replicas. Never blocks. */
  public void expectReplicas(RaftOptions options, long replicas) {
    RatisSettings.shareLogMemory(server.getProperties(), options, replicas);
  }

  /** Returns the port that the server listens on. */
  public int port() {
    return server.getServerRpc().getInetSocketAddress().getPort();
  }

  /**
   * Opens a group from its folder, or creates an empty one when there is no folder.
   *
   * @param initial the configuration of a group that has not logged one: a new group, or a group whose founder stopped
   *     before it logged its first entry. A group that has logged a configuration keeps it
   * @throws BoroughException {@code STORAGE_FAILED} when the folder cannot be read; {@code CORRUPT_DATA} when what it
   *     holds is damaged, or when it is missing although this node had a replica of the group
   */
  public RaftServer.Division open(UUID group, Collection<RaftPeer> initial, ShardStateMachine stateMachine) {
    RaftGroupId groupId = RaftGroupId.valueOf(group);
    folders.prepare(group);
    stateMachine.health().leadOnlyFrom(folders.floors().of(group));
    RaftServer.Division division = add(groupId, initial, stateMachine);
    stateMachine.opened(division.getRaftLog());
    if (division.getInfo().getLifeCycleState().isClosingOrClosed()) { // as when it cannot store a configuration
      stateMachine.health().fail("it could not apply its log", new IOException("Ratis has closed it on opening"));
    }
    try {
      folders.keep(group);
      return division;
    } catch (BoroughException e) {
      close(group);
      throw e;
    }
  }

  /** Returns the streams on which this node's leaders send to followers that are in step. */
  public SharedStreams streams() {
    return streams;
  }

  /** Returns the folders of the groups' replicas. */
  public ReplicaFolders folders() {
    return folders;
  }

  /** Returns the open groups. */
  public List<RaftServer.Division> divisions() {
    List<RaftServer.Division> open = new ArrayList<>();
    for (RaftGroupId group : server.getGroupIds()) {
      try {
        open.add(server.getDivision(group));
      } catch (IOException e) { // it was closed in the meantime
        LOG.debug("Group {} is not open", group, e);
      }
    }
    return open;
  }

  /** Returns what starts elections at once. */
  public Elections elections() {
    return new Elections(server);
  }

  private RaftServer.Division add(RaftGroupId groupId, Collection<RaftPeer> initial, ShardStateMachine stateMachine) {
    prepared.put(groupId, stateMachine);
    try {
      await(server.groupManagementAsync(GroupManagementRequest.newAdd(
          clientId, server.getId(), callIds.incrementAndGet(), RaftGroup.valueOf(groupId, initial), false)));
      return server.getDivision(groupId);
    } catch (IOException | RuntimeException e) {
      prepared.remove(groupId);
      stateMachine.abandon();
      throw RaftFailures.ofOpening(groupId.getUuid(), e);
    }
  }

  /**
   * Closes a group if it is open. Keeps its folder.
   *
   * @throws BoroughException {@code STORAGE_FAILED} when that takes too long
   */
  public void close(UUID group) {
    closings.close(group, () -> remove(RaftGroupId.valueOf(group)));
  }

  private void remove(RaftGroupId groupId) {
    for (RaftGroupId each : server.getGroupIds()) {
      if (each.equals(groupId)) {
        await(server.groupManagementAsync(GroupManagementRequest.newRemove(
            clientId, server.getId(), callIds.incrementAndGet(), groupId, false, false)));
      }
    }
  }

  /**
   * Closes a group if it is open and deletes its folder if there is one.
   *
   * @throws BoroughException {@code STORAGE_FAILED} when the folder cannot be deleted
   */
  public void discard(UUID group) {
    close(group);
    folders.delete(group);
  }

  /** Returns a request to append one entry, which it encodes with the log's clock. */
  public RaftClientRequest entry(UUID group, InFlightEntry entry, long timeMs) {
    return RaftClientRequest.newBuilder()
        .setClientId(clientId)
        .setServerId(server.getId())
        .setGroupId(RaftGroupId.valueOf(group))
        .setCallId(callIds.incrementAndGet())
        .setMessage(new EntryMessage(entry, timeMs))
        .setType(RaftClientRequest.writeRequestType())
        .build();
  }

  /** Changes a group's configuration if it is the expected one. */
  public CompletableFuture<RaftClientReply> setConfiguration(UUID group, List<RaftPeer> expected, List<RaftPeer> next) {
    streams.hurry();
    SetConfigurationRequest.Arguments change = SetConfigurationRequest.Arguments.newBuilder()
        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
        .setServersInCurrentConf(expected)
        .setServersInNewConf(next)
        .build();
    return attempt(() -> server.setConfigurationAsync(new SetConfigurationRequest(
        clientId, server.getId(), RaftGroupId.valueOf(group), callIds.incrementAndGet(), change)));
  }

  /** Makes a group's updater take a snapshot and purge the log entries before it. */
  public CompletableFuture<RaftClientReply> snapshot(UUID group, long timeoutMs) {
    return attempt(() -> server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
        clientId, server.getId(), RaftGroupId.valueOf(group), callIds.incrementAndGet(), timeoutMs)));
  }

  private static <T> CompletableFuture<T> attempt(Call<T> call) {
    try {
      return call.run();
    } catch (IOException | RuntimeException | Error e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static void await(CompletableFuture<RaftClientReply> reply) {
    RaftClientReply done = reply.join();
    if (!done.isSuccess()) {
      throw new CompletionException(done.getException());
    }
  }

  /** Applies what is committed, closes every group, and then the server. */
  @Override
  public void close() {
    openOnly.close();
    try {
      closeQuietly(server);
    } finally {
      streams.close();
      splitter.close();
      dialer.close();
      RatisTimers.forget(server.getId().toString());
    }
  }

  private interface Call<T> {
    CompletableFuture<T> run() throws IOException;
  }
}
