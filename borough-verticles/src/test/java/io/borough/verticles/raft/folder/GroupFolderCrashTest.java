package io.borough.verticles.raft.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.disk.CrashedDisk;
import io.borough.verticles.kit.disk.CrashedDisk.Loss;
import io.borough.verticles.kit.disk.RecordedFolder;
import io.borough.verticles.raft.server.RatisServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * The folder of all groups after a crash before or after any write: a replica that was opened is there whole, one that
 * was deleted can be made again, and the largest entry size is never forgotten. The vote is written here as Ratis
 * writes it; everything else is production's code, in the order of {@link RatisServer}.
 */
@UnitTest
class GroupFolderCrashTest {
  private static final List<UUID> GROUPS = List.of(new UUID(1, 1), new UUID(1, 2));
  private static final int STEPS = 12;

  /** What must be on the disk when so many changes were recorded; a change to it has begun after {@code count}. */
  private record Known(int count, List<UUID> held, List<UUID> doubtful, int entryBytes) {}

  private final List<Known> known = new ArrayList<>();
  private RecordedFolder disk;
  private Path groups;

  @Test
  void afterACrashAtAnyMomentEachReplicaIsThereOrCanBeMade() {
    Trials.run(4, values -> {
      Path temporary = CrashedDisk.temporaryFolder();
      try {
        run(new Random(values.seed()), temporary);
      } finally {
        DurableFiles.delete(temporary);
      }
    });
  }

  private void run(Random random, Path temporary) throws IOException {
    known.clear();
    disk = new RecordedFolder(Files.createDirectory(temporary.resolve("disk")));
    groups = disk.path().resolve("shards");
    int begin = disk.count();
    List<UUID> held = new ArrayList<>();
    int entryBytes = 0;
    for (int i = 0; i < STEPS; i++) {
      UUID group = GROUPS.get(random.nextInt(GROUPS.size()));
      known.add(new Known(disk.count(), List.copyOf(held), List.of(group), entryBytes));
      if (i == 0 || random.nextInt(4) == 0) {
        entryBytes = MaxEntrySizeFile.of(groups, 1 + random.nextInt(2_000));
        PendingDeletions.in(groups);
      } else if (held.remove(group)) {
        new ReplicaMarkers(groups).remove(group);
        PendingDeletions.in(groups).discard(group.toString());
      } else {
        create(group);
        new ReplicaMarkers(groups).add(group);
        held.add(group);
      }
      known.add(new Known(disk.count(), List.copyOf(held), List.of(), entryBytes));
    }
    for (int count = begin; count <= disk.count(); count++) {
      for (Loss loss : Loss.values()) {
        Path image = temporary.resolve("image");
        CrashedDisk.write(disk, count, loss, random, image);
        check(image.resolve("shards"), at(count), loss + " after change " + count);
        DurableFiles.delete(image);
      }
    }
  }

  /** Makes a group's folder with its first vote. */
  private void create(UUID group) throws IOException {
    Path current = Files.createDirectories(groups.resolve(group.toString()).resolve("current"));
    Path vote = current.resolve("raft-meta.tmp");
    try (FileChannel file = FileChannel.open(vote, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {1}));
      file.force(true);
    }
    Files.move(vote, current.resolve("raft-meta"));
  }

  private Known at(int count) {
    Known last = new Known(0, List.of(), List.of(), 0);
    for (Known each : known) {
      last = each.count <= count ? each : last;
    }
    return last;
  }

  private static void check(Path groups, Known expected, String crash) throws IOException {
    assertThat(MaxEntrySizeFile.of(groups, 1)).as(crash).isGreaterThanOrEqualTo(expected.entryBytes);
    PendingDeletions.in(groups);
    ReplicaMarkers markers = new ReplicaMarkers(groups);
    for (UUID group : GROUPS) {
      Path vote = groups.resolve(group.toString()).resolve("current").resolve("raft-meta");
      assertThat(markers.isLost(group)).as("%s: group %s counts as lost", crash, group).isFalse();
      if (!expected.doubtful.contains(group)) {
        assertThat(Files.exists(vote)).as("%s: group %s", crash, group).isEqualTo(expected.held.contains(group));
      }
    }
    assertThat(DurableFiles.list(groups).stream().map(path -> path.getFileName().toString()))
        .as(crash).noneMatch(name -> name.startsWith(".trash"));
  }
}
