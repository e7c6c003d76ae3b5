package io.borough.verticles.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.UnitTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.GuardedFile;
import io.borough.verticles.kit.disk.CrashedDisk;
import io.borough.verticles.kit.disk.CrashedDisk.Loss;
import io.borough.verticles.kit.disk.RecordedFolder;
import io.borough.verticles.raft.IdleListener;
import io.borough.verticles.raft.RecordedStorage;
import io.borough.verticles.raft.ShardOnDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A vote that somebody may count on is there after a power cut. Ratis's writing is done here as Ratis 3.3 does it. */
@UnitTest
class DurableVotesTest {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));

  private static final String NOBODY = "term=1\nvotedFor=\n";
  private static final String VOTE = "term=1\nvotedFor=b\n";

  private final List<String> failures = new ArrayList<>();
  private Path temporary;
  private RecordedFolder disk;
  private GroupStateMachine replica;

  @BeforeEach
  void begin() throws IOException {
    temporary = CrashedDisk.temporaryFolder();
    Path current = Files.createDirectories(temporary.resolve("disk").resolve("current"));
    Files.writeString(current.resolve("raft-meta"), NOBODY);
    disk = new RecordedFolder(temporary.resolve("disk"));
    replica = new GroupStateMachine(new IdleListener() {
      @Override
      public void failed(String what, Throwable cause) {
        failures.add(what);
      }
    });
    replica.initialize(ShardOnDisk.server(), GROUP, new RecordedStorage(disk::file));
  }

  @AfterEach
  void end() throws IOException {
    DurableFiles.delete(temporary);
  }

  private void vote(String candidate) throws IOException {
    Path vote = disk.path().resolve("current").resolve("raft-meta");
    Path unfinished = vote.resolveSibling("raft-meta.tmp");
    try (FileChannel file = FileChannel.open(unfinished, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      file.write(StandardCharsets.UTF_8.encode(candidate));
      file.force(true);
    }
    Files.move(unfinished, vote, StandardCopyOption.ATOMIC_MOVE);
  }

  private String voteAfterPowerCut() throws IOException {
    Path image = temporary.resolve("image");
    CrashedDisk.write(disk, disk.count(), Loss.ALL_UNSYNCED, new Random(1), image);
    String vote = Files.readString(image.resolve("current").resolve("raft-meta"));
    DurableFiles.delete(image);
    return vote;
  }

  /** Answers a request as Ratis's service does, and returns what the vote would be if the power failed right then. */
  private String answer(boolean isPreVote, boolean isGranted) throws IOException {
    List<String> sent = new ArrayList<>();
    DurableVotes votes = new DurableVotes(group -> {
      assertThat(group).isEqualTo(GROUP);
      return replica.health().syncVote();
    });
    ServerCall<RequestVoteRequestProto, RequestVoteReplyProto> call = new Call(() -> sent.add(voteAfterPowerCut()));
    RequestVoteReplyProto reply = RequestVoteReplyProto.newBuilder().setServerReply(RaftRpcReplyProto.newBuilder()
        .setSuccess(isGranted).setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP))).setTerm(1).build();
    ServerCallHandler<RequestVoteRequestProto, RequestVoteReplyProto> ratis =
        (intercepted, headers) -> new ServerCall.Listener<RequestVoteRequestProto>() {
          @Override
          public void onMessage(RequestVoteRequestProto request) {
            intercepted.sendMessage(reply);
          }
        };
    votes.interceptCall(call, new Metadata(), ratis)
        .onMessage(RequestVoteRequestProto.newBuilder().setPreVote(isPreVote).build());
    assertThat(sent).hasSize(1);
    return sent.get(0);
  }

  @Test
  void aGrantedVoteLeavesWhenAPowerCutCannotTakeItBack() throws IOException {
    vote(VOTE);
    assertThat(voteAfterPowerCut()).as("what Ratis itself does").isEqualTo(NOBODY);
    assertThat(answer(false, true)).isEqualTo(VOTE);
  }

  /** Ratis stores the vote without a checksum. */
  @Test
  void aGrantedVoteLeavesWithACopyThatShowsAChange() throws IOException {
    vote(VOTE);
    answer(false, true);
    Path stored = disk.path().resolve("current").resolve("raft-meta");
    Files.writeString(stored, VOTE.replace("=b", "=c"));
    assertThat(new GuardedFile(stored).restore()).isEqualTo(VOTE.indexOf("b"));
    assertThat(Files.readString(stored)).isEqualTo(VOTE);
  }

  /** Ratis lets a candidate write its own vote while it grants a vote of a later term, and the slower write stays. */
  @Test
  void aVoteThatAnEarlierTermHasOverwrittenIsNotSent() throws IOException {
    vote(VOTE);
    vote("term=0\nvotedFor=a\n");
    assertThatThrownBy(() -> answer(false, true)).isInstanceOf(StatusRuntimeException.class);
    assertThat(failures).isEmpty();
  }

  /** Elections do not wait for the disk without need. */
  @Test
  void whatPromisesNothingIsNotSynced() throws IOException {
    vote(VOTE);
    assertThat(answer(true, true)).isEqualTo(NOBODY);
    assertThat(answer(false, false)).isEqualTo(NOBODY);
  }

  @Test
  void aReplicaThatLeadsOrFollowsHasStoredItsTermBefore() throws IOException {
    vote(VOTE);
    replica.notifyLeaderChanged(null, null);
    assertThat(voteAfterPowerCut()).isEqualTo(VOTE);
  }

  @Test
  void aVoteThatCannotBeStoredIsNotSentAndFailsItsReplica() throws IOException {
    DurableFiles.delete(disk.path().resolve("current"));
    assertThatThrownBy(() -> answer(false, true)).isInstanceOf(StatusRuntimeException.class);
    assertThatThrownBy(() -> replica.notifyLeaderChanged(null, null)).isInstanceOf(UncheckedIOException.class);
    assertThat(failures).containsExactly("its vote could not be stored");
    assertThat(replica.health().isDamaged()).isTrue();
  }

  private interface Sending {
    void run() throws IOException;
  }

  /** A call whose reply is looked at in the moment in which it is sent. */
  private static final class Call extends ServerCall<RequestVoteRequestProto, RequestVoteReplyProto> {
    private final Sending sending;

    Call(Sending sending) {
      this.sending = sending;
    }

    @Override
    public void sendMessage(RequestVoteReplyProto message) {
      try {
        sending.run();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<RequestVoteRequestProto, RequestVoteReplyProto> getMethodDescriptor() {
      return RaftServerProtocolServiceGrpc.getRequestVoteMethod();
    }
  }
}
