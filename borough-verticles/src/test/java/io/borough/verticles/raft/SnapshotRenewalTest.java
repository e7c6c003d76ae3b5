package io.borough.verticles.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.UnitTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.raft.offline.StoppedGroup;
import io.borough.verticles.raft.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot is replaced by another of the same entry, which has the same name. */
@UnitTest
class SnapshotRenewalTest {
  private static final TermIndex AT = TermIndex.valueOf(1, 5);

  @TempDir
  Path folder;

  private SnapshotStore open() throws IOException {
    SnapshotStore snapshots = new SnapshotStore();
    snapshots.init(new RecordedStorage(name -> folder.resolve(name).toFile()));
    return snapshots;
  }

  private static void write(Path snapshot, String table) throws IOException {
    Files.createFile(Files.createDirectories(snapshot).resolve(table));
  }

  private void assertOnly(SnapshotStore snapshots, String table) throws IOException {
    Path snapshot = folder.resolve("sm").resolve("1_5");
    assertThat(DurableFiles.list(folder.resolve("sm"))).containsExactly(snapshot);
    assertThat(DurableFiles.list(snapshot)).containsExactly(snapshot.resolve(table));
    assertThat(snapshots.getLatestSnapshot().getFiles().get(0).getPath()).isEqualTo(snapshot.resolve(table));
  }

  @Test
  void theFormerStaysUntilTheNewOneIsComplete() throws IOException {
    SnapshotStore snapshots = open();
    snapshots.add(AT, snapshot -> write(snapshot, "1.sst"));
    assertThatThrownBy(() -> snapshots.add(AT, snapshot -> {
      write(snapshot, "2.sst");
      throw new IOException("no room");
    })).hasMessage("no room");
    assertOnly(snapshots, "1.sst");
    snapshots.add(AT, snapshot -> write(snapshot, "3.sst"));
    assertOnly(snapshots, "3.sst");
  }

  @Test
  void aCrashBetweenTheTwoRenamesLeavesTheFormer() throws IOException {
    write(folder.resolve("sm/.renewed-1_5"), "1.sst");
    write(folder.resolve("sm/.unfinished-1_5"), "2.sst");
    assertOnly(open(), "1.sst");
  }

  /** The commands for a stopped node, which repair nothing, must see what a node would open. */
  @Test
  void aStoppedGroupHasTheFormerUntilTheNewOneIsInItsPlace() throws IOException {
    write(folder.resolve("sm/.renewed-1_5"), "1.sst");
    write(folder.resolve("sm/.unfinished-1_5"), "2.sst");
    assertThat(new StoppedGroup(folder).snapshots())
        .containsExactly(new StoppedGroup.Snapshot(folder.resolve("sm/.renewed-1_5"), 1, 5));
    Files.move(folder.resolve("sm/.unfinished-1_5"), folder.resolve("sm/1_5"));
    assertThat(new StoppedGroup(folder).snapshots())
        .containsExactly(new StoppedGroup.Snapshot(folder.resolve("sm/1_5"), 1, 5));
  }

  @Test
  void aCrashAfterThemLeavesTheNewOne() throws IOException {
    write(folder.resolve("sm/.renewed-1_5"), "1.sst");
    write(folder.resolve("sm/1_5"), "2.sst");
    assertOnly(open(), "2.sst");
  }
}
