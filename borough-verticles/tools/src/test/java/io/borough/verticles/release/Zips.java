package io.borough.verticles.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Packs and unpacks folders. An archive has names and contents only: no owners, and one fixed time. */
final class Zips {
  private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private Zips() {}

  static void pack(Path folder, Path archive) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive));
        Stream<Path> paths = Files.walk(folder)) {
      for (Path path : paths.skip(1).sorted().toList()) {
        boolean file = Files.isRegularFile(path);
        ZipEntry entry = new ZipEntry(folder.relativize(path) + (file ? "" : "/"));
        entry.setTimeLocal(TIME);
        zip.putNextEntry(entry);
        if (file) {
          Files.copy(path, zip);
        }
      }
    }
  }

  /** Creates the folder, and returns it. */
  static Path unpack(Path archive, Path folder) throws IOException {
    Files.createDirectories(folder);
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.isDirectory()) {
          Files.createDirectories(folder.resolve(entry.getName()));
        } else {
          Files.copy(zip, folder.resolve(entry.getName()));
        }
      }
    }
    return folder;
  }
}
