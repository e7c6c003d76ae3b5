package io.borough.verticles.raft.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.testing.UnitTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.raft.FaultyStore;
import io.borough.verticles.raft.FaultyStores;
import io.borough.verticles.raft.ShardOnDisk;
import io.borough.verticles.statemachine.ShardStores;
import io.borough.verticles.storage.RecordedStores;
import io.borough.verticles.storage.ReferenceLog;
import io.borough.verticles.storage.RocksStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which replicas open although one of their parts is damaged or missing, and which are made anew. */
@UnitTest
class ReplicaContinuityTest {
  private static final int ENTRIES = 5;

  @TempDir
  Path folder;

  private final ReferenceLog log = new ReferenceLog();
  private final RocksStores stores = new RocksStores(RecordedStores.options());
  private ShardOnDisk replica;

  @BeforeEach
  void begin() throws IOException {
    log.addWithoutCommands(new Random(1));
    while (log.last() < 2 * ENTRIES) {
      log.addCommands(new Random(log.last()));
    }
    open();
    apply(ENTRIES);
    replica.snapshot();
  }

  @AfterEach
  void end() {
    stores.close();
  }

  private void open() throws IOException {
    replica = new ShardOnDisk(name -> folder.resolve(name).toFile(), stores, log);
  }

  private void apply(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      replica.append();
    }
    replica.applyAll();
  }

  private Path snapshot() throws IOException {
    return DurableFiles.list(folder.resolve("sm")).get(0);
  }

  private static void assertDamaged(ThrowingCallable opening, String message) {
    assertThatThrownBy(opening).isInstanceOf(IOException.class).hasMessageContaining(message)
        .hasCauseInstanceOf(StorageException.class)
        .satisfies(e -> assertThat(((StorageException) e.getCause()).code()).isEqualTo(ErrorCode.CORRUPT_DATA));
  }

  /** A power cut may leave a part of a snapshot that was being deleted. */
  @Test
  void aStoreThatIsNewerThanADamagedSnapshotOpens() throws IOException {
    apply(2);
    replica.close();
    Files.delete(snapshot().resolve("CURRENT"));
    open();
    assertThat(replica.applied()).isEqualTo(ENTRIES + 1);
    assertThat(log.difference(stores, ShardOnDisk.SHARD)).isNull();
  }

  /** Other replicas are built from the newest snapshot. */
  @Test
  void aDamagedSnapshotIsTakenAgain() throws IOException {
    replica.close();
    Files.delete(snapshot().resolve("CURRENT"));
    open();
    assertThat(replica.applied()).isEqualTo(ENTRIES - 1);
    assertThat(snapshot().resolve("CURRENT")).exists();
  }

  @Test
  void aStoreThatIsOlderThanADamagedSnapshotIsNotEnough() throws IOException {
    replica.close();
    Path later = snapshot().resolveSibling("1_1000");
    Files.move(snapshot(), later);
    Files.delete(later.resolve("CURRENT"));
    Files.delete(replica.segment());
    assertDamaged(this::open, "cannot open");
    assertDamaged(this::open, "cannot open"); // it still proves that entries are missing
  }

  /** Ratis would wait for the entries in between for ever. */
  @Test
  void aReplicaWhoseLogBeginsAfterItsStoreIsDamaged() throws IOException {
    replica.close();
    Path segment = replica.segment().resolveSibling("log_inprogress_" + ENTRIES);
    Files.move(replica.segment(), segment);
    open();
    replica.close();
    Files.move(segment, segment.resolveSibling("log_inprogress_" + (ENTRIES + 1)));
    assertDamaged(this::open, "the log begins with entry " + (ENTRIES + 1));
  }

  /** Ratis goes on from the snapshot, not from the store: it would wait for purged entries, and never close. */
  @Test
  void aReplicaThatCannotReplaceItsDamagedSnapshotOpensOnlyWhenItCan() throws IOException {
    replica.close();
    Files.delete(snapshot().resolve("CURRENT"));
    ShardStores failing =
        new FaultyStores(stores, store -> new FaultyStore(store, () -> true, entry -> entry), () -> { });
    assertThatThrownBy(() -> new ShardOnDisk(name -> folder.resolve(name).toFile(), failing, log))
        .hasMessageContaining("the test's disk fails");
    open();
    assertThat(replica.applied()).isEqualTo(ENTRIES - 1);
  }

  /** A power cut may tear the files of a young store, of which the log is the only other copy. */
  @Test
  void aDamagedStoreWithoutASnapshotIsRebuiltFromAWholeLog() throws IOException {
    replica.close();
    DurableFiles.delete(snapshot());
    for (Path file : DurableFiles.list(DurableFiles.list(folder.resolve("db")).stream().filter(Files::isDirectory)
        .findFirst().orElseThrow())) {
      if (file.getFileName().toString().startsWith("MANIFEST")) {
        Files.write(file, new byte[] {1, 2, 3, 4, 5, 6, 7, 8});
      }
    }
    assertDamaged(this::open, "cannot open");
    Files.move(replica.segment(), replica.segment().resolveSibling("log_inprogress_0"));
    open();
    apply(ENTRIES);
    assertThat(log.difference(stores, ShardOnDisk.SHARD)).isNull();
  }

  private static String contradiction(long appliedTerm, long applied, long previousTerm, long previous, long... terms) {
    AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
        .setPreviousLog(TermIndexProto.newBuilder().setTerm(previousTerm).setIndex(previous));
    for (int i = 0; i < terms.length; i++) {
      request.addEntries(LogEntryProto.newBuilder().setTerm(terms[i]).setIndex(previous + 1 + i));
    }
    return ReplicaContinuity.contradiction(TermIndex.valueOf(appliedTerm, applied), request.build());
  }

  /** Ratis would refuse such a leader's entries for ever, and say nothing. */
  @Test
  void aReplicaNoticesThatItsLeaderLacksWhatItHasApplied() {
    assertThat(contradiction(3, 100, 3, 90, 5)).contains("entry 100 of term 3", "entry 91 is of term 5");
    assertThat(contradiction(3, 100, 3, 98, 3, 5, 5)).contains("entry 100 is of term 5");
    assertThat(contradiction(3, 100, 5, 95)).isNotNull();
    assertThat(contradiction(3, 100, 3, 100, 5)).isNull();
    assertThat(contradiction(3, 100, 3, 98, 3, 3, 5)).isNull();
    assertThat(contradiction(3, 100, 2, 40, 3, 3)).isNull();
    assertThat(contradiction(3, 100, 5, 200, 5)).isNull();
    assertThat(contradiction(0, -1, 0, 0, 1)).isNull();
  }

  private static boolean isAhead(long applied, long leaderTerm, long previousTerm, long previous, long leaderCommit) {
    return ReplicaContinuity.isAhead(TermIndex.valueOf(3, applied), AppendEntriesRequestProto.newBuilder()
        .setPreviousLog(TermIndexProto.newBuilder().setTerm(previousTerm).setIndex(previous))
        .setLeaderTerm(leaderTerm).setLeaderCommit(leaderCommit).build());
  }

  /** A new leader does not know what is committed, before it has committed an entry of its own. */
  @Test
  void onlyALeaderThatHasCommittedAnEntryOfItsTermCanBeBehind() {
    assertThat(isAhead(100, 3, 3, 90, 90)).isTrue();
    assertThat(isAhead(100, 3, 3, 100, 100)).isFalse();
    assertThat(isAhead(100, 3, 3, 101, 90)).isFalse();
    assertThat(isAhead(100, 4, 3, 90, 90)).isFalse();
  }
}
