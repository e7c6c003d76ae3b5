package io.borough.verticles.s3;

import io.borough.verticles.backup.store.BackupStore.Content;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads ranges of a put's content. Ranges that follow each other come from one stream; for a range that is repeated the
 * content is opened again. The last bytes are returned only when the stream has ended without a failure, so that no
 * server gets a complete body of a content that has failed.
 *
 * <p>Thread: the one that puts.
 */
final class ContentReader implements Closeable {
  private final Content content;
  private final long bytes;
  private InputStream stream; // null while the content is not open
  private long position; // of the stream
  private IOException failure; // null for none

  ContentReader(Content content, long bytes) {
    this.content = content;
    this.bytes = bytes;
  }

  long bytes() {
    return bytes;
  }

  /** Makes the next read begin at an offset. It may take as long as reading up to there. */
  void seek(long offset) throws IOException {
    if (stream == null || position != offset) {
      try {
        close();
        stream = content.open();
        stream.skipNBytes(offset);
        position = offset;
        checkEnd();
      } catch (IOException | RuntimeException e) {
        throw failed(e);
      }
    }
  }

  /** Returns a stream of the bytes from one offset up to another. Closing it does nothing. */
  InputStream range(long from, long to) {
    return new ArrayReadingStream() {
      private long next = from;

      @Override
      int readSome(byte[] buffer, int offset, int length) throws IOException {
        if (next == to) {
          return -1;
        }
        seek(next);
        int count = readNext(buffer, offset, (int) Math.min(length, to - next));
        next += count;
        return count;
      }
    };
  }

  private int readNext(byte[] buffer, int offset, int length) throws IOException {
    try {
      int count = stream.read(buffer, offset, length);
      if (count < 0) {
        throw new IOException("the content has fewer than its " + bytes + " bytes");
      }
      position += count;
      checkEnd();
      return count;
    } catch (IOException | RuntimeException e) {
      throw failed(e);
    }
  }

  private void checkEnd() throws IOException {
    if (position == bytes && stream.read() >= 0) {
      throw new IOException("the content has more than its " + bytes + " bytes");
    }
  }

  private IOException failed(Exception cause) {
    failure = cause instanceof IOException checked ? checked : new IOException(cause);
    return failure;
  }

  /** Throws what the content has thrown, if anything. The SDK reports it like a failure of the network. */
  void rethrowFailure() throws IOException {
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public void close() throws IOException {
    InputStream open = stream;
    stream = null;
    if (open != null) {
      open.close();
    }
  }
}
