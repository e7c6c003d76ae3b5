package io.borough.verticles.raft.peer;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.impl.message.RaftMessages.CloseGroup;
import io.borough.testing.NodeTest;
import io.borough.verticles.raft.SharedServers;
import io.borough.verticles.raft.TestNode;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupManagementRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceBlockingStub;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Somebody who reaches Raft's port and names terms that no peer can have, or a peer that is not there. */
@NodeTest
class RaftTermsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(40);
  private static final long HIGHEST = Long.MAX_VALUE;

  @RegisterExtension
  private static SharedServers servers = new SharedServers("a");

  private final UUID group = UUID.randomUUID();
  private final TestNode node = servers.node("a");
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    node.open(group, node);
    await().atMost(PATIENCE).until(node::leads);
    channel = NettyChannelBuilder.forAddress("127.0.0.1", node.row().raftPort()).usePlaintext().build();
  }

  @AfterEach
  void stop() throws InterruptedException {
    assertThat(channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS)).isTrue();
  }

  private RaftServerProtocolServiceBlockingStub peer() {
    return RaftServerProtocolServiceGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  private RaftRpcRequestProto header() {
    ByteString member = ByteString.copyFromUtf8(TestNode.peerId(nodeId("a"))); // in the name of one who may vote
    return RaftRpcRequestProto.newBuilder().setRequestorId(member).setReplyId(member)
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.valueOf(group))).build();
  }

  private RequestVoteRequestProto vote(long term, boolean preVote) {
    return RequestVoteRequestProto.newBuilder().setServerRequest(header()).setCandidateTerm(term).setPreVote(preVote)
        .build();
  }

  private AppendEntriesRequestProto append(long term, long entrysTerm) {
    return AppendEntriesRequestProto.newBuilder().setServerRequest(header()).setLeaderTerm(term)
        .addEntries(LogEntryProto.newBuilder().setTerm(entrysTerm).setIndex(1_000)).build();
  }

  private InstallSnapshotRequestProto snapshot(long term) {
    return InstallSnapshotRequestProto.newBuilder().setServerRequest(header()).setLeaderTerm(term)
        .setNotification(InstallSnapshotRequestProto.NotificationProto.newBuilder()
            .setFirstAvailableTermIndex(index(1))).build();
  }

  private StartLeaderElectionRequestProto election(long term) {
    return StartLeaderElectionRequestProto.newBuilder().setServerRequest(header()).setLeaderLastEntry(index(term))
        .build();
  }

  private static TermIndexProto index(long term) {
    return TermIndexProto.newBuilder().setTerm(term).setIndex(1_000).build();
  }

  private static void assertRefused(ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOfSatisfying(StatusRuntimeException.class,
        e -> assertThat(e.getStatus().getCode()).as(e.toString()).isEqualTo(Status.Code.OUT_OF_RANGE));
  }

  /** Sends one request of a stream and waits for the answer to it. */
  private <Q, A> A send(Function<StreamObserver<A>, StreamObserver<Q>> method, Q request) {
    CompletableFuture<A> answer = new CompletableFuture<>();
    method.apply(new StreamObserver<>() {
      @Override
      public void onNext(A next) {
        answer.complete(next);
      }

      @Override
      public void onError(Throwable failure) {
        answer.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {
        answer.completeExceptionally(new IllegalStateException("no answer"));
      }
    }).onNext(request);
    try {
      return answer.orTimeout(20, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      throw (RuntimeException) e.getCause();
    }
  }

  /** One such request would end the group for good: its term is on the disk, and none is above it. */
  @Test
  void aTermThatNoPeerCanHaveIsRefusedAndTheGroupGoesOn() {
    await(node.put("k", "v"));
    long term = node.state().term();
    RaftServerProtocolServiceStub stream = RaftServerProtocolServiceGrpc.newStub(channel);
    assertRefused(() -> peer().requestVote(vote(HIGHEST, false)));
    assertRefused(() -> peer().requestVote(vote(HIGHEST, true)));
    assertRefused(() -> peer().requestVote(vote(term + TermLimit.MAX_AHEAD + 1, false)));
    assertRefused(() -> peer().startLeaderElection(election(HIGHEST)));
    assertRefused(() -> send(stream::appendEntries, append(HIGHEST, term)));
    assertRefused(() -> send(stream::appendEntries, append(term, HIGHEST)));
    assertRefused(() -> send(stream::installSnapshot, snapshot(HIGHEST)));

    assertThat(node.state().term()).isEqualTo(term);
    assertThat(node.get("k")).isEqualTo("v");
    node.stop();
    node.start();
    node.open(group);
    await().atMost(PATIENCE).until(node::leads);
    assertThat(node.state().term()).isBetween(term, term + 10);
    await(node.put("k", "w"));
    assertThat(node.get("k")).isEqualTo("w");
  }

  /** Ratis serves its administration on the same port: one call would remove a replica. */
  @Test
  void onlyTheCallsBetweenPeersAreServed() {
    GroupManagementRequestProto list = GroupManagementRequestProto.newBuilder().setRpcRequest(
        RaftRpcRequestProto.newBuilder(header())).build();
    assertThatThrownBy(() -> AdminProtocolServiceGrpc.newBlockingStub(channel).groupManagement(list))
        .isInstanceOfSatisfying(StatusRuntimeException.class,
            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED));
  }

  /** Ratis has a call between peers that Borough never makes, and a later Ratis may have more. */
  @Test
  void aCallBetweenPeersThatBoroughDoesNotKnowIsRefused() {
    assertThatThrownBy(() -> peer().readIndex(ReadIndexRequestProto.newBuilder().setServerRequest(header()).build()))
        .isInstanceOfSatisfying(StatusRuntimeException.class,
            e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED));
    assertThat(node.audited()).anyMatch(line -> line.contains("readIndex"));
  }

  /** A node that lost its disk is another peer at the old address: its copy must not count for the lost one's. */
  @Test
  void aRequestForThePeerThatWasHereBeforeIsRefused() {
    RaftRpcRequestProto former = header().toBuilder().setReplyId(ByteString.copyFromUtf8("a-former")).build();
    AppendEntriesRequestProto append = AppendEntriesRequestProto.newBuilder(append(1, 1)).setServerRequest(former)
        .build();
    RequestVoteRequestProto vote = RequestVoteRequestProto.newBuilder(vote(1, false)).setServerRequest(former).build();
    RaftServerProtocolServiceStub stream = RaftServerProtocolServiceGrpc.newStub(channel);
    assertThatThrownBy(() -> send(stream::appendEntries, append)).hasMessageContaining("a-former is not here");
    assertThatThrownBy(() -> peer().requestVote(vote)).hasMessageContaining("a-former is not here");
  }

  /** An old copy of a data folder has forgotten votes and entries that the others count on. */
  @Test
  void votesAndEntriesFromOrForAnOutdatedLifeAreRefused() {
    long refused = node.refusedMessages();
    long term = node.state().term();
    RaftRpcRequestProto other = header().toBuilder().setRequestorId(ByteString.copyFromUtf8("b-i")).build();
    AppendEntriesRequestProto append = append(term + 1, term).toBuilder().clearEntries().setServerRequest(other)
        .build();
    RequestVoteRequestProto vote = vote(term + 1, false).toBuilder().setServerRequest(other).build();
    RaftServerProtocolServiceStub stream = RaftServerProtocolServiceGrpc.newStub(channel);

    Map.of("b-i", " runs from an outdated data folder", TestNode.peerId(node.nodeId()), " is not here")
        .forEach((outdated, why) -> {
          node.outdated().add(outdated);
          assertThatThrownBy(() -> peer().requestVote(vote)).hasMessage("UNAVAILABLE: " + outdated + why);
          assertThatThrownBy(() -> send(stream::appendEntries, append)).hasMessage("UNAVAILABLE: " + outdated + why);
          node.outdated().clear();
        });
    assertThat(node.refusedMessages()).isEqualTo(refused + 4);
    assertThat(node.state().term()).isEqualTo(term);

    send(stream::appendEntries, append);
    await().until(() -> node.state().term() > term);
  }

  /** Its configuration would count, although the snapshot itself does not: two majorities would be possible. */
  @Test
  void aSnapshotOfALeaderThatWasDeposedIsRefused() {
    long term = node.state().term();
    InstallSnapshotRequestProto old = InstallSnapshotRequestProto.newBuilder().setServerRequest(header())
        .setLeaderTerm(term - 1)
        .setLastRaftConfigurationLogEntryProto(LogEntryProto.newBuilder().setTerm(term - 1).setIndex(0)
            .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(
                RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("b-i")).setAddress("b"))))
        .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder().setTermIndex(
            TermIndexProto.newBuilder().setTerm(term - 1).setIndex(1))).build();
    RaftServerProtocolServiceStub stream = RaftServerProtocolServiceGrpc.newStub(channel);
    assertThatThrownBy(() -> send(stream::installSnapshot, old)).isInstanceOf(StatusRuntimeException.class);
    assertThat(node.state().peers()).containsExactly(node.nodeId());
  }

  /** A group that was brought far may still get new replicas, which begin in no term at all. */
  @Test
  void aReplicaInNoTermYetTakesUpWhateverItsGroupHasComeTo() {
    TermLimit empty = new TermLimit(any -> 0);
    assertThat(empty.refusal(append(3 * TermLimit.MAX_AHEAD, 1))).isNull();
    assertThat(empty.refusal(snapshot(3 * TermLimit.MAX_AHEAD))).isNull();
    assertThat(empty.refusal(append(HIGHEST, 1))).isNotNull();
    assertThat(new TermLimit(any -> 1).refusal(append(3 * TermLimit.MAX_AHEAD, 1))).isNotNull();
  }

  /** A node that was away while the others elected often must be heard, and its group's term be taken up. */
  @Test
  void aTermThatAPeerCanHaveIsTakenUp() {
    long term = node.state().term() + TermLimit.MAX_AHEAD - 1_000;
    assertThat(peer().requestVote(vote(term, false)).getTerm()).isEqualTo(term);
    await().atMost(PATIENCE).until(() -> node.leads() && node.state().term() > term);
    await(node.put("k", "v"));
    assertThat(node.get("k")).isEqualTo("v");
  }

  /** Voters that have missed the replica's removal still count on the votes and the log that were deleted. */
  @Test
  void aRebuiltReplicaHelpsNobodyToLeadWhoHasMissedItsRemovalNorLeadsSoItself() {
    node.stop();
    node.start().call(new CloseGroup(group, 7, 1_000));
    node.stop();
    channel.shutdownNow();
    node.start().open(group);
    channel = NettyChannelBuilder.forAddress("127.0.0.1", node.row().raftPort()).usePlaintext().build();
    RaftServerProtocolServiceStub stream = RaftServerProtocolServiceGrpc.newStub(channel);
    RequestVoteRequestProto behind = vote(9, false).toBuilder().setCandidateLastEntry(index(6)).build();
    assertThatThrownBy(() -> send(stream::appendEntries, append(6, 6))).hasMessageContaining("lacks the committed");
    assertThatThrownBy(() -> send(stream::installSnapshot, snapshot(6))).hasMessageContaining("lacks the committed");
    assertThatThrownBy(() -> peer().requestVote(behind)).hasMessageContaining("lacks the committed");
    assertThat(node.state().term()).isZero();
    send(stream::appendEntries, append(7, 7).toBuilder().clearEntries()
        .setServerRequest(header().toBuilder().setRequestorId(ByteString.copyFromUtf8("b-i"))).build());
    await().until(() -> node.state().term() == 7);

    node.call(new CloseGroup(group));
    node.open(group, node); // the configuration at the beginning of the log, in which it is the only voter
    await().atMost(PATIENCE).until(() -> node.failedReplicas() > 0 || node.leads());
    assertThat(node.leads()).isFalse();
  }
}
