package io.borough.verticles.kit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Measures a folder in which files come and go. A file with several hard links counts once. */
public final class DiskUse {
  private DiskUse() {}

  /** Returns the bytes of all files below a folder. */
  public static long bytes(Path folder) {
    return bytes(folder, "");
  }

  /** Returns the bytes of the files below a folder whose names end with a suffix. */
  public static long bytes(Path folder, String suffix) {
    Map<String, Long> sizes = new HashMap<>();
    try {
      Files.walkFileTree(folder, new SimpleFileVisitor<>() {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
          if (file.toString().endsWith(suffix)) {
            sizes.put(Objects.toString(attributes.fileKey(), file.toString()), attributes.size());
          }
          return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
          if (e instanceof NoSuchFileException) {
            return FileVisitResult.CONTINUE;
          }
          throw e;
        }
      });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }
}
