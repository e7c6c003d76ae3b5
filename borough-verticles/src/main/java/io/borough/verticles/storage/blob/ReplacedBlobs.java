package io.borough.verticles.storage.blob;

import io.borough.impl.client.blob.BlobHead;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.rocksdb.RocksDBException;

/**
 * Finds the blobs whose heads the commands of one log entry delete, so that their parts go too. It reads the former
 * value of each deleted key, and nothing for a put.
 *
 * <p>Thread: the one that applies the entry.
 */
public final class ReplacedBlobs {
  private final ReadableDb db;
  private final byte[] stored = new byte[KeyLayout.EXPIRING_HEADER_BYTES + BlobHead.BYTES];
  private final Map<byte[], byte[]> changed = new TreeMap<>(Arrays::compareUnsigned); // the suffixes of chunks, or null
  private final Set<byte[]> firstChunks = new TreeSet<>(Arrays::compareUnsigned); // that the entry has put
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

  /** Notes the put of a head, with what {@link BlobHead#suffixOfChunks} returns for it. */
  public void putHead(byte[] key, byte[] suffix) {
    changed.put(key, suffix);
  }

  /** Notes the put of a key for which {@link BlobHead#mayBeFirstChunk} holds. */
  public void putFirstChunk(byte[] key) {
    firstChunks.add(key);
  }

  /** Notes a deletion. */
  public void delete(byte[] key) throws RocksDBException {
    byte[] former = changed.containsKey(key) ? changed.get(key) : storedSuffix(key);
    if (former != null) {
      replaced.add(new Head(key, former));
      changed.put(key, null);
    }
  }

  private byte[] storedSuffix(byte[] key) throws RocksDBException {
    int length = db.get(key, stored);
    if (length == ReadableDb.NOT_FOUND) {
      return null;
    }
    int header = KeyLayout.expiresMs(stored) == 0 ? KeyLayout.VALUE_HEADER_BYTES : KeyLayout.EXPIRING_HEADER_BYTES;
    return BlobHead.suffixOfChunks(stored, header, length - header);
  }

  /** Notes a clear. One that ends with a key, included, takes that key's head without its parts. */
  public void clear(byte[] first, byte[] end) throws RocksDBException {
    cleared.add(new Range(first, end));
    byte[] last = Arrays.copyOf(end, end.length - 1);
    if (end[last.length] == 0 && Arrays.compareUnsigned(first, last) <= 0) {
      delete(last);
    }
  }

  /** Ends a command, and returns the prefixes of the parts that it has left without their heads. */
  public List<byte[]> endCommand() throws RocksDBException {
    List<byte[]> prefixes = replaced.isEmpty() ? List.of() : new ArrayList<>();
    for (Head head : replaced) {
      int chunksLength = head.key().length + head.suffix().length;
      byte[] firstChunk = Arrays.copyOf(head.key(), chunksLength + Integer.BYTES);
      System.arraycopy(head.suffix(), 0, firstChunk, head.key().length, head.suffix().length);
      byte[] prefix = Arrays.copyOf(firstChunk, chunksLength - 1); // also the key of the anchor of a time to live
      if (!Arrays.equals(changed.get(head.key()), head.suffix())
          && cleared.stream().noneMatch(range -> range.contains(prefix)) && hasParts(firstChunk, prefix)) {
        prefixes.add(prefix);
      }
    }
    replaced.clear();
    cleared.clear();
    return prefixes;
  }

  /** Tells a head from an application's value that looks like one. An empty blob has only its anchor, if that. */
  private boolean hasParts(byte[] firstChunk, byte[] anchor) throws RocksDBException {
    return firstChunks.contains(firstChunk) || db.get(firstChunk, stored) != ReadableDb.NOT_FOUND
        || db.get(anchor, stored) != ReadableDb.NOT_FOUND;
  }
}
