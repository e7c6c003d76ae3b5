package io.borough.verticles.offline;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Sums up the writes of any number of partitions in a bounded heap, by an external merge sort: a full table goes to a
 * sorted file, and the files are merged at the end. One thread; blocks.
 */
final class WriteCounts {
  private static final int MAX_MERGED_FILES = 64;
  private static final Comparator<Written> BY_NAME = Comparator.comparing(Written::partition);

  private final Path folder;
  private final int maxNames;
  private final Map<String, Written> table = new HashMap<>();
  private long firstFile; // the files from this number on are not merged yet
  private long nextFile;

  /** Passes on sums in the order of their names. */
  private interface Source {
    void passTo(Written.Sink sink) throws IOException;
  }

  /** A file and the next sum in it. */
  private record Head(Written sum, DataInputStream file) {}

  /** Keeps so many names in the heap, and the others in a folder that the caller deletes. */
  WriteCounts(Path folder, int maxNames) {
    this.folder = folder;
    this.maxNames = maxNames;
  }

  void add(Written write) throws IOException {
    table.merge(write.partition(), write, Written::plus);
    if (table.size() >= maxNames) {
      spill();
    }
  }

  /** Passes on each partition's sum, in the order of the names, and forgets all. */
  void drainTo(Written.Sink sink) throws IOException {
    spill();
    while (nextFile - firstFile > MAX_MERGED_FILES) {
      write(file -> merge(MAX_MERGED_FILES, file));
    }
    merge(nextFile - firstFile, sink);
  }

  private void spill() throws IOException {
    write(file -> {
      for (Written sum : table.values().stream().sorted(BY_NAME).toList()) {
        file.accept(sum);
      }
    });
    table.clear();
  }

  private Path file(long number) {
    return folder.resolve("names-" + number);
  }

  private void write(Source sums) throws IOException {
    try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file(nextFile))))) {
      sums.passTo(sum -> {
        out.writeUTF(sum.partition());
        for (long number : new long[] {sum.firstMs(), sum.lastMs(), sum.writes(), sum.erasedAt()}) {
          out.writeLong(number);
        }
      });
      out.writeUTF(""); // no partition has this name
    }
    nextFile++;
  }

  /** Merges the oldest files, and deletes them. */
  private void merge(long count, Written.Sink sink) throws IOException {
    List<DataInputStream> files = new ArrayList<>();
    PriorityQueue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::sum, BY_NAME));
    try {
      while (files.size() < count) {
        files.add(new DataInputStream(new BufferedInputStream(Files.newInputStream(file(firstFile + files.size())))));
        read(files.get(files.size() - 1), heads);
      }
      while (!heads.isEmpty()) {
        Written sum = take(heads);
        while (!heads.isEmpty() && heads.peek().sum().partition().equals(sum.partition())) {
          sum = sum.plus(take(heads));
        }
        sink.accept(sum);
      }
    } finally {
      for (DataInputStream file : files) {
        file.close();
        Files.delete(file(firstFile++));
      }
    }
  }

  private static Written take(PriorityQueue<Head> heads) throws IOException {
    Head head = heads.remove();
    read(head.file(), heads);
    return head.sum();
  }

  private static void read(DataInputStream in, PriorityQueue<Head> heads) throws IOException {
    String name = in.readUTF();
    if (!name.isEmpty()) {
      heads.add(new Head(new Written(name, in.readLong(), in.readLong(), in.readLong(), in.readLong()), in));
    }
  }
}
