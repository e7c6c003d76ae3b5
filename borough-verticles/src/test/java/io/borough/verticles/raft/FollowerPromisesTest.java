package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.topology.RingNode;
import io.borough.info.NodeState;
import io.borough.testing.NodeTest;
import io.borough.testing.WatchedVertx;
import io.borough.verticles.FakeBus;
import io.borough.verticles.raft.append.SharedCalls;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a follower promises to leaders and candidates, when their requests meet. The test speaks for the two other
 * voters, {@code b} and {@code c}.
 */
@NodeTest
@ParameterizedClass(name = "shared stream: {0}")
@ValueSource(booleans = {false, true})
class FollowerPromisesTest {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0011");
  private static final int ROUNDS = 40;

  @Parameter
  boolean shared;

  @TempDir
  Path folder;

  private final Vertx vertx = new WatchedVertx().get();
  private TestNode node;
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    node = new TestNode(vertx, new FakeBus(vertx), "a", folder, TestNode.options().setElectionTimeoutMs(30_000))
        .start();
    node.call(new OpenGroup(TestNode.SHARD, GROUP, List.of(node.row(), absent("b"), absent("c"))));
    channel = NettyChannelBuilder.forAddress("127.0.0.1", node.row().raftPort()).usePlaintext().build();
  }

  @AfterEach
  void stop() throws InterruptedException {
    assertThat(channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    node.stop();
    await(vertx.close());
  }

  private static RingNode absent(String name) {
    return new RingNode(nodeId(name), "i", "127.0.0.1", 1, 1, 1, -1, "", 1, NodeState.UP);
  }

  private static RaftRpcRequestProto from(String name) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(TestNode.peerId(nodeId(name))))
        .setReplyId(ByteString.copyFromUtf8(TestNode.peerId(nodeId("a"))))
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.valueOf(GROUP))).build();
  }

  private static TermIndexProto last(long term, long index) {
    return TermIndexProto.newBuilder().setTerm(term).setIndex(index).build();
  }

  /** A request for entries of one term, the first of which follows {@code previous}. */
  private static AppendEntriesRequestProto append(long term, TermIndexProto previous, int count) {
    long first = previous == null ? 0 : previous.getIndex() + 1;
    AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder().setServerRequest(from("b"))
        .setLeaderTerm(term)
        .addAllEntries(LongStream.range(first, first + count).mapToObj(index -> LogEntryProto.newBuilder()
            .setTerm(term).setIndex(index).setMetadataEntry(MetadataProto.getDefaultInstance()).build()).toList());
    return (previous == null ? request : request.setPreviousLog(previous)).build();
  }

  /** A stream of requests from leader {@code b}, as Ratis opens one for each connection. */
  private final class Entries implements StreamObserver<AppendEntriesReplyProto> {
    private final Queue<CompletableFuture<AppendEntriesReplyProto>> open = new ConcurrentLinkedQueue<>();
    private final StreamObserver<AppendEntriesRequestProto> requests =
        RaftServerProtocolServiceGrpc.newStub(shared ? SharedCalls.on(channel) : channel).appendEntries(this);

    CompletableFuture<AppendEntriesReplyProto> send(AppendEntriesRequestProto request) {
      CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
      open.add(reply);
      requests.onNext(request);
      return reply.orTimeout(20, TimeUnit.SECONDS);
    }

    @Override
    public void onNext(AppendEntriesReplyProto reply) {
      open.remove().complete(reply);
    }

    @Override
    public void onError(Throwable failure) {
      new ArrayDeque<>(open).forEach(reply -> reply.completeExceptionally(failure));
    }

    @Override
    public void onCompleted() {
      onError(new IllegalStateException("the stream has ended"));
    }
  }

  private boolean votesForC(long term, TermIndexProto last) {
    return RaftServerProtocolServiceGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS)
        .requestVote(RequestVoteRequestProto.newBuilder().setServerRequest(from("c")).setCandidateTerm(term)
            .setCandidateLastEntry(last).build())
        .getServerReply().getSuccess();
  }

  /** After a broken connection a leader sends again what it has no reply to, with what came since. */
  @Test
  void aFollowerHasEveryEntryThatItConfirms() {
    Entries former = new Entries();
    Entries next = new Entries();
    TermIndexProto last = null;
    for (int round = 0; round < ROUNDS; round++) {
      CompletableFuture<AppendEntriesReplyProto> first = former.send(append(1, last, 1));
      AppendEntriesReplyProto more = next.send(append(1, last, 3)).join();
      first.join();
      if (more.getResult() == AppendResult.SUCCESS) {
        last = last(1, more.getMatchIndex());
        assertThat(next.send(append(1, last, 1)).join().getResult()).as("after entry %s", last)
            .isEqualTo(AppendResult.SUCCESS);
      }
    }
    assertThat(last).isNotNull();
  }

  /** Otherwise the leader counts the entry as on two of three disks, and the next one leads without it. */
  @Test
  void aFollowerDoesNotVoteForACandidateThatLacksWhatItConfirms() {
    Entries entries = new Entries();
    TermIndexProto last = last(1, entries.send(append(1, null, 1)).join().getMatchIndex());
    int votes = 0;
    int confirmed = 0;
    for (long term = 2; term < 2 * ROUNDS; term += 2) {
      CompletableFuture<AppendEntriesReplyProto> added = entries.send(append(term, last, 1));
      boolean vote = votesForC(term + 1, last);
      boolean isAdded = added.join().getResult() == AppendResult.SUCCESS;
      assertThat(vote && isAdded).as("term %s: entry %s is confirmed, and voted against", term, last.getIndex() + 1)
          .isFalse();
      votes += vote ? 1 : 0;
      confirmed += isAdded ? 1 : 0;
      last = isAdded ? last(term, added.join().getMatchIndex()) : last;
    }
    assertThat(votes + confirmed).isPositive();
  }
}
