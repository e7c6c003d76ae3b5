package io.borough.verticles.storage.rocks;

import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.async.Ticker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Verifies the checksum of each block of tables, which are RocksDB's data files. A table never changes once it is
 * written, so a table that was verified within the last hour is taken as intact where {@link #ensureWhole} is asked.
 *
 * <p>Any thread; blocks on the disk. Remembers at most {@value #MAX_REMEMBERED} tables.
 */
public final class TableVerifier implements AutoCloseable {
  private static final long REMEMBERED_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final int MAX_REMEMBERED = 65_536;
  private static final int OPEN_FILES = 20; // the least that RocksDB takes; by default it opens all tables

  private final Cache cache = new LRUCache(0); // of its own and empty, so that every block is read from the disk
  private final BloomFilter filters = new BloomFilter();
  private final Options options = new Options().setTableFormatConfig(new BlockBasedTableConfig()
      .setBlockCache(cache)
      // The checksums that RocksDB verifies leave out parts of filters. They are read when the table is opened.
      .setFilterPolicy(filters)
      .setCacheIndexAndFilterBlocks(true));
  private final Ticker ticker;
  private final LongAdder bytes = new LongAdder();
  private final LongAdder damaged = new LongAdder();
  private final ReadWriteLock use = new ReentrantReadWriteLock(); // verify() reads, close() writes
  private boolean closed;
  private final Map<Object, Long> verified = new LinkedHashMap<>() { // by file key, not by name; guarded by itself
    @Override
    protected boolean removeEldestEntry(Map.Entry<Object, Long> eldest) {
      return size() > MAX_REMEMBERED;
    }
  };

  /** Creates a verifier that has verified nothing yet. */
  public TableVerifier(Ticker ticker) {
    this.ticker = ticker;
  }

  /**
   * Reads a table and verifies each block.
   *
   * @return the bytes of the file
   * @throws StorageException {@code CORRUPT_DATA} when a block is damaged; {@code STORAGE_FAILED} when the file cannot
   *     be read
   * @throws io.borough.error.UnavailableException {@code STOPPED} when this verifier is closed
   */
  public long verify(Path table) {
    return whileOpen(() -> read(table));
  }

  /**
   * Verifies that RocksDB's manifest in a checkpoint names exactly the tables beside it. RocksDB takes a manifest with
   * a damaged end for that of an earlier state. Fails as {@link #verify} does.
   */
  public void verifyList(Path manifest) {
    Set<String> listed = whileOpen(() -> {
      try (Options few = new Options(options).setMaxOpenFiles(OPEN_FILES);
          ReadOnlyRocksDb db = ReadOnlyRocksDb.open(few, manifest.getParent())) {
        return db.getLiveFilesMetaData().stream().map(GuardedRocksDb::nameOf).collect(Collectors.toSet());
      } catch (RocksDBException e) {
        throw RocksFailures.ofOpening(e, "cannot verify " + manifest);
      }
    });
    if (!listed.equals(tablesIn(manifest.getParent()).stream().map(table -> table.getFileName().toString())
        .collect(Collectors.toSet()))) {
      throw ErrorCode.CORRUPT_DATA.failure(manifest + " is damaged: it does not list the tables beside it");
    }
  }

  private <T> T whileOpen(Supplier<T> reading) {
    use.readLock().lock();
    try {
      if (closed) {
        throw ErrorCode.STOPPED.failure("this node's stores are closed");
      }
      return reading.get();
    } finally {
      use.readLock().unlock();
    }
  }

  /** Waits for the tables that are being read, and reads no other. */
  @Override
  public void close() {
    use.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        options.close();
        filters.close();
        cache.close();
      }
    } finally {
      use.writeLock().unlock();
    }
  }

  private long read(Path table) {
    try (SstFileReader reader = new SstFileReader(options)) {
      long size = Files.size(table);
      reader.open(table.toString());
      reader.verifyChecksum();
      remember(table);
      bytes.add(size);
      return size;
    } catch (RocksDBException e) {
      damaged.increment();
      throw (StorageException) RocksFailures.of(e, "cannot verify " + table);
    } catch (IOException e) {
      throw (StorageException) ErrorCode.STORAGE_FAILED.failure("cannot read " + table + ": " + e, e);
    }
  }

  /** Verifies the tables of a folder that were not verified within the last hour. Fails as {@link #verify} does. */
  public void ensureWhole(Path folder) {
    try {
      for (Path table : tablesIn(folder)) {
        if (!isRemembered(table)) {
          verify(table);
        }
      }
    } catch (IOException e) {
      throw unlisted(folder, e);
    }
  }

  private static List<Path> tablesIn(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.getFileName().toString().endsWith(".sst")).toList();
    } catch (IOException e) {
      throw unlisted(folder, e);
    }
  }

  private static StorageException unlisted(Path folder, IOException e) {
    return (StorageException) ErrorCode.STORAGE_FAILED.failure("cannot list " + folder + ": " + e, e);
  }

  private void remember(Path table) throws IOException {
    Object key = key(table);
    if (key != null) {
      synchronized (verified) {
        verified.remove(key); // so that the eldest is the one that was verified first
        verified.put(key, ticker.nanos());
      }
    }
  }

  private boolean isRemembered(Path table) throws IOException {
    Object key = key(table);
    synchronized (verified) {
      Long at = key == null ? null : verified.get(key);
      return at != null && ticker.nanos() - at < REMEMBERED_NANOS;
    }
  }

  /** Returns what a file and its hard links have in common; null where the file system has no such thing. */
  private static Object key(Path table) throws IOException {
    try {
      BasicFileAttributes attributes = Files.readAttributes(table, BasicFileAttributes.class);
      return attributes.fileKey() == null ? null : List.of(attributes.fileKey(), attributes.size());
    } catch (NoSuchFileException e) { // a compaction has deleted it
      return null;
    }
  }

  /** Returns the bytes that were verified. */
  public long bytes() {
    return bytes.sum();
  }

  /** Returns how many times a table was found to be damaged or unreadable. */
  public long damaged() {
    return damaged.sum();
  }
}
