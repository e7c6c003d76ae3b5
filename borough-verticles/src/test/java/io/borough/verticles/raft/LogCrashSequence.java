package io.borough.verticles.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.kit.disk.CrashedDisk;
import io.borough.verticles.kit.disk.CrashedDisk.Image;
import io.borough.verticles.kit.disk.CrashedDisk.Loss;
import io.borough.verticles.kit.disk.RecordedFolder;
import io.borough.verticles.kit.disk.RecordingClassLoader;
import io.borough.verticles.raft.log.LogRepair;
import io.borough.verticles.raft.log.Tears;
import io.borough.verticles.raft.server.LogOnDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Runs the steps that a seed chooses on Ratis's log, and opens what a crash at each recorded change leaves. Counts the
 * outcomes by their names. Loaded by a {@link RecordingClassLoader}.
 */
public final class LogCrashSequence implements ObjLongConsumer<Map<String, Long>> {
  private final List<LogEntryProto> entries = new ArrayList<>(); // by their indexes
  private final List<Kind> steps = new ArrayList<>();
  private Map<String, Long> counts;
  private Random random;
  private Path temporary;
  private RecordedFolder disk;
  private LogOnDisk replica;
  private int snapshot = -1;
  private long term;

  private enum Kind { APPEND, APPEND_SEVERAL, VOTE, OVERWRITE, SNAPSHOT, INSTALL, RESTART }

  /** Called by reflection. */
  public LogCrashSequence() {
    LogWorkers.pollEvery(1);
  }

  @Override
  public void accept(Map<String, Long> outcomes, long seed) {
    counts = outcomes;
    random = new Random(seed);
    try {
      temporary = CrashedDisk.temporaryFolder();
      try {
        run();
      } finally {
        RecordingClassLoader.record(null);
        DurableFiles.delete(temporary);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void run() throws IOException {
    disk = new RecordedFolder(Files.createDirectory(temporary.resolve("disk")));
    RecordingClassLoader.record(disk);
    replica = new LogOnDisk(disk.file(""), snapshot);
    try {
      replica.vote(++term);
      for (int i = 0; i < 12; i++) {
        Kind kind = Kind.values()[random.nextInt(random.nextBoolean() ? 2 : Kind.values().length)];
        List<LogEntryProto> before = List.copyOf(entries);
        long termBefore = term;
        int begin = disk.count();
        steps.add(kind);
        take(kind);
        crashFrom(begin, before, termBefore);
      }
    } finally {
      replica.close();
    }
  }

  private void take(Kind kind) throws IOException {
    int behind = entries.size() - 1 - snapshot;
    switch (kind) {
      case APPEND -> replica.append(add(1));
      case APPEND_SEVERAL -> replica.append(add(2 + random.nextInt(3)));
      case VOTE -> replica.vote(++term);
      case OVERWRITE -> {
        replica.vote(++term);
        entries.subList(entries.size() - random.nextInt(behind + 1), entries.size()).clear();
        replica.append(add(1));
      }
      case SNAPSHOT -> {
        snapshot += random.nextInt(behind + 1);
        replica.snapshot(snapshot, false);
      }
      case INSTALL -> {
        add(1 + random.nextInt(3));
        snapshot = entries.size() - 1;
        replica.snapshot(snapshot, true);
      }
      default -> {
        replica.close();
        assertThat(LogRepair.repair(disk.path().resolve("current"), snapshot)).isNull();
        replica = new LogOnDisk(disk.file(""), snapshot);
      }
    }
    disk.observe();
  }

  private List<LogEntryProto> add(int count) {
    for (int i = 0; i < count; i++) {
      entries.add(entry(entries.size(), random));
    }
    return List.copyOf(entries.subList(entries.size() - count, entries.size()));
  }

  private LogEntryProto entry(long index, Random bytes) {
    byte[] data = new byte[1 + bytes.nextInt(bytes.nextBoolean() ? 200 : bytes.nextInt(8) == 0 ? 5_000 : 1_500)];
    bytes.nextBytes(data);
    return LogEntryProto.newBuilder().setTerm(term).setIndex(index)
        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data))).build();
  }

  private void crashFrom(int begin, List<LogEntryProto> before, long termBefore) throws IOException {
    Random losses = new Random(random.nextLong());
    Set<String> opened = new HashSet<>();
    int end = disk.count();
    for (int at = end; at >= begin; at--) { // the end first: of equal disks it allows the least
      for (Loss loss : Loss.values()) {
        Image image = CrashedDisk.image(disk, at, loss, losses);
        counts.merge("crash points", 1L, Long::sum);
        if (opened.add(image.digest())) {
          Path folder = temporary.resolve("image");
          image.writeTo(folder);
          try {
            FileProblem damage = LogRepair.repair(folder.resolve("current"), snapshot);
            if (damage == null) {
              open(folder, at == end ? entries : before, at == end ? term : termBefore);
            } else {
              assertThat(at < end && loss != Loss.NOTHING && loss != Loss.ALL_UNSYNCED && looksDamaged(damage))
                  .as("%s", damage).isTrue();
            }
            counts.merge(damage == null ? "disks that opened" : "torn disks that count as damaged", 1L, Long::sum);
          } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(steps + ", " + loss + " after change " + at + " of " + end + ": " + e, e);
          }
          DurableFiles.delete(folder);
        }
      }
    }
  }

  /**
   * Returns whether a tear cannot be told from damage to an acknowledged record, so that the replica is rightly
   * rebuilt: other records were written with the torn one, less than four of its bytes are in a sector, or a changed
   * byte explains its checksum by chance.
   */
  private boolean looksDamaged(FileProblem tear) throws IOException {
    int bytes = entries.get(entries.size() - 1).getSerializedSize();
    long end = tear.offset() + (bytes < 128 ? 1 : 2) + bytes + Integer.BYTES;
    return tear.file().getFileName().toString().startsWith("log_inprogress")
        && (steps.get(steps.size() - 1) == Kind.APPEND_SEVERAL || tear.offset() % 512 > 508 || end % 512 < 4
            || Tears.looksLikeAChangedByte(tear));
  }

  /** Opens a repaired disk as a node does, compares it with what was acknowledged, and appends to it. */
  private void open(Path folder, List<LogEntryProto> before, long leastTerm) throws IOException {
    try (LogOnDisk opened = new LogOnDisk(folder.toFile(), snapshot)) {
      assertThat(opened.log.loadMetadata().getTerm()).isBetween(leastTerm, term);
      List<LogEntryProto> found = opened.entries();
      assertThat(begins(before, found) || begins(entries, found)).as("one of the two logs").isTrue();
      assertThat(snapshot + 1 + found.size()).as("entries")
          .isGreaterThanOrEqualTo((int) before.stream().filter(entries::contains).count());
      opened.append(List.of(entry(snapshot + 1 + found.size(), new Random(0))));
    }
    assertThat(LogRepair.repair(folder.resolve("current"), snapshot)).as("after one more entry").isNull();
  }

  private static boolean begins(List<LogEntryProto> log, List<LogEntryProto> found) {
    return found.stream().allMatch(entry -> entry != null && log.contains(entry));
  }
}
