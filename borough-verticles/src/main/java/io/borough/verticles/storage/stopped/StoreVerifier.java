package io.borough.verticles.storage.stopped;

import static io.borough.verticles.storage.rocks.RocksFailures.require;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.async.Ticker;
import io.borough.impl.topology.Arc;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.statemachine.Untrimmed;
import io.borough.verticles.storage.apply.ReplyTable;
import io.borough.verticles.storage.batch.Journal;
import io.borough.verticles.storage.erasure.ErasureTable;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.HoldApplier;
import io.borough.verticles.storage.outbox.OutboxVerifier;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadOnlyRocksDb;
import io.borough.verticles.storage.rocks.RocksLibrary;
import io.borough.verticles.storage.rocks.StoreFolder;
import io.borough.verticles.storage.rocks.TableVerifier;
import io.borough.verticles.storage.task.TaskVerifier;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;

/**
 * Reads a whole database or snapshot of a stopped node, and writes nothing: opens it read-only, verifies the checksum
 * of each block of each file that the manifest names, and reads each key and value. One thread; blocks on the disk.
 */
public final class StoreVerifier {
  private static final Pattern PLACE = Pattern.compile(" in (.+\\.sst) offset (\\d{1,18})"); // in RocksDB's messages

  private final FileProblem.Sink problems;
  private final Predicate<Path> isNew;

  /**
   * Creates a verifier.
   *
   * @param isNew returns false for a file that was verified before, for example under another name
   */
  public StoreVerifier(FileProblem.Sink problems, Predicate<Path> isNew) {
    this.problems = problems;
    this.isNew = isNew;
  }

  /**
   * What a database says of itself.
   *
   * @param format of its keys and values; 0 when none is written yet
   * @param term of the last entry that was applied; -1 when there was none
   * @param index of the last entry that was applied; -1 when there was none
   * @param revision the last that was given
   * @param digest of everything that was applied; the same on each replica that has applied as much
   * @param entries how many keys of users it holds
   * @param arc its partitions
   * @param files the data files that its manifest names
   */
  public record Content(
      int format, long term, long index, long revision, long digest, long entries, StoredArc arc, List<Path> files) {}

  /**
   * Returns the database that a shard uses; null when there is none. Reports a problem when the file that names the
   * database is damaged.
   *
   * @param root the folder of the shard's group
   */
  public static Path active(Path root, FileProblem.Sink problems) {
    if (!Files.isDirectory(root.resolve("db"))) {
      return null;
    }
    try {
      Path active = StoreFolder.open(root).active();
      if (active == null && Files.exists(root.resolve("db").resolve("active"))) {
        problems.add(root.resolve("db").resolve("active"), "the database that the file names is missing");
      }
      return active;
    } catch (StorageException e) {
      problems.add(root.resolve("db").resolve("active"), e.getMessage());
      return null;
    }
  }

  /** Verifies a database; returns null when it cannot be opened, which is reported as a problem. */
  public Content verify(Path folder) {
    RocksLibrary.prepare();
    try (Options options = new Options().setCreateIfMissing(false).setParanoidChecks(true);
        ReadOnlyRocksDb db = ReadOnlyRocksDb.open(options, folder)) {
      List<Path> files = verifyFiles(db, folder);
      AppliedState applied = AppliedState.NOTHING;
      int format = 0;
      long entries = 0;
      StoredArc arc = StoredArc.UNKNOWN;
      try {
        byte[] stored = db.get(KeyLayout.APPLIED_KEY);
        applied = stored == null ? AppliedState.NOTHING : AppliedState.read(stored);
        format = formatOf(db.get(KeyLayout.FORMAT_KEY), folder);
        HoldApplier.stateOf(db.get(KeyLayout.HOLD_KEY));
        arc = new StoredArc(GuardedRocksDb.arcOf(db.get(KeyLayout.ARC_KEY), folder),
            Untrimmed.read(db.get(KeyLayout.UNTRIMMED_KEY)));
        require(arc.arc() != null || arc.untrimmed() == null, "the store is untrimmed, and has no arc");
        Arc bound = arc.untrimmed() == null ? arc.arc() : null;
        long revision = applied.revision();
        for (KeySpace space : KeySpace.values()) {
          long records = RangeIterator.forEach(db, space.prefix(), each -> {
            if (space.isByPartition()) {
              verifyRecord(each.key(), KeyLayout.revision(each.value()), revision);
            }
            if (bound != null) {
              verifyPlace(space, each.key(), bound);
            }
          });
          entries += space == KeySpace.ENTRY ? records : 0;
        }
        ErasureTable.load(db, ReplyTable.load(db, applied.timeMs())::oldestIndex);
        for (JournalLayout journal : JournalLayout.values()) { // without it, the records are those of an earlier entry
          Journal.load(db, journal);
        }
        new OutboxVerifier(db, revision, arc.whole()).verify();
        new TaskVerifier(db).verify();
      } catch (RocksDBException | BoroughException e) {
        add(folder, e);
      }
      return new Content(
          format, applied.term(), applied.index(), applied.revision(), applied.digest(), entries, arc, files);
    } catch (RocksDBException e) {
      add(folder, e);
      if (!PLACE.matcher(String.valueOf(e.getMessage())).find()) {
        reportDamagedTables(folder);
      }
      return null;
    }
  }

  /** RocksDB parses a table's properties before their checksum, and blames the manifest when it cannot. */
  private void reportDamagedTables(Path folder) {
    File[] files = folder.toFile().listFiles((parent, name) -> name.endsWith(".sst"));
    try (TableVerifier tables = new TableVerifier(Ticker.SYSTEM)) {
      for (File file : files == null ? new File[0] : files) {
        try {
          tables.verify(file.toPath());
        } catch (StorageException e) {
          add(file.toPath(), e);
        }
      }
    }
  }

  private List<Path> verifyFiles(ReadOnlyRocksDb db, Path folder) {
    List<Path> files = new ArrayList<>();
    try (TableVerifier tables = new TableVerifier(Ticker.SYSTEM)) {
      for (LiveFileMetaData live : db.getLiveFilesMetaData()) {
        Path file = folder.resolve(live.fileName().replaceFirst("^/", ""));
        files.add(file);
        if (!isNew.test(file)) {
          continue;
        }
        try {
          tables.verify(file);
        } catch (StorageException e) {
          add(file, e);
        }
      }
    }
    return files;
  }

  private int formatOf(byte[] stored, Path folder) {
    if (stored == null) {
      return 0;
    }
    int format = stored.length == 2 ? (stored[0] & 0xff) << 8 | stored[1] & 0xff : -1;
    if (format < 1 || format > KeyLayout.FORMAT) {
      problems.add(folder, "the database has format " + format + ", and this version reads those up to "
          + KeyLayout.FORMAT);
    }
    return format;
  }

  private static void verifyRecord(byte[] key, long revision, long lastRevision) {
    if (!KeyLayout.namesPartition(key)) {
      throw ErrorCode.CORRUPT_DATA.failure("there is a key of " + key.length + " bytes that no version writes");
    } else if (revision > lastRevision) {
      throw ErrorCode.CORRUPT_DATA.failure(
          "there is a value of revision " + revision + ", and the last revision is " + lastRevision);
    }
  }

  /** Checks that a trimmed store has no record of another shard's partition, and no pointer that a trim removes. */
  private static void verifyPlace(KeySpace space, byte[] key, Arc arc) {
    boolean isPointer = space.keyed() == KeySpace.Keyed.BY_TIME && space.onSplit() == KeySpace.Effect.REMOVED
        && key.length > Long.BYTES;
    byte[] named = space.isByPartition() ? key : isPointer ? Arrays.copyOfRange(key, Long.BYTES, key.length) : null;
    if (named != null && KeyLayout.namesPartition(named) && !KeyLayout.isWithin(arc, named)) {
      throw ErrorCode.CORRUPT_DATA.failure(
          "there is a record of partition " + KeyLayout.partition(named) + ", which belongs to another shard");
    }
  }

  private void add(Path file, Exception failure) {
    String message = String.valueOf(failure.getMessage());
    Matcher place = PLACE.matcher(message);
    problems.add(place.find() ? new FileProblem(Path.of(place.group(1)), Long.parseLong(place.group(2)), message)
        : new FileProblem(file, FileProblem.UNKNOWN, message));
  }
}
