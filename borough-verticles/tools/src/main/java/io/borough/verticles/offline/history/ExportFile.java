package io.borough.verticles.offline.history;

import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.export.ExportReader;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads an export from a file, line by line. */
final class ExportFile implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 * 1_024;

  private final ExportReader reader = new ExportReader(ExportReader.LARGEST);
  private final InputStream in;

  ExportFile(Path file) throws IOException {
    in = Files.newInputStream(file);
  }

  /** Returns the next line, or null after the last. Fails as {@link ExportReader#next} does. */
  ExportLine next() throws IOException {
    ExportLine line = reader.next();
    while (line == null && !reader.isEnded()) {
      byte[] chunk = in.readNBytes(CHUNK_BYTES);
      if (chunk.length == 0) {
        reader.end();
      } else {
        reader.add(Buffer.buffer(chunk));
      }
      line = reader.next();
    }
    return line;
  }

  /** Returns whether the export names its open tasks, once its header is read. */
  boolean namesTasks() {
    return reader.namesTasks();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
