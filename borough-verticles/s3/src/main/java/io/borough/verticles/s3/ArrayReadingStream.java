package io.borough.verticles.s3;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** A stream whose reads all go through one method. */
abstract class ArrayReadingStream extends InputStream {
  /** Reads up to {@code length} bytes, which is at least 1. Returns their number, or -1 at the end. */
  abstract int readSome(byte[] buffer, int offset, int length) throws IOException;

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return readSome(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public final int read(byte[] buffer, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, buffer.length);
    return length == 0 ? 0 : readSome(buffer, offset, length);
  }
}
