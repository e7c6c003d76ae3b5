package io.borough.verticles.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.kit.disk.CrashedDisk;
import io.borough.verticles.kit.disk.RecordedFolder;
import io.borough.verticles.raft.offline.StoppedGroup;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last record of a log after a power cut, and what only looks like it. */
@UnitTest
class TornTailTest {
  private static final int SECTOR = 512;
  private static final int FILE_BYTES = 64 * 1024; // allocated before anything is written

  @TempDir
  private Path group;

  private final long seed = Seeds.forTest();
  private final Random random = new Random(seed);
  private Path file;
  private byte[] log;
  private int lastStart;
  private int lastEnd;
  private int zeroBytes; // with which the data of each entry begins

  @BeforeEach
  void begin() throws IOException {
    Files.createDirectory(group.resolve("current"));
    file = group.resolve("current").resolve("log_inprogress_0");
  }

  private byte[] record(long index, int bytes) {
    byte[] noise = new byte[bytes];
    random.nextBytes(noise);
    Arrays.fill(noise, 0, Math.min(bytes, zeroBytes), (byte) 0);
    byte[] entry = LogEntryProto.newBuilder().setTerm(1).setIndex(index)
        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(noise)))
        .build().toByteArray();
    ByteArrayOutputStream record = new ByteArrayOutputStream();
    for (int left = entry.length; ; left >>>= 7) {
      record.write(left < 0x80 ? left : left & 0x7f | 0x80);
      if (left < 0x80) {
        break;
      }
    }
    record.writeBytes(entry);
    CRC32C checksum = new CRC32C();
    checksum.update(record.toByteArray());
    record.writeBytes(ByteBuffer.allocate(4).putInt((int) checksum.getValue()).array());
    return record.toByteArray();
  }

  /** Makes a log of some records, the last of so many bytes. */
  private void write(int records, int lastBytes) {
    ByteBuffer bytes = ByteBuffer.allocate(FILE_BYTES);
    bytes.put("RaftLog1".getBytes(StandardCharsets.US_ASCII));
    for (int i = 0; i < records; i++) {
      lastStart = bytes.position();
      bytes.put(record(i, i == records - 1 ? lastBytes : 200 + random.nextInt(2_000)));
    }
    lastEnd = bytes.position();
    log = bytes.array();
  }

  private void zero(int from, int to) {
    Arrays.fill(log, from, to, (byte) 0);
  }

  /** Returns whether the last record was removed. Any other that cannot be read must be reported. */
  private boolean remove() throws IOException {
    Files.write(file, log);
    List<FileProblem> problems = new ArrayList<>();
    new SegmentReader(file, problems::add).read((offset, entry) -> true);
    FileProblem damage = LogRepair.repair(group.resolve("current"), -1);
    boolean removed = !Arrays.equals(Files.readAllBytes(file), log);
    assertThat(damage).as("seed %d", seed).isEqualTo(removed || problems.isEmpty() ? null : problems.get(0));
    return removed;
  }

  private List<Long> readable() throws IOException {
    List<FileProblem> problems = new ArrayList<>();
    List<Long> indexes = new ArrayList<>();
    new SegmentReader(file, problems::add).read((offset, entry) -> indexes.add(entry.getIndex()));
    assertThat(problems).as("seed %d", seed).isEmpty();
    return indexes;
  }

  /** Ratis would acknowledge such entries, since it counts all that it reads as synced. */
  @Test
  void whatAKilledProcessHadNotSyncedOutlivesThePowerCutAfterTheNextStart() throws IOException {
    write(3, 700);
    RecordedFolder disk = new RecordedFolder(group);
    Files.write(disk.path().resolve("current").resolve("log_inprogress_0"), log);
    LogRepair.repair(disk.path().resolve("current"), -1);
    Path after = group.resolveSibling(group.getFileName() + "-after");
    CrashedDisk.write(disk, disk.count(), CrashedDisk.Loss.ALL_UNSYNCED, random, after);
    assertThat(Files.readAllBytes(after.resolve("current").resolve("log_inprogress_0"))).isEqualTo(log);
    DurableFiles.delete(after);
  }

  /** A disk may write the sectors of a record in any order, and any of them may be missing. */
  @Test
  void aRecordOfWhichAnySectorsAreMissingIsRemoved() throws IOException {
    int byChance = 0;
    for (int round = 0; round < 300; round++) {
      write(1 + random.nextInt(6), 600 + random.nextInt(6_000));
      int before = countBefore();
      boolean torn = false;
      boolean something = false;
      int end;
      for (int from = lastStart; from < lastEnd; from = end) {
        end = Math.min(lastEnd, (from / SECTOR + 1) * SECTOR);
        boolean missing = random.nextBoolean() && end - from >= 4;
        if (missing) {
          zero(from, end);
        }
        torn |= missing;
        something |= !missing;
      }
      boolean removed = remove();
      if (torn && something && !removed && Tears.looksLikeAChangedByte(new FileProblem(file, lastStart, ""))) {
        assertThat(++byChance).as("seed %d: about one tear in 10,000 looks so", seed).isLessThan(5);
        continue;
      }
      assertThat(removed).as("seed %d, round %d", seed, round).isEqualTo(torn && something);
      assertThat(readable()).as("seed %d, round %d", seed, round).hasSize(torn ? before - 1 : before);
      Files.delete(file);
    }
  }

  private int countBefore() {
    int count = 0;
    for (int at = 8; at < lastEnd; count++) {
      at += lengthAt(at);
    }
    return count;
  }

  private int lengthAt(int at) {
    int length = 0;
    for (int i = 0; ; i++) {
      length |= (log[at + i] & 0x7f) << 7 * i;
      if (log[at + i] >= 0) {
        return i + 1 + length + 4;
      }
    }
  }

  /** The length itself may lie in two sectors. */
  @Test
  void aRecordWhoseLengthIsTornIsRemoved() throws IOException {
    write(1, SECTOR - 8 - 1 - 30); // about as long as leaves one byte of the next length in the first sector
    int rest = SECTOR - 1 - lastEnd;
    write(1, SECTOR - 8 - 1 - 30 + rest);
    assertThat(lastEnd).isEqualTo(SECTOR - 1);
    byte[] next = record(1, 2_000);
    System.arraycopy(next, 0, log, lastEnd, next.length);
    zero(SECTOR, 2 * SECTOR);
    assertThat(remove()).isTrue();
    assertThat(readable()).hasSize(1);
  }

  /** Ratis allocates the file before it writes, and its length may reach the disk late as well. */
  @Test
  void aRecordBehindTheEndOfTheFileIsRemoved() throws IOException {
    write(3, 3_000);
    for (int end = lastStart + 1; end < lastEnd; end += 1 + random.nextInt(SECTOR)) {
      byte[] whole = log;
      log = Arrays.copyOf(log, end);
      assertThat(remove()).as("seed %d, %d bytes", seed, end).isTrue();
      assertThat(readable()).hasSize(2);
      log = whole;
    }
  }

  /** Ratis cuts off what a closed file does not use, and then takes such a record for one that was never written. */
  @Test
  void aLengthThatReachesBehindTheEndOfTheFileIsDamage() throws IOException {
    for (String name : List.of("log_inprogress_0", "log_0-2")) {
      write(3, 3_000);
      log = Arrays.copyOf(log, lastEnd);
      log[lastStart + 1] ^= (byte) (0x40 | random.nextInt(0x40));
      assertThat(lastStart + lengthAt(lastStart)).isGreaterThan(lastEnd);
      file = group.resolve("current").resolve(name);
      assertThat(remove()).as("seed %d, %s", seed, name).isFalse();
      Files.delete(file);
    }
  }

  @Test
  void aWholeLogStaysAsItIs() throws IOException {
    write(5, 1_000);
    assertThat(remove()).isFalse();
    assertThat(readable()).hasSize(5);
  }

  /** What was acknowledged may be in it: the disk has given back something else than was written. */
  @Test
  void aFlippedBitIsNoTear() throws IOException {
    for (int round = 0; round < 100; round++) {
      write(3, 3_000);
      int at = 8 + random.nextInt(lastEnd - 8);
      log[at] ^= (byte) (1 << random.nextInt(8));
      assertThat(remove()).as("seed %d, round %d, byte %d", seed, round, at).isFalse();
    }
  }

  /** The zeros are the entry's own, and look like sectors that a power cut has kept from the disk. */
  @Test
  void aChangedByteBesideSectorsOfZerosIsNoTear() {
    zeroBytes = 2_048;
    write(1, 3_000);
    byte[] tail = Arrays.copyOfRange(log, lastStart, lastEnd + SECTOR);
    for (int at = 0; at < lastEnd - lastStart; at += at < 20 || at > 2_990 ? 1 : 17) {
      byte whole = tail[at];
      tail[at] ^= (byte) (1 + random.nextInt(255));
      assertThat(TornTail.isTorn(tail, lastStart)).as("seed %d, byte %d", seed, at).isFalse();
      tail[at] = whole;
    }
  }

  @Test
  void aFlippedBitBesideSectorsOfZerosIsNoTearInALargeRecord() throws IOException {
    zeroBytes = 2_048;
    write(1, 60_000);
    log[lastEnd - 1 - random.nextInt(50_000)] ^= (byte) (1 << random.nextInt(8));
    assertThat(remove()).as("seed %d", seed).isFalse();
  }

  /** One changed bit explains the checksum here, too, but the bit is in the sector that is missing. */
  @Test
  void aMissingSectorThatHeldOneBitIsATear() {
    byte[] tail = new byte[4 * SECTOR];
    System.arraycopy(record(0, 2_000), 0, tail, 0, SECTOR);
    tail[SECTOR + 7] = 1;
    log = tail;
    int checksumAt = lengthAt(0) - 4;
    CRC32C checksum = new CRC32C();
    checksum.update(tail, 0, checksumAt);
    ByteBuffer.wrap(tail).putInt(checksumAt, (int) checksum.getValue());
    tail[SECTOR + 7] = 0;
    assertThat(TornTail.isTorn(tail, 0)).as("seed %d", seed).isTrue();
  }

  /** A wrong length may reach over the zeros behind the log, which then look like sectors of the record. */
  @Test
  void aFlippedBitOfALengthIsNoTear() throws IOException {
    write(3, 3_000);
    byte[] whole = log.clone();
    for (int start : List.of(8, 8 + lengthAt(8), lastStart)) {
      for (int bit = 0; bit < 16; bit++) {
        log[start + bit / 8] ^= (byte) (1 << bit % 8);
        assertThat(remove()).as("seed %d, record at %d, bit %d", seed, start, bit).isFalse();
        log = whole.clone();
      }
    }
  }

  /** Even the record's own length is not to be believed when other records lie in what it spans. */
  @Test
  void aDamagedRecordWhoseWrongLengthSpansOthersIsNoTear() throws IOException {
    write(3, 3_000);
    log[9] |= 0x7f; // the second byte of the first record's length, which spans some 16,000 bytes now
    log[20] ^= 1;
    assertThat(lengthAt(8)).isGreaterThan(lastEnd);
    assertThat(remove()).isFalse();
  }

  @Test
  void aMissingSectorWithARecordBehindItIsNoTear() throws IOException {
    write(3, 3_000);
    int firstEnd = 8 + lengthAt(8);
    int sector = (lastStart / SECTOR + 1) * SECTOR;
    zero(sector, sector + SECTOR);
    byte[] more = record(9, 100);
    System.arraycopy(more, 0, log, lastEnd, more.length);
    assertThat(firstEnd).isLessThan(lastEnd);
    assertThat(remove()).isFalse();
  }

  /** Ratis has synced a segment before it closes it. */
  @Test
  void aClosedSegmentIsNotTouched() throws IOException {
    write(3, 3_000);
    zero((lastStart / SECTOR + 1) * SECTOR, lastEnd);
    file = group.resolve("current").resolve("log_0-2");
    assertThat(remove()).isFalse();
  }

  @Test
  void anEmptyFolderAndAnEmptySegmentAreFine() throws IOException {
    assertThat(LogRepair.repair(group.resolve("missing"), -1)).isNull();
    log = new byte[FILE_BYTES];
    assertThat(remove()).isFalse();
    log = new byte[0];
    assertThat(remove()).isFalse();
  }

  private Path segment(int first, int last) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
    for (int i = first; i <= last; i++) {
      bytes.writeBytes(record(i, 100));
    }
    return Files.write(group.resolve("current").resolve("log_" + first + "-" + last), bytes.toByteArray());
  }

  /** Otherwise it would keep the file, and refuse every entry after the snapshot. */
  @Test
  void anOpenFileThatEndsBeforeTheSnapshotIsClosed() throws IOException {
    write(3, 100);
    Files.write(file, log);
    assertThat(LogRepair.repair(group.resolve("current"), 2)).isNull();
    assertThat(file).exists();
    assertThat(LogRepair.repair(group.resolve("current"), 3)).isNull();
    assertThat(file).doesNotExist();
    file = file.resolveSibling("log_0-2");
    assertThat(file).hasSize(lastEnd);
    assertThat(readable()).containsExactly(0L, 1L, 2L);
  }

  /** Ratis deletes the newest of the purged files first. */
  @Test
  void aPurgeThatACrashCutOffIsEndedWhenASnapshotHoldsWhatIsMissing() throws IOException {
    List<Path> purged = List.of(segment(0, 4), segment(5, 9));
    Path kept = segment(20, 24);
    assertThat(LogRepair.repair(group.resolve("current"), 18)).isNotNull();
    assertThat(purged).allMatch(Files::exists);
    assertThat(LogRepair.repair(group.resolve("current"), 19)).isNull();
    assertThat(purged).noneMatch(Files::exists);
    assertThat(kept).exists();
  }

  /** A recovery would otherwise drop the entries behind the gap, which the node itself keeps. */
  @Test
  void theFilesThatAPurgeHasLeftAreNotReadWhileTheNodeIsStopped() throws IOException {
    segment(0, 4);
    Path kept = segment(20, 24);
    Files.createDirectories(group.resolve("sm").resolve("1_19"));
    assertThat(new StoppedGroup(group).log(problem -> { }, (term, index, commands) -> { }).files())
        .containsExactly(kept);
  }

  @Test
  void aRecordWhoseFirstBytesWereChangedToALengthBeyondTheFileIsDamaged() throws IOException {
    write(3, 50);
    log = Arrays.copyOf(log, lastEnd);
    log[lastStart] = (byte) 0xff;
    log[lastStart + 1] = 0x7f;
    assertThat(remove()).as("seed %d", seed).isFalse();
  }
}
