package io.borough.verticles.ring;

import static io.borough.verticles.ring.DataFolderTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy of a node's folder lacks what the node acknowledged since, and must not be taken for the node's own. */
@UnitTest
class CopiedFolderTest {
  @TempDir
  private Path temporary;

  private Path original;

  @BeforeEach
  void joinACluster() {
    original = temporary.resolve("original");
    try (DataFolder folder = DataFolder.open(original, "borough")) {
      folder.save(folder.node().memberOf("c1", new UUID(1, 2)));
    }
  }

  private static Path copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
    return to;
  }

  private static void opens(Path folder) {
    DataFolder.open(folder, "borough").close();
  }

  private static void isRefused(Path folder) {
    assertRefused(() -> DataFolder.open(folder, "borough"), ErrorCode.DATA_DIR_COPIED);
  }

  @Test
  void aCopyIsRefusedAndTheOriginalGoesOn() throws IOException {
    Path copy = copy(original, temporary.resolve("copy"));
    byte[] before = Files.readAllBytes(copy.resolve("node.json"));
    isRefused(copy);
    assertThat(copy.resolve("node.json")).hasBinaryContent(before);
    opens(original);
    isRefused(copy);
  }

  @Test
  void anOldCopyInPlaceOfTheOriginalIsRefused() throws IOException {
    copy(original, temporary.resolve("copy"));
    Files.move(original, temporary.resolve("aside"));
    Files.move(temporary.resolve("copy"), original);
    isRefused(original);
  }

  @Test
  void aMovedFolderIsNoCopy() throws IOException {
    Path moved = Files.move(original, temporary.resolve("moved"));
    opens(moved);
    opens(moved);
  }

  /** It has no cluster yet, and so nothing that could be lost. */
  @Test
  void aCopyOfANodeWithoutAClusterOpens() throws IOException {
    Path empty = temporary.resolve("empty");
    opens(empty);
    opens(copy(empty, temporary.resolve("copy")));
  }

  @Test
  void aFolderOfAnEarlierVersionOpensAndItsLaterCopiesAreRefused() throws IOException {
    Path node = original.resolve("node.json");
    String text = Files.readString(node);
    Files.writeString(node, text.replaceFirst(",\\s*\"folder\" : [^}]+", ""), StandardCharsets.UTF_8);
    assertThat(Files.readString(node)).isNotEqualTo(text);
    opens(original);
    isRefused(copy(original, temporary.resolve("copy")));
  }

  @Test
  void anAdoptedCopyOpensAndItsOwnCopiesAreRefused() throws IOException {
    Path copy = copy(original, temporary.resolve("copy"));
    try (StoppedFolder stopped = StoppedFolder.openToChange(copy)) {
      assertThat(stopped.adopt(false).clusterId()).isEqualTo("c1");
    }
    opens(copy);
    isRefused(copy(copy, temporary.resolve("another")));
  }

  @Test
  void aFolderThatIsAlwaysAdoptedIsNeverLookedAt() throws IOException {
    try (StoppedFolder stopped = StoppedFolder.openToChange(original)) {
      stopped.adopt(true);
    }
    opens(original);
    opens(copy(original, temporary.resolve("copy")));
  }

  /** Starts, moves and copies in any order: the original opens wherever it is, and no copy while it is there. */
  @Test
  void onlyTheOriginalOpensWhateverIsMovedAndCopied() throws IOException {
    long seed = Seeds.forTest();
    Random random = new Random(seed);
    List<Path> copies = new ArrayList<>();
    for (int step = 0; step < 300; step++) {
      Path next = temporary.resolve("step-" + step);
      switch (random.nextInt(4)) {
        case 0 -> original = Files.move(original, next);
        case 1 -> copies.add(copy(original, next));
        case 2 -> {
          if (!copies.isEmpty()) {
            int any = random.nextInt(copies.size());
            copies.set(any, Files.move(copies.get(any), next));
            isRefused(copies.get(any));
          }
        }
        default -> opens(original);
      }
    }
    assertThat(copies).as("seed %d", seed).isNotEmpty();
    copies.forEach(CopiedFolderTest::isRefused);
    opens(original);
  }
}
