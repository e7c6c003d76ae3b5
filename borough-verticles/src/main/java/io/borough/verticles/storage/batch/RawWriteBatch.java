package io.borough.verticles.storage.batch;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.verticles.storage.rocks.OverlaidRocksDb;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Builds a RocksDB write batch as bytes, which are passed to native code once, not change by change.
 *
 * <p>The format is RocksDB's own, which its log and its replication use: eight bytes that RocksDB fills in, a 32-bit
 * count, then for each change a type, and its key and value, each behind its length. Numbers are little-endian. One
 * thread.
 *
 * @see <a href="https://github.com/facebook/rocksdb/blob/main/db/write_batch.cc">write_batch.cc</a>
 */
public final class RawWriteBatch {
  /** The position of a batch's first change. */
  static final int FIRST_CHANGE = 12;

  private static final int COUNT_AT = 8;
  private static final int HEADER_BYTES = FIRST_CHANGE;
  private static final int MAX_LENGTH_BYTES = 5;
  private static final byte DELETE = 0;
  private static final byte PUT = 1;
  private static final byte DELETE_RANGE = 0xF;

  private final List<Runnable> whenWritten = new ArrayList<>();
  private byte[] bytes;
  private int length = HEADER_BYTES;
  private int count;
  private int rangeDeletions;
  private boolean sealed; // only assertions use it

  /** Takes the changes of a batch in their order. */
  public interface Reader {
    public void put(byte[] key, byte[] header);

    public void delete(byte[] key);

    public void deleteRange(byte[] first, byte[] end);
  }

  /** Creates an empty batch with this initial capacity in bytes. */
  public RawWriteBatch(int expected) {
    bytes = new byte[HEADER_BYTES + expected];
  }

  public void put(byte[] key, byte[] value) {
    change(PUT);
    bytes(key);
    bytes(value);
  }

  public void delete(byte[] key) {
    change(DELETE);
    bytes(key);
  }

  /** Deletes the keys from the first one, included, to the second one, excluded. */
  public void deleteRange(byte[] from, byte[] to) {
    change(DELETE_RANGE);
    bytes(from);
    bytes(to);
    rangeDeletions++;
  }

  public int count() {
    return count;
  }

  public int rangeDeletions() {
    return rangeDeletions;
  }

  /** Begins a put. The caller then adds the key and the value, each with {@link #keyOrValue}. */
  public void beginPut() {
    change(PUT);
  }

  /** Begins a deletion. The caller then adds the key with {@link #keyOrValue}. */
  public void beginDelete() {
    change(DELETE);
  }

  /**
   * Begins a key or a value of this many bytes. Returns the position in {@link #array} at which the caller writes them.
   */
  public int keyOrValue(int size) {
    reserve(MAX_LENGTH_BYTES + size);
    int rest = size;
    while (rest > 0x7f) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
    int at = length;
    length += size;
    return at;
  }

  /** Returns the array that holds the batch until the next change. */
  public byte[] array() {
    return bytes;
  }

  private void bytes(byte[] all) {
    int at = keyOrValue(all.length);
    System.arraycopy(all, 0, bytes, at, all.length);
  }

  private void change(byte type) {
    assert !sealed || broken("a change is lost, because its batch has been written");
    reserve(1);
    bytes[length++] = type;
    count++;
  }

  private void reserve(int more) {
    if (length + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + more));
    }
  }

  /** Runs an action after the write, if that succeeds. */
  void whenWritten(Runnable action) {
    whenWritten.add(action);
  }

  /** Writes the batch atomically, to the database's overlay if that takes it. Every later read sees the batch. */
  public void writeTo(OverlaidRocksDb db, WriteOptions options) throws RocksDBException {
    assert seal() || broken("a batch is written twice");
    if (!(rangeDeletions == 0 && db.writeBack(bytes, length, count))) {
      try (WriteBatch batch = toBatch()) {
        db.write(options, batch);
      }
    }
    whenWritten.forEach(Runnable::run);
  }

  private boolean seal() {
    boolean wasOpen = !sealed;
    sealed = true;
    return wasOpen;
  }

  /** Returns the batch, which the caller closes. */
  WriteBatch toBatch() throws RocksDBException {
    if (LargeValues.fill(length, count)) {
      return toBatchByChanges();
    }
    for (int i = 0; i < Integer.BYTES; i++) {
      bytes[COUNT_AT + i] = (byte) (count >>> 8 * i);
    }
    return new WriteBatch(Arrays.copyOf(bytes, length));
  }

  private WriteBatch toBatchByChanges() throws RocksDBException {
    WriteBatch batch = new WriteBatch(length);
    try {
      for (ByteBuffer rest = ByteBuffer.wrap(bytes, HEADER_BYTES, length - HEADER_BYTES); rest.hasRemaining();) {
        switch (rest.get()) {
          case PUT -> LargeValues.put(batch, viewKeyOrValue(rest), viewKeyOrValue(rest));
          case DELETE -> batch.delete(readKeyOrValue(rest, length));
          default -> batch.deleteRange(readKeyOrValue(rest, length), readKeyOrValue(rest, length));
        }
      }
      return batch;
    } catch (RocksDBException | RuntimeException | Error e) {
      batch.close();
      throw e;
    }
  }

  /** Passes the changes to a reader, each value cut to a header of at most so many bytes. */
  public void readBack(int headerBytes, Reader reader) {
    ByteBuffer rest = ByteBuffer.wrap(bytes, HEADER_BYTES, length - HEADER_BYTES);
    while (rest.hasRemaining()) {
      byte type = rest.get();
      byte[] key = readKeyOrValue(rest, length);
      switch (type) {
        case PUT -> reader.put(key, readKeyOrValue(rest, headerBytes));
        case DELETE -> reader.delete(key);
        default -> reader.deleteRange(key, readKeyOrValue(rest, length));
      }
    }
  }

  /** Passes the keys of the puts from a position on to an action, and returns the position behind the last change. */
  int forEachPut(int position, Consumer<byte[]> action) {
    ByteBuffer rest = ByteBuffer.wrap(bytes, position, length - position);
    while (rest.hasRemaining()) {
      byte type = rest.get();
      byte[] key = readKeyOrValue(rest, type == PUT ? length : 0);
      if (type != DELETE) {
        readKeyOrValue(rest, 0);
      }
      if (type == PUT) {
        action.accept(key);
      }
    }
    return length;
  }

  private byte[] readKeyOrValue(ByteBuffer rest, int maxBytes) {
    int size = readSize(rest);
    int at = rest.position();
    rest.position(at + size);
    return Arrays.copyOfRange(bytes, at, at + Math.min(size, maxBytes));
  }

  private ByteBuffer viewKeyOrValue(ByteBuffer rest) {
    int size = readSize(rest);
    int at = rest.position();
    rest.position(at + size);
    return ByteBuffer.wrap(bytes, at, size);
  }

  private static int readSize(ByteBuffer rest) {
    int size = 0;
    int shift = 0;
    byte digit;
    do {
      digit = rest.get();
      size |= (digit & 0x7f) << shift;
      shift += 7;
    } while (digit < 0);
    return size;
  }
}
