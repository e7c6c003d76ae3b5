package io.borough.verticles.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The folder with the record of one release. */
record Release(Path folder) {
  /** The folder beside the data folder in which a program keeps its backups and exports. */
  static final String FILES = "files";

  private static final Path ALL = Path.of("src", "test", "resources", "releases");

  /** Returns every release that has a record, the oldest first. */
  static List<Release> all() throws IOException {
    return allOf(Path.of(""));
  }

  /** Returns every release that has a record, given the folder of the module {@code borough-tools}. */
  static List<Release> allOf(Path module) throws IOException {
    try (Stream<Path> folders = Files.list(module.resolve(ALL))) {
      return folders.filter(Files::isDirectory).map(Release::new)
          .sorted(Comparator.comparing(Release::numbers, Arrays::compare)).toList();
    }
  }

  /** Returns the feature level, and after it the number of a further release with that level: {@code level-13.1}. */
  private int[] numbers() {
    return Stream.of(toString().substring("level-".length()).split("\\.")).mapToInt(Integer::parseInt).toArray();
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  Facts facts(String name) throws IOException {
    return Facts.read(file(name));
  }

  /**
   * Unpacks what the release has stored into a folder, and returns the data folder. A release with {@code files.zip}
   * also gets {@code files}, and {@code stopped}: a copy of the data folder for commands that need a stopped node.
   */
  Path unpack(Path work) throws IOException {
    if (hasFiles()) {
      Zips.unpack(file("files.zip"), work.resolve(FILES));
      Zips.unpack(file("data.zip"), work.resolve("stopped"));
    }
    return Zips.unpack(file("data.zip"), work.resolve("data"));
  }

  /** Returns whether the release has left a backup and an export. */
  boolean hasFiles() {
    return has("files.zip");
  }

  /** Returns the record of the release's second program, which uses {@code borough-cluster}. It may not exist. */
  Release cluster() {
    return new Release(file("cluster"));
  }

  /** Returns the record of the program that stores each form of a value. It may not exist. */
  Release forms() {
    return new Release(file("forms"));
  }

  /** Returns the records of the small programs that hold the release's behaviour, in the order of their names. */
  List<Release> programs() throws IOException {
    if (!has("programs")) {
      return List.of();
    }
    try (Stream<Path> folders = Files.list(file("programs"))) {
      return folders.sorted().map(Release::new).toList();
    }
  }

  boolean has(String name) {
    return Files.exists(file(name));
  }

  /** Restores the release's backup into a folder by the command, and returns the new data folder. */
  Path restore(CommandRunner runner, Path work) throws IOException, InterruptedException {
    Path backups = Zips.unpack(file("files.zip"), work.resolve(FILES)).resolve("backups");
    Path data = work.resolve("data");
    int exitCode =
        runner.run(Map.of(), List.of("restore", "--from", backups.toString(), "--data", data.toString())).exitCode();
    if (exitCode != 0) {
      throw new AssertionError("restoring the backup of " + this + " ended with exit code " + exitCode);
    }
    return data;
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
