package io.borough.verticles.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * Keeps named objects. A name consists of ASCII letters, digits, dots and hyphens, in segments with a slash between.
 *
 * <p>Every method may block, and may be called by several threads at once. The message of an {@link IOException} names
 * the cause in an operator's words, and has no secret. {@code toString} names the store, also without secrets.
 */
public interface BackupStore extends AutoCloseable {
  /** What a failure says of a server without space. Only its message reaches the node that cleans up the target. */
  String SERVER_IS_FULL = "the server is full";

  /** The bytes of an object, which may be read more than once. */
  @FunctionalInterface
  interface Content {
    /** Returns a new stream of all bytes, which the caller closes. Reading it may wait, and may fail. */
    InputStream open() throws IOException;

    /** Returns the same bytes for a store that sends their checksum first; null when they cannot be read ahead. */
    default Content preview() {
      return null;
    }

    /** Returns this content with a {@link #preview}. */
    default Content withPreview(Content preview) {
      return new Content() {
        @Override
        public InputStream open() throws IOException {
          return Content.this.open();
        }

        @Override
        public Content preview() {
          return preview;
        }
      };
    }
  }

  /**
   * Stores an object, in place of one of the same name. When this returns, the object survives a power failure. After a
   * failure, also of the content's stream, the name has its former object, or none, or the complete new one.
   *
   * @param bytes the length of the content
   */
  void put(String name, long bytes, Content content) throws IOException;

  /**
   * Returns the bytes of an object, which the caller closes.
   *
   * @throws java.nio.file.NoSuchFileException when there is no such object
   */
  InputStream get(String name) throws IOException;

  /**
   * Returns the sizes of objects, by their names. It may include the remains of puts that were interrupted, under other
   * names than theirs.
   *
   * @param prefix the beginning of the names; ends with a slash
   */
  SortedMap<String, Long> list(String prefix) throws IOException;

  /** Deletes an object. Does nothing when there is none. */
  void delete(String name) throws IOException;

  /**
   * Deletes what interrupted puts have left and {@link #list} does not show.
   *
   * @param prefix the beginning of the names; ends with a slash
   * @param hasEnded tells by the segment after the prefix whether the puts of such names are abandoned
   */
  default void deleteUnfinished(String prefix, Predicate<String> hasEnded) throws IOException {}

  @Override
  void close();
}
