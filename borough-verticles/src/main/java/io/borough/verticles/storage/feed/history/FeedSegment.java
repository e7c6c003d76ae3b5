package io.borough.verticles.storage.feed.history;

import io.borough.verticles.io.DurableFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * One file of a {@link FeedLog}. Its name is the revision after which it begins, in 19 digits, and {@code .feed}.
 *
 * <pre>
 * file     "BFED", int8 version, records
 * record   int32 length of the content, int64 after, int64 last, int32 CRC-32C of these and the content, content
 * </pre>
 *
 * <p>Numbers are big-endian. A record holds the revisions above {@code after} up to {@code last}, and begins where the
 * record before it ends. The files are used through streams, which an interrupt does not close.
 *
 * <p>Thread: one at a time changes it; {@link #read} may run on any thread beside that.
 */
final class FeedSegment {
  private static final byte[] HEADER = {'B', 'F', 'E', 'D', 1};
  private static final Pattern NAME = Pattern.compile("[0-8]\\d{18}\\.feed");
  private static final int DIGITS = 19;
  private static final int CHECKED_HEADER_BYTES = Integer.BYTES + 2 * Long.BYTES;
  private static final int RECORD_HEADER_BYTES = CHECKED_HEADER_BYTES + Integer.BYTES;
  /** The JDK keeps a direct buffer for each thread, as large as the largest read or write. */
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int INDEX_EVERY_BYTES = 256 << 10;

  private final Path file;
  private final long after;
  /** The offsets of some records by their {@code after}. Whoever writes or reads a record adds it. */
  private final NavigableMap<Long, Long> offsets = new ConcurrentSkipListMap<>();
  private volatile long last;
  private volatile long bytes;
  private OutputStream out; // null until a record is appended, and once closed
  private boolean sealed;

  private FeedSegment(Path file, long after, long last, long bytes) {
    this.file = file;
    this.after = after;
    this.last = last;
    this.bytes = bytes;
    offsets.put(after, (long) HEADER.length);
  }

  /** Creates a file without records. */
  static FeedSegment create(Path folder, long after) throws IOException {
    Path file = folder.resolve(String.format(Locale.ROOT, "%0" + DIGITS + "d.feed", after));
    Files.write(file, HEADER);
    return new FeedSegment(file, after, after, HEADER.length);
  }

  /** Returns the segment of a file that should end with a revision. Only a read finds out whether it does. */
  static FeedSegment of(Path file, long last) throws IOException {
    return new FeedSegment(file, afterOf(file), last, Files.size(file));
  }

  /** Returns the revision after which a file begins, or {@link Long#MAX_VALUE} when its name is not a segment's. */
  static long afterOf(Path file) {
    String name = file.getFileName().toString();
    return NAME.matcher(name).matches() ? Long.parseLong(name.substring(0, DIGITS)) : Long.MAX_VALUE;
  }

  Path file() {
    return file;
  }

  long after() {
    return after;
  }

  long bytes() {
    return bytes;
  }

  /** Appends the record of the revisions up to {@code revision}. After a failure the segment must be deleted. */
  void append(long revision, byte[] content) throws IOException {
    ByteBuffer record = ByteBuffer.allocate(RECORD_HEADER_BYTES + content.length)
        .putInt(content.length).putLong(last).putLong(revision);
    record.putInt(checksum(record.array(), content)).put(content);
    if (out == null) {
      out = Files.newOutputStream(file, StandardOpenOption.APPEND);
    }
    for (int from = 0; from < record.capacity(); from += CHUNK_BYTES) {
      out.write(record.array(), from, Math.min(CHUNK_BYTES, record.capacity() - from));
    }
    index(last, bytes);
    bytes += record.capacity();
    last = revision; // readers now read the record
  }

  private static int checksum(byte[] header, byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(header, 0, CHECKED_HEADER_BYTES);
    crc.update(content);
    return (int) crc.getValue();
  }

  private void index(long revision, long offset) {
    if (offset - offsets.floorEntry(revision).getValue() >= INDEX_EVERY_BYTES) {
      offsets.put(revision, offset);
    }
  }

  /**
   * Passes the records with revisions above {@code from} to a reader, until it declines or the segment ends.
   *
   * @return the offset after the last record that was read
   * @throws IOException also when the file is damaged, ends early or is of another version
   */
  long read(long from, FeedLog.Reader reader) throws IOException {
    long end = last;
    long size = bytes; // after the revision, so that it includes that record
    Map.Entry<Long, Long> start = offsets.floorEntry(from);
    long revision = start.getKey();
    long offset = start.getValue();
    try (InputStream in = openAt(offset)) {
      byte[] header = new byte[RECORD_HEADER_BYTES];
      boolean wantsMore = true;
      while (wantsMore && revision < end) {
        ByteBuffer fields = ByteBuffer.wrap(fill(in, header, offset));
        int length = fields.getInt();
        long recordAfter = fields.getLong();
        long recordLast = fields.getLong();
        if (length < 0 || length > size - offset || recordAfter != revision || recordLast <= revision
            || recordLast > end) {
          throw damaged(offset, "the record does not continue from revision " + revision);
        }
        byte[] content = fill(in, new byte[length], offset);
        if (fields.getInt() != checksum(header, content)) {
          throw damaged(offset, "the record has a wrong checksum");
        }
        index(revision, offset);
        wantsMore = recordLast <= from || reader.next(recordAfter, recordLast, content);
        revision = recordLast;
        offset += RECORD_HEADER_BYTES + length;
      }
      return offset;
    }
  }

  private InputStream openAt(long offset) throws IOException {
    InputStream in = Files.newInputStream(file);
    try {
      if (!Arrays.equals(in.readNBytes(HEADER.length), HEADER)) {
        throw damaged(0, "the file is no history of version " + HEADER[HEADER.length - 1]);
      }
      in.skipNBytes(offset - HEADER.length);
      return new BufferedInputStream(in, CHUNK_BYTES);
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  private byte[] fill(InputStream in, byte[] target, long offset) throws IOException {
    for (int from = 0; from < target.length; from += CHUNK_BYTES) {
      int length = Math.min(CHUNK_BYTES, target.length - from);
      if (in.readNBytes(target, from, length) < length) {
        throw damaged(offset, "the file ends before revision " + last);
      }
    }
    return target;
  }

  private IOException damaged(long offset, String problem) {
    return new IOException(file + ", offset " + offset + ": " + problem);
  }

  /** Verifies the records up to the last revision, and cuts off what follows them. Before any other use. */
  void cut() throws IOException {
    bytes = read(last, (recordAfter, recordLast, content) -> true);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(bytes);
    }
  }

  /** Ends the appends, so that the file can be copied without a lock. */
  void seal() throws IOException {
    sealed = true;
    close();
  }

  boolean isSealed() {
    return sealed;
  }

  boolean isChangedBy(FeedLog.Editor editor) throws IOException {
    boolean[] changed = {false};
    read(after, (recordAfter, recordLast, content) -> {
      changed[0] = editor.edit(recordAfter, recordLast, content) != content;
      return !changed[0];
    });
    return changed[0];
  }

  /** Writes the edited records to another file, and syncs it. */
  void copyTo(Path target, FeedLog.Editor editor) throws IOException {
    FeedSegment copy = new FeedSegment(target, after, after, HEADER.length);
    try (OutputStream buffered = new BufferedOutputStream(Files.newOutputStream(target), CHUNK_BYTES)) {
      buffered.write(HEADER);
      copy.out = buffered;
      read(after, (recordAfter, recordLast, content) -> {
        try {
          copy.append(recordLast, editor.edit(recordAfter, recordLast, content));
          return true;
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    DurableFiles.sync(target);
  }

  /** Moves a copy over this segment's file, and returns the segment that reads it. */
  FeedSegment replaceBy(Path copy) throws IOException {
    Files.move(copy, file, StandardCopyOption.ATOMIC_MOVE);
    return of(file, last);
  }

  void close() throws IOException {
    OutputStream open = out;
    out = null;
    if (open != null) {
      open.close();
    }
  }

  void delete() throws IOException {
    try {
      close();
    } finally {
      Files.deleteIfExists(file);
    }
  }
}
