package io.borough.verticles.cluster.lives;

import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.raft.log.SegmentReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What happens to the files of a node that does not run. */
public final class DataFiles {
  private static final int ALLOCATED_BYTES = 1 << 20; // as Ratis allocates the log by the cluster's options
  private static final int UNUSED_BYTES = 64; // a byte behind the end of what is used may change as well

  private static final String FLIPPED = System.getProperty("borough.flip", ""); // a part of the kinds to change

  static final int FLIPS = Integer.getInteger("borough.flips", 1);

  private DataFiles() {}

  public static void copy(Path from, Path to) {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : (Iterable<Path>) files::iterator) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void move(Path from, Path to) {
    try {
      Files.move(from, to);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes a folder, if it is there. */
  static void delete(Path folder) {
    if (Files.exists(folder)) {
      LocalCluster.delete(folder);
    }
  }

  /**
   * Changes one bit in each of {@code borough.flips} files, usually one. Every kind of file is as likely as the others,
   * however many files of it there are.
   *
   * @return which ones, and what they were
   */
  static String flip(Path data, int detail) {
    Random random = new Random(detail);
    Set<String> changed = new HashSet<>();
    return Stream.generate(() -> flip(data, random, changed)).limit(FLIPS).collect(Collectors.joining("; "));
  }

  /** Changes a file that has no change yet, nor has its copy: two changes there are more than a node can repair. */
  private static String flip(Path data, Random random, Set<String> changed) {
    try (Stream<Path> files = Files.walk(data)) {
      Map<String, List<Path>> byKind = files
          .filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0).sorted()
          .filter(file -> !changed.contains(original(file)))
          .collect(Collectors.groupingBy(file -> kind(data.relativize(file)), TreeMap::new, Collectors.toList()));
      byKind.keySet().removeIf(kind -> byKind.size() > 1 && !kind.contains(FLIPPED));
      List<Path> candidates = List.copyOf(byKind.values()).get(random.nextInt(byKind.size()));
      Path file = candidates.get(random.nextInt(candidates.size()));
      changed.add(original(file));
      long end = Math.min(Files.size(file), used(file) + UNUSED_BYTES);
      try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
        long offset = (long) (random.nextDouble() * end);
        bytes.seek(offset);
        int before = bytes.read();
        int after = before ^ 1 << random.nextInt(8);
        bytes.seek(offset);
        bytes.write(after);
        return data.relativize(file) + " at " + offset + " of " + end + ": " + before + " is " + after;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String original(Path file) {
    return file.toString().replaceFirst("\\.copy$", "");
  }

  /** Returns a file's path without what differs among files of one kind: ids and numbers. */
  private static String kind(Path file) {
    return file.toString().replaceAll("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\\d+", "");
  }

  private static long used(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    return used;
  }

  /** Adds a record to the end of each log of which only the first bytes reached the disk. */
  static void tear(Path data, int detail) {
    try (Stream<Path> files = Files.walk(data.resolve("shards"))) {
      for (Path log : files.filter(file -> file.getFileName().toString().startsWith("log_inprogress")).toList()) {
        tear(log, new Random(detail));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void tear(Path log, Random random) throws IOException {
    SegmentReader reader = new SegmentReader(log, problem -> { });
    reader.read((offset, entry) -> true);
    byte[] part = new byte[3 + random.nextInt(1_000)];
    random.nextBytes(part);
    part[0] = (byte) 0xa0; // the record's length: 3,104 bytes
    part[1] = 0x18;
    part[2] = 0x08; // the first byte of every entry
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      file.seek(Math.max(reader.end(), "RaftLog1".length()));
      file.write(part);
      file.setLength(Math.max(ALLOCATED_BYTES, file.getFilePointer() + 4_096));
    }
  }
}
