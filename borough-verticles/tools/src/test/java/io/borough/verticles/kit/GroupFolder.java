package io.borough.verticles.kit;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The folder of one replica's Raft group on a node that does not run, for a test that damages it. Thread: any. */
public final class GroupFolder {
  private static final int COUNTED_BYTES = 64 * 1024;

  private final Path folder;

  private GroupFolder(Path folder) {
    this.folder = folder;
  }

  /** Returns the folders of all groups of a node, the one with the longest log first. */
  public static List<GroupFolder> of(ForkedNode node) {
    try (Stream<Path> groups = Files.list(node.data().resolve("shards"))) {
      return groups.filter(path -> path.getFileName().toString().matches("[0-9a-f-]{36}")).map(GroupFolder::new)
          .sorted(Comparator.comparingLong(GroupFolder::logBytes).reversed()).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes the folder with the log, the votes and the store in it. */
  public void delete() {
    LocalCluster.delete(folder);
  }

  /** Changes a byte near the beginning of the log, with good entries behind it. */
  public void damageLog() {
    try (RandomAccessFile file = new RandomAccessFile(log().toFile(), "rw")) {
      file.seek(600);
      int wrong = file.read() ^ 0x55;
      file.seek(600);
      file.write(wrong);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path log() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("current"))) {
      return files.filter(path -> path.getFileName().toString().startsWith("log_inprogress")).findFirst().orElseThrow();
    }
  }

  /** Returns the bytes that are written at the beginning of the open log file, which is longer than what it holds. */
  private long logBytes() {
    try (RandomAccessFile file = new RandomAccessFile(log().toFile(), "r")) {
      byte[] start = new byte[COUNTED_BYTES];
      int count = Math.max(0, file.read(start));
      while (count > 0 && start[count - 1] == 0) {
        count--;
      }
      return count;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
