package io.borough.verticles.offline;

import io.borough.verticles.io.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary folder that only its owner may read. It is deleted when it is closed, or when the JVM is stopped. */
public final class ScratchFolder implements AutoCloseable {
  private final Path path;
  private final Thread onStop = new Thread(this::deleteInUse, "borough-scratch");

  /** Makes a new folder within another. */
  public ScratchFolder(Path parent) throws IOException {
    path = Files.createTempDirectory(parent, "borough-scratch-");
    Runtime.getRuntime().addShutdownHook(onStop);
  }

  public Path path() {
    return path;
  }

  /** Renames the folder first, so that threads which still run make no further file in it. */
  private synchronized void deleteInUse() {
    try {
      if (Files.exists(path)) {
        DurableFiles.delete(Files.move(path, path.resolveSibling(path.getFileName() + ".deleted")));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    DurableFiles.delete(path);
    try {
      Runtime.getRuntime().removeShutdownHook(onStop);
    } catch (IllegalStateException e) {
      // The JVM is stopping, and the hook finds nothing to delete.
    }
  }
}
