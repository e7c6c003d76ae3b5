package io.borough.verticles.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.SecondTier;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.disk.CrashedDisk;
import io.borough.verticles.raft.CrashSequence.Count;
import io.borough.verticles.raft.CrashSequence.Kind;
import io.borough.verticles.raft.CrashSequence.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A replica that crashes before or after any write to its disk holds, when it is opened again, exactly what its log
 * says: entries, revisions, the answers that sessions keep, the applied index and the digest.
 *
 * <p>Random sequences of {@link CrashSequence.Kind steps} run on the state machine, the snapshots and the RocksDB of
 * production. Every change of the folder is recorded: calls of Java code as they are made, RocksDB's writes and syncs
 * of tables and manifests as RocksDB reports them. At each recorded change the process is killed, which loses nothing
 * that was written, and the power is cut, which loses all or any part of what was not synced: whole sectors of a file,
 * and the latest names of a folder. What is left is opened as a node opens it, gets the rest of the log, and is
 * compared with {@link io.borough.verticles.storage.ReferenceLog}. A kill or a power cut is also a step, so that a
 * replica crashes again on what an earlier crash has left.
 *
 * <p>Not modelled:
 *
 * <ul>
 *   <li>Ratis's own files. An entry is on the disk before it is applied ({@code raft.fsync} is on), and what a crash
 *       leaves of the log is the matter of {@link LogCrashTest}. Ratis's calls are made one after the other.
 *   <li>The order in which RocksDB writes the files that it does not report ({@code CURRENT}, {@code IDENTITY}, {@code
 *       OPTIONS}, and a checkpoint's copies): it is assumed as strace shows it, see {@code kit.disk.NativeOrder}.
 *   <li>Disks that lose what was synced, and file systems whose journal changes the order of names.
 *   <li>Tables of many megabytes, and several compactions at once.
 * </ul>
 */
@UnitTest
@SecondTier
class ShardCrashTest {
  private static final int LONG_RUN = 100_000;
  private static final int SHRINKING_RUNS = 60;

  private final Count count = new Count();

  /** A few seconds: some crash points of some sequences. */
  @Test
  void afterACrashAtAnyMomentAReplicaIsWhatItsLogSays() {
    Trials.run(4, values -> check(values.seed(), 0.03));
    assertThat(count.disks).isPositive();
  }

  /** Ratis renames what it received and purges the log, both without a sync, while the snapshot is being installed. */
  @Test
  void aReplicaThatCrashesWhileItInstallsASnapshotHasTheSnapshotOrItsLog() throws IOException {
    List<Step> steps = Stream.of(Kind.APPLY, Kind.SNAPSHOT, Kind.APPEND, Kind.INSTALL).map(kind -> new Step(kind, 1))
        .toList();
    assertThat(run(steps, 1, count)).isNull();
  }

  /** Every crash point of each sequence; {@code -Dborough.crashes=} says how many are enough. */
  @Test
  @LongTest
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void afterACrashAtEachOfAHundredThousandMomentsAReplicaIsWhatItsLogSays() {
    int enough = Integer.getInteger("borough.crashes", LONG_RUN);
    int sequences = 0;
    while (count.crashes < enough) {
      Trials.run(1, values -> check(values.seed(), 1));
      sequences++;
    }
    System.out.println(sequences + " sequences, " + count.crashes + " crash points, which left " + count.disks
        + " different disks: all are right");
  }

  private void check(long seed, double share) throws IOException {
    List<Step> steps = CrashSequence.random(new Random(seed));
    String wrong = run(steps, share, count);
    if (wrong != null) {
      throw new AssertionError(steps + ": " + wrong + shrunk(steps));
    }
  }

  /** Leaves out one step after the other for as long as the rest still fails. */
  private static String shrunk(List<Step> failed) throws IOException {
    List<Step> steps = failed;
    String wrong = null;
    int runs = 0;
    for (int i = 0; i < steps.size() && runs < SHRINKING_RUNS; runs++) {
      List<Step> fewer = new ArrayList<>(steps);
      fewer.remove(i);
      String still = run(fewer, 1, new Count());
      if (still == null) {
        i++;
      } else {
        steps = fewer;
        wrong = still;
      }
    }
    return wrong == null ? "" : "\nThe shortest sequence that fails is " + steps + ": " + wrong;
  }

  private static String run(List<Step> steps, double share, Count count) throws IOException {
    Path temporary = CrashedDisk.temporaryFolder();
    try {
      return new CrashSequence(steps, share, count, temporary).run();
    } finally {
      DurableFiles.delete(temporary);
    }
  }
}
