package io.borough.verticles.storage.rocks;

import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads the records of one database. A read without a snapshot sees every batch that was written before it, whether
 * RocksDB or an overlay has that batch.
 *
 * <p>Thread: any; the caller keeps the database open.
 */
public sealed interface ReadableDb permits OverlaidRocksDb, ReadOnlyRocksDb {
  /** Stands for the length of an absent key's value. */
  int NOT_FOUND = RocksDB.NOT_FOUND;

  /** Returns a key's value, or null. */
  byte[] get(byte[] key) throws RocksDBException;

  /** Returns a key's value at the snapshot of the options, if they have one, or null. */
  byte[] get(ReadOptions options, byte[] key) throws RocksDBException;

  /** Copies the beginning of a key's value into an array. Returns the whole value's length, or {@link #NOT_FOUND}. */
  int get(byte[] key, byte[] header) throws RocksDBException;

  /** Reads as {@link #get(byte[], byte[])} does, at the snapshot of the options if they have one. */
  int get(ReadOptions options, byte[] key, byte[] header) throws RocksDBException;

  /** Opens an iterator, which the caller closes. */
  RocksIterator newIterator(ReadOptions options);

  /** Returns the path of the database's folder, for messages. */
  String getName();
}
