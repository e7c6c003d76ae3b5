package io.borough.verticles.raft.log;

import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.zip.CRC32C;
import org.slf4j.Logger;

/**
 * Removes a record from the end of a log of which a power cut has let only a part reach the disk.
 *
 * <p>Such a record was not synced, so this replica has acknowledged it to nobody. Ratis refuses a log with a bad record
 * wherever that is; after a power cut of all nodes that could be a majority of the replicas. A disk writes whole
 * sectors, and the file holds zeros behind its records. So a record is torn when at least one of its sectors is zero or
 * lies behind the end of the file, and no other record follows it. Any other bad record stays: what was acknowledged
 * may be in it.
 *
 * <p>An entry may hold sectors of zeros itself. So a record is not torn either when one changed byte in its other
 * sectors explains its checksum. Blocks; one thread.
 */
final class TornTail {
  private static final Logger LOG = EscapingLogger.of(TornTail.class);
  private static final int SECTOR_BYTES = 512;
  private static final int MIN_ZERO_BYTES = 4; // a shorter rest of a sector may be the end of a checksum
  private static final int CHECKSUM_BYTES = 4;
  private static final int MAX_VARINT_BYTES = 5;
  private static final byte TERM_TAG = 0x08; // the first byte of every entry: its term is its first field
  private static final int POLYNOMIAL = 0x82f63b78; // of CRC-32C, with the lowest bit first

  /**
   * A true tear looks like a changed byte by a chance of 255 in 2^32 for each byte that was written: one in 1,000 at
   * this size. In larger records only a flipped bit counts, for which the chance is 8 in 2^32.
   */
  private static final int MAX_BYTES_FOR_ANY_CHANGE = 16 * 1024;

  private TornTail() {}

  /**
   * Removes the bad record at the end of a log's open segment, if it is torn.
   *
   * @param start the record's offset
   * @return whether it was torn
   */
  static boolean remove(Path file, long start) throws IOException {
    try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "rw")) {
      byte[] tail = read(log, start);
      if (!isTorn(tail, start)) {
        return false;
      }
      log.seek(start);
      log.write(new byte[lengthWithoutZeros(tail)]);
    }
    LOG.warn("{}: the record at offset {} was not written to its end before a power cut, and is removed", file, start);
    return true;
  }

  /** Returns whether {@link #remove} would remove the record. Writes nothing. */
  static boolean isTorn(Path file, long start) throws IOException {
    try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
      return isTorn(read(log, start), start);
    }
  }

  private static byte[] read(RandomAccessFile log, long start) throws IOException {
    byte[] tail = new byte[(int) (log.length() - start)];
    log.seek(start);
    log.readFully(tail);
    return tail;
  }

  /**
   * Returns whether a bad record is torn.
   *
   * @param tail the bytes from the record's begin to the end of the file
   * @param start the record's offset in the file
   */
  static boolean isTorn(byte[] tail, long start) {
    int used = lengthWithoutZeros(tail);
    int boundary = (int) Math.min(tail.length, SECTOR_BYTES - start % SECTOR_BYTES);
    if (tail.length < MAX_VARINT_BYTES || boundary >= MIN_ZERO_BYTES && isZero(tail, 0, boundary)
        || isLengthTorn(tail, boundary)) {
      return !hasRecordBehind(tail, used);
    }
    int end = recordEnd(tail, 0);
    if (end < 0 || used > end || hasWrongLength(tail) || hasRecordBehind(tail, used)) {
      return false;
    }
    if (end > tail.length) {
      return beginsAsAnEntry(tail); // the file's new length was lost; the former one may end within a sector
    }
    return !zeroSectors(tail, start, end).isEmpty() && !hasChangedByte(tail, start);
  }

  /** Returns the offsets of a record's bytes that lie in sectors of zeros. */
  private static BitSet zeroSectors(byte[] tail, long start, int end) {
    BitSet zeros = new BitSet();
    int from = 0;
    while (from < end) {
      int next = (int) Math.min(end, from + SECTOR_BYTES - (start + from) % SECTOR_BYTES);
      if (next - from >= MIN_ZERO_BYTES && isZero(tail, from, next)) {
        zeros.set(from, next);
      }
      from = next;
    }
    return zeros;
  }

  /**
   * Returns whether a record is intact but for one byte outside its sectors of zeros. Within them a changed byte means
   * nothing: a missing sector may have held a single byte.
   *
   * <p>A CRC is linear: the difference of the two checksums is the checksum of the change alone. Running the CRC
   * backwards over the record leaves a single byte of that difference at the place of the change.
   */
  static boolean hasChangedByte(byte[] tail, long start) {
    int end = recordEnd(tail, 0);
    if (end < 0 || end > tail.length) {
      return false;
    }
    BitSet zeros = zeroSectors(tail, start, end);
    int maxBits = end - zeros.cardinality() <= MAX_BYTES_FOR_ANY_CHANGE ? Byte.SIZE : 1;
    int difference = checksumDifference(tail, 0, end);
    for (int at = end - 1; at >= 0; at--) {
      int change;
      if (at >= end - CHECKSUM_BYTES) {
        change = Integer.rotateRight(difference, Byte.SIZE * (end - 1 - at));
      } else {
        for (int bit = 0; bit < Byte.SIZE; bit++) {
          difference = difference < 0 ? (difference ^ POLYNOMIAL) << 1 | 1 : difference << 1;
        }
        change = difference;
      }
      if (change >>> Byte.SIZE == 0 && Integer.bitCount(change) <= maxBits && !zeros.get(at)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the record's length goes on in the next sector, and that is missing.
   *
   * @param boundary where the next sector begins
   */
  private static boolean isLengthTorn(byte[] tail, int boundary) {
    if (boundary >= MAX_VARINT_BYTES || boundary > tail.length) {
      return false;
    }
    for (int i = 0; i < boundary; i++) {
      if (tail[i] >= 0) {
        return false; // the length ends before the boundary
      }
    }
    return isZero(tail, boundary, Math.min(tail.length, boundary + SECTOR_BYTES));
  }

  /** Returns whether the byte behind the record's length is an entry's first byte, or was not written. */
  private static boolean beginsAsAnEntry(byte[] tail) {
    int entry = 1;
    while (tail[entry - 1] < 0) {
      entry++;
    }
    return entry == tail.length || tail[entry] == TERM_TAG || tail[entry] == 0;
  }

  /** Returns whether the record is intact but for one byte of its length, so that it seems to lack its end. */
  private static boolean hasWrongLength(byte[] tail) {
    byte[] other = tail.clone();
    for (int at = 0; at < Math.min(MAX_VARINT_BYTES, tail.length) && (at == 0 || tail[at - 1] < 0); at++) {
      for (int value = 0; value < 256; value++) {
        other[at] = (byte) value;
        if (isWhole(other, 0)) {
          return true;
        }
      }
      other[at] = tail[at];
    }
    return false;
  }

  /** Returns whether a whole record begins somewhere behind the first byte: it was written after the bad one. */
  private static boolean hasRecordBehind(byte[] tail, int used) {
    for (int at = 1; at < used; at++) {
      if (isWhole(tail, at)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isWhole(byte[] tail, int at) {
    int end = recordEnd(tail, at);
    int entry = at;
    while (end > 0 && tail[entry] < 0) {
      entry++;
    }
    if (end < 0 || end > tail.length || tail[entry + 1] != TERM_TAG) { // nearly all offsets end here
      return false;
    }
    return checksumDifference(tail, at, end) == 0;
  }

  /** Returns the bits in which a record's stored checksum differs from the checksum of its bytes. */
  private static int checksumDifference(byte[] tail, int at, int end) {
    CRC32C checksum = new CRC32C();
    checksum.update(tail, at, end - CHECKSUM_BYTES - at);
    return ByteBuffer.wrap(tail, end - CHECKSUM_BYTES, CHECKSUM_BYTES).getInt() ^ (int) checksum.getValue();
  }

  /** Returns where a record ends by its own length, perhaps behind the end of the file; -1 when it has no length. */
  private static int recordEnd(byte[] tail, int at) {
    long length = 0;
    for (int i = 0; i < MAX_VARINT_BYTES && at + i < tail.length; i++) {
      length |= (tail[at + i] & 0x7fL) << 7 * i;
      if (tail[at + i] >= 0) {
        long end = at + i + 1 + length + CHECKSUM_BYTES;
        return length == 0 || end > Integer.MAX_VALUE ? -1 : (int) end;
      }
    }
    return -1;
  }

  private static boolean isZero(byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }

  private static int lengthWithoutZeros(byte[] bytes) {
    int length = bytes.length;
    while (length > 0 && bytes[length - 1] == 0) {
      length--;
    }
    return length;
  }
}
