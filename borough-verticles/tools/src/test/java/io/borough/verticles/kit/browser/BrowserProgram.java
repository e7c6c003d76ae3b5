package io.borough.verticles.kit.browser;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** A program that a {@link Browser} needs. It is where its system property says, or else on the {@code PATH}. */
enum BrowserProgram {
  CHROMIUM("chromium"), DRIVER("chromedriver");

  private final String command;

  BrowserProgram(String command) {
    this.command = command;
  }

  Optional<Path> find() {
    String named = System.getProperty(property());
    Stream<Path> candidates = named != null ? Stream.of(Path.of(named))
        : Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .filter(folder -> !folder.isEmpty()).map(folder -> Path.of(folder, command));
    return candidates.filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .map(Path::toAbsolutePath).findFirst();
  }

  Path path() {
    return find().orElseThrow(() -> new IllegalStateException("found no " + this));
  }

  private String property() {
    return "borough." + command;
  }

  /** Returns the program's name and where it is looked for. */
  @Override
  public String toString() {
    String named = System.getProperty(property());
    return command + (named == null ? " on the PATH" : " at " + named);
  }
}
