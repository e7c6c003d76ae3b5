package io.borough.verticles.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.Ring;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.disk.CrashedDisk;
import io.borough.verticles.kit.disk.CrashedDisk.Loss;
import io.borough.verticles.kit.disk.RecordedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node's folder after a crash at any moment: it is the one that was saved last, or the one being saved. */
@UnitTest
class DataFolderCrashTest {
  private static final int LIVES = 3;

  /** What a node knew of itself when so many changes had reached the disk's queue. */
  private record Saved(int count, NodeRecord node, Ring ring) {}

  private final long seed = Seeds.forTest();
  private final Random random = new Random(seed);
  private final List<Saved> saved = new ArrayList<>();
  private Path temporary;
  private RecordedFolder recorded;

  @BeforeEach
  void begin() throws IOException {
    temporary = CrashedDisk.temporaryFolder();
  }

  @AfterEach
  void end() throws IOException {
    DurableFiles.delete(temporary);
  }

  @Test
  void afterACrashAtAnyMomentANodeIsWhoItWas() throws Exception {
    Path disk = Files.createDirectory(temporary.resolve("disk"));
    recorded = new RecordedFolder(disk);
    int begin = recorded.count();
    for (int life = 0; life < LIVES; life++) {
      live(life);
    }
    int crashes = 0;
    for (int count = begin; count <= recorded.count(); count++) {
      for (Loss loss : Loss.values()) {
        for (int i = 0; i < (loss == Loss.SOME_UNSYNCED ? 4 : 1); i++) {
          check(count, loss);
          crashes++;
        }
      }
    }
    assertThat(crashes).isGreaterThan(300);
  }

  private void live(int life) throws IOException {
    try (DataFolder folder = DataFolder.open(recorded.path().resolve("data"), "borough")) {
      note(folder);
      if (life == 1) {
        folder.save(folder.node().founderOf("c1", new UUID(1, 2)));
        note(folder);
      }
      folder.save(folder.node().withPorts(new NodeRecord.Ports(life + 1, 2, 3, -1)));
      note(folder);
      if (life >= 1) {
        folder.save(DataFolderTest.ring("c1", life).lifted());
        note(folder);
      }
    }
  }

  private void note(DataFolder folder) {
    saved.add(new Saved(recorded.count(), folder.node(), folder.ring()));
  }

  private void check(int count, Loss loss) throws IOException {
    Path image = temporary.resolve("image");
    CrashedDisk.write(recorded, count, loss, random, image);
    int next = 0;
    while (next < saved.size() && saved.get(next).count <= count) {
      next++;
    }
    String crash = "seed " + seed + ", " + loss + " after change " + count;
    if (DataFolder.isKnown(image.resolve("data"))) {
      try (StoppedFolder stopped = StoppedFolder.openToChange(image.resolve("data"))) {
        stopped.adopt(false); // the image is a copy
      }
    }
    try (DataFolder opened = DataFolder.open(image.resolve("data"), "borough")) {
      if (next > 0) {
        List<Saved> possible = saved.subList(next - 1, Math.min(next + 1, saved.size()));
        assertThat(possible.stream().map(life -> life.node.in(""))).as(crash).contains(opened.node().in(""));
        assertThat(possible.stream().map(Saved::ring)).as(crash).contains(opened.ring());
      }
    } catch (RuntimeException e) {
      throw new AssertionError(crash, e);
    }
    DurableFiles.delete(image);
  }
}
