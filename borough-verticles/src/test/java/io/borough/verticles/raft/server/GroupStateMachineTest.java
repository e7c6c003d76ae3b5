package io.borough.verticles.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.ErrorCode;
import io.borough.testing.UnitTest;
import io.borough.verticles.raft.IdleListener;
import io.borough.verticles.raft.RecordedStorage;
import io.borough.verticles.raft.ShardOnDisk;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After which failures a replica may be opened again from its own files. */
@UnitTest
class GroupStateMachineTest {
  private final List<String> failures = new ArrayList<>();
  private final GroupStateMachine stateMachine = new GroupStateMachine(new IdleListener() {
    @Override
    public void failed(String what, Throwable cause) {
      failures.add(what + ": " + cause.getMessage());
    }
  });
  private final ReplicaHealth health = stateMachine.health();

  /** Its pages may be taken for written although they are not: the entries would count as this replica's votes. */
  @Test
  void aLogWhoseSyncFailedIsNotBelieved() {
    stateMachine.notifyLogFailed(new IOException("Input/output error"), null);
    assertThat(health.hasFailed()).isTrue();
    assertThat(health.isDamaged()).isTrue();
  }

  @Test
  void aLogThatMetAFullDiskIsWhole() {
    stateMachine.notifyLogFailed(new CompletionException(new IOException("No space left on device")), null);
    assertThat(health.hasFailed()).isTrue();
    assertThat(health.isDamaged()).isFalse();
  }

  /** Its copies are whole, and the replica is opened again from them. */
  @Test
  void aVoteThatMetAFullDiskIsRestored(@TempDir Path folder) throws IOException {
    Path vote = Files.writeString(
        Files.createDirectory(folder.resolve("current")).resolve("raft-meta"), "term=1\nvotedFor=\n");
    stateMachine.initialize(ShardOnDisk.server(), RaftGroupId.valueOf(new UUID(1, 1)),
        new RecordedStorage(name -> folder.resolve(name).toFile()));
    Files.write(vote, new byte[0]);
    assertThatThrownBy(health::syncVote).isInstanceOf(IOException.class);
    assertThat(health.hasFailed()).isTrue();
    assertThat(health.isDamaged()).isFalse();
  }

  /** A deposed leader that wakes up knows less than this replica, and no write is lost. */
  @Test
  void aLeaderOfAnEarlierTermContradictsNothing() {
    stateMachine.notifyTermIndexUpdated(3, 10);
    AppendEntriesRequestProto request = AppendEntriesRequestProto.newBuilder().setLeaderTerm(4)
        .setPreviousLog(TermIndex.valueOf(4, 5).toProto()).build();
    health.heard(request, 5);
    assertThat(health.hasFailed()).isFalse();
    health.heard(request, 4);
    assertThat(health.hasFailed()).isTrue();
  }

  /** A node that has too many files open for a moment would otherwise throw whole replicas away. */
  @Test
  void aLogWhoseFileCouldNotBeOpenedIsWhole() {
    stateMachine.notifyLogFailed(new FileSystemException("log_inprogress_7", null, "Too many open files"), null);
    assertThat(health.isDamaged()).isFalse();
  }

  @Test
  void aLogWhoseFolderIsMissingIsDamaged() {
    stateMachine.notifyLogFailed(new NoSuchFileException("log_inprogress_7"), null);
    assertThat(health.isDamaged()).isTrue();
  }

  @Test
  void aStoreThatIsDamagedIsNotOpenedAgainAndOneThatFailedIs() {
    health.fail("entry 1 was not applied", ErrorCode.STORAGE_FAILED.failure("?"));
    assertThat(health.isDamaged()).isFalse();
    health.fail("entry 2 was not applied", ErrorCode.CORRUPT_DATA.failure("!"));
    assertThat(failures).as("the first failure alone counts").hasSize(1);
    assertThat(health.isDamaged()).isFalse();
  }

  @Test
  void damageIsSeenThroughOtherFailures() {
    health.fail("?", new IOException("?", ErrorCode.CORRUPT_DATA.failure("!")));
    assertThat(health.isDamaged()).isTrue();
  }
}
