package io.borough.verticles.storage.rocks;

import java.nio.file.Path;
import java.util.List;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * The files of a checkpoint or of a stopped store, opened only to be read. There is no overlay.
 *
 * <p>Thread: any; no call may run beside or after {@link #close}.
 */
public final class ReadOnlyRocksDb implements ReadableDb, AutoCloseable {
  private final RocksDB db;

  ReadOnlyRocksDb(RocksDB db) {
    this.db = db;
  }

  /** Opens the database in a folder. The caller closes it before the options. */
  public static ReadOnlyRocksDb open(Options options, Path folder) throws RocksDBException {
    return new ReadOnlyRocksDb(RocksDB.openReadOnly(options, folder.toString()));
  }

  @Override
  public byte[] get(byte[] key) throws RocksDBException {
    return db.get(key);
  }

  @Override
  public byte[] get(ReadOptions options, byte[] key) throws RocksDBException {
    return db.get(options, key);
  }

  @Override
  public int get(byte[] key, byte[] header) throws RocksDBException {
    return db.get(key, header);
  }

  @Override
  public int get(ReadOptions options, byte[] key, byte[] header) throws RocksDBException {
    return db.get(options, key, header);
  }

  @Override
  public RocksIterator newIterator(ReadOptions options) {
    return db.newIterator(options);
  }

  @Override
  public String getName() {
    return db.getName();
  }

  /** Returns the tables that the manifest lists. */
  public List<LiveFileMetaData> getLiveFilesMetaData() {
    return db.getLiveFilesMetaData();
  }

  @Override
  public void close() {
    db.close();
  }
}
