package io.borough.verticles.storage.blob;

import io.borough.impl.client.blob.BlobHead;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;

/**
 * Finds the blobs whose heads the commands of one log entry delete or overwrite, so that their parts go too. It reads
 * the former value of each key that it is told of.
 *
 * <p>Thread: the one that applies the entry.
 */
public final class ReplacedBlobs {
  private final ReadableDb db;
  private final byte[] stored = new byte[KeyLayout.EXPIRING_HEADER_BYTES + BlobHead.BYTES];
  private final Map<byte[], byte[]> changed = new TreeMap<>(Arrays::compareUnsigned); // the suffixes of parts, or null
  private final List<Head> replaced = new ArrayList<>(0); // by the present command
  private final List<Range> cleared = new ArrayList<>(0); // likewise

  private record Head(byte[] key, byte[] suffix) {}

  private record Range(byte[] first, byte[] end) {
    boolean contains(byte[] prefix) {
      return Arrays.compareUnsigned(first, prefix) <= 0 && Arrays.compareUnsigned(KeyLayout.afterAll(prefix), end) <= 0;
    }
  }

  public ReplacedBlobs(ReadableDb db) {
    this.db = db;
  }

  /**
   * Notes a put or a deletion.
   *
   * @param suffix as {@link BlobHead#suffixOfParts} returns it for the new value; null for a deletion
   */
  public void write(byte[] key, byte[] suffix) throws RocksDBException {
    byte[] former = changed.containsKey(key) ? changed.get(key) : storedSuffix(key);
    if (former != null) {
      replaced.add(new Head(key, former));
    }
    if (former != null || suffix != null) {
      changed.put(key, suffix);
    }
  }

  private byte[] storedSuffix(byte[] key) throws RocksDBException {
    int length = db.get(key, stored);
    if (length == ReadableDb.NOT_FOUND) {
      return null;
    }
    int header = KeyLayout.expiresMs(stored) == 0 ? KeyLayout.VALUE_HEADER_BYTES : KeyLayout.EXPIRING_HEADER_BYTES;
    return BlobHead.suffixOfParts(stored, header, length - header);
  }

  /** Notes a clear. One that ends with a key, included, takes that key's head without its parts. */
  public void clear(byte[] first, byte[] end) throws RocksDBException {
    cleared.add(new Range(first, end));
    byte[] last = Arrays.copyOf(end, end.length - 1);
    if (end[last.length] == 0 && Arrays.compareUnsigned(first, last) <= 0) {
      write(last, null);
    }
  }

  /** Ends a command, and returns the prefixes of the parts that it has left without their heads. */
  public List<byte[]> endCommand() {
    List<byte[]> prefixes = replaced.isEmpty() ? List.of() : new ArrayList<>();
    for (Head head : replaced) {
      byte[] prefix = Arrays.copyOf(head.key(), head.key().length + head.suffix().length);
      System.arraycopy(head.suffix(), 0, prefix, head.key().length, head.suffix().length);
      if (!Arrays.equals(changed.get(head.key()), head.suffix())
          && cleared.stream().noneMatch(range -> range.contains(prefix))) {
        prefixes.add(prefix);
      }
    }
    replaced.clear();
    cleared.clear();
    return prefixes;
  }
}
