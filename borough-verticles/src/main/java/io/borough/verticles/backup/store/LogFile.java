package io.borough.verticles.backup.store;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.ShardId;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Consecutive entries of a shard's log, as a backup stores them. Writer and reader hold one entry at a time, and block.
 *
 * <p>Format 1 consists of blocks, each followed by its CRC32C (4 bytes). Numbers are big-endian. The first block has
 * the format (1), {@code BLOG} (4) and the shard (4); every later format keeps it. An entry has a block with its term
 * (8), index (8) and length (4), and a block of that length. An entry of Raft's own has the length -1, and no second
 * block. The file ends with the term 0, the last index or -1, and the length -2.
 */
public final class LogFile {
  /** The name of the file within its log backup. */
  public static final String NAME = "log";

  private static final int FORMAT = 1;
  private static final int MAGIC = 0x424c4f47;
  private static final int START_BYTES = 9;
  private static final int HEAD_BYTES = 20;
  private static final int OF_RAFT = -1;
  private static final int END = -2;
  private static final long NO_INDEX = -1;
  private static final int BUFFER_BYTES = 64 << 10;

  private LogFile() {}

  /**
   * An entry of the log.
   *
   * @param commands an encoded {@link io.borough.verticles.entry.LogEntry}; null for an entry of Raft's own
   */
  public record Entry(long term, long index, byte[] commands) {}

  private static int checksum(byte[] block) {
    CRC32C crc = new CRC32C();
    crc.update(block);
    return (int) crc.getValue();
  }

  /** Writes a file into a stream, which the caller closes. */
  public static final class Writer {
    private final OutputStream out;
    private long lastIndex = NO_INDEX;

    public Writer(OutputStream out, ShardId shard) throws IOException {
      this.out = new BufferedOutputStream(out, BUFFER_BYTES);
      write(ByteBuffer.allocate(START_BYTES).put((byte) FORMAT).putInt(MAGIC).putInt(shard.number()).array());
    }

    /** Adds the next entry; the commands are null for one of Raft's own. */
    public void append(long term, long index, byte[] commands) throws IOException {
      if (lastIndex != NO_INDEX && index != lastIndex + 1) {
        throw new IllegalArgumentException("entry " + index + " cannot follow entry " + lastIndex);
      }
      lastIndex = index;
      writeHead(term, commands == null ? OF_RAFT : commands.length);
      if (commands != null) {
        write(commands);
      }
    }

    /** Ends the file, and flushes it. */
    public void finish() throws IOException {
      writeHead(0, END);
      out.flush();
    }

    private void writeHead(long term, int length) throws IOException {
      write(ByteBuffer.allocate(HEAD_BYTES).putLong(term).putLong(lastIndex).putInt(length).array());
    }

    private void write(byte[] block) throws IOException {
      out.write(block);
      out.write(ByteBuffer.allocate(Integer.BYTES).putInt(checksum(block)).array());
    }
  }

  /** Reads a file. Each entry is checked before it is returned, so a caller may stop anywhere. */
  public static final class Reader implements AutoCloseable {
    private final InputStream in;
    private final String where;
    private final Moment.Cut cut; // null when any shard and last entry will do
    private long position;
    private long lastIndex = NO_INDEX;
    private boolean ended;

    /**
     * Creates a reader, which closes the stream.
     *
     * @param where names the file, for messages
     * @param cut what the manifest says of the file, or null
     */
    public Reader(InputStream in, String where, Moment.Cut cut) {
      this.in = new BufferedInputStream(in, BUFFER_BYTES);
      this.where = where;
      this.cut = cut;
    }

    /**
     * Returns the next entry, or null after the last.
     *
     * @throws BoroughException {@code CORRUPT_DATA}, {@code FORMAT_TOO_NEW} or {@code BACKUP_FAILED}; names the file
     */
    public Entry next() {
      try {
        if (position == 0) {
          readStart();
        }
        return ended ? null : readEntry();
      } catch (IOException e) {
        throw unreadable(e);
      }
    }

    private void readStart() throws IOException {
      ByteBuffer start = ByteBuffer.wrap(read(START_BYTES));
      int format = Byte.toUnsignedInt(start.get());
      if (start.getInt() != MAGIC || format == 0) {
        throw damaged("it is no log");
      }
      SealedJson.requireFormat(where, format, FORMAT);
      int shard = start.getInt();
      if (cut != null && shard != cut.shard().number()) {
        throw damaged("it is a log of shard " + shard);
      }
    }

    private Entry readEntry() throws IOException {
      ByteBuffer head = ByteBuffer.wrap(read(HEAD_BYTES));
      long term = head.getLong();
      long index = head.getLong();
      int length = head.getInt();
      if (length == END) {
        readEnd(index);
        return null;
      } else if (length < END || index < 0 || lastIndex != NO_INDEX && index != lastIndex + 1) {
        throw damaged("entry " + index + " of " + length + " bytes follows entry " + lastIndex);
      }
      lastIndex = index;
      return new Entry(term, index, length == OF_RAFT ? null : read(length));
    }

    private void readEnd(long index) throws IOException {
      long expected = cut == null || index == NO_INDEX ? index : cut.index();
      if (lastIndex != expected) {
        throw damaged("it ends with entry " + lastIndex + " instead of " + expected);
      } else if (in.read() >= 0) {
        throw damaged("it has bytes after its end");
      }
      ended = true;
    }

    private byte[] read(int length) throws IOException {
      byte[] block = in.readNBytes(length);
      byte[] crc = in.readNBytes(Integer.BYTES);
      if (crc.length < Integer.BYTES) {
        throw damaged("it is cut off after " + (position + block.length + crc.length) + " bytes");
      } else if (ByteBuffer.wrap(crc).getInt() != checksum(block)) {
        throw damaged("it does not match its checksum at byte " + position);
      }
      position += length + Integer.BYTES;
      return block;
    }

    private BoroughException damaged(String why) {
      return ErrorCode.CORRUPT_DATA.failure(where + " is damaged: " + why);
    }

    private BoroughException unreadable(IOException e) {
      return ErrorCode.BACKUP_FAILED.failure("cannot read " + where + ": " + Failures.messageOf(e), e);
    }

    @Override
    public void close() {
      try {
        in.close();
      } catch (IOException e) {
        throw unreadable(e);
      }
    }
  }
}
