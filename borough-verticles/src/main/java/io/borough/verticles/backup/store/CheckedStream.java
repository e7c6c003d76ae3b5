package io.borough.verticles.backup.store;

import io.borough.error.ErrorCode;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.stream.Digests;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Reads a backup's file, and throws {@code CORRUPT_DATA} in place of its end unless it has its size and its hash. */
public class CheckedStream extends InputStream {
  private final InputStream in;
  private final BackupFile file;
  private final String named;
  private final MessageDigest digest = Digests.sha256();
  private long bytes;
  private boolean isChecked;

  protected CheckedStream(InputStream in, BackupFile file, String named) {
    this.in = in;
    this.file = file;
    this.named = named;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int count = in.read(buffer, offset, length);
    if (count > 0) {
      digest.update(buffer, offset, count);
      bytes += count;
    }
    if (count < 0 ? bytes != file.bytes() : bytes > file.bytes()) {
      throw ErrorCode.CORRUPT_DATA.failure(named + " is damaged: it has " + (bytes < file.bytes() ? "fewer" : "more")
          + " than its " + file.bytes() + " bytes");
    } else if (bytes == file.bytes() && !isChecked) {
      if (!HexFormat.of().formatHex(digest.digest()).equals(file.sha256())) {
        throw ErrorCode.CORRUPT_DATA.failure(named + " is damaged: it does not match its SHA-256");
      }
      isChecked = true;
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
