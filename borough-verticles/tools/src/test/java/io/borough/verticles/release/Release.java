package io.borough.verticles.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The folder with the record of one release. */
record Release(Path folder) {
  private static final Path ALL = Path.of("src", "test", "resources", "releases");

  /** Returns every release that has a record. */
  static List<Release> all() throws IOException {
    try (Stream<Path> folders = Files.list(ALL)) {
      return folders.filter(Files::isDirectory).sorted().map(Release::new).toList();
    }
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  Facts facts(String name) throws IOException {
    return Facts.read(file(name));
  }

  /** Returns the lines of a file, without empty lines and comments. */
  List<String> script(String name) throws IOException {
    return Files.readAllLines(file(name)).stream().filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
  }

  @Override
  public String toString() {
    return folder.getFileName().toString();
  }
}
