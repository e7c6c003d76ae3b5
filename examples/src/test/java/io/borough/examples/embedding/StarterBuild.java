package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Builds the starter as its reader does: installs Borough from a copy of this checkout, copies the starter elsewhere,
 * and packages it. The local repository is a temporary one, so that a Borough which is installed is neither used nor
 * replaced.
 */
final class StarterBuild {
  private static final Set<String> NOT_COPIED = Set.of("target", ".git");

  private final Path folder;
  private final Path repository;

  StarterBuild(Path folder) {
    this.folder = folder;
    this.repository = folder.resolve("repository");
  }

  /** Returns the fat jar, after the starter's tests have passed. Takes minutes. */
  Path jar() throws Exception {
    Path core = Path.of(Vertx.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path libraries = core.resolve("../../../../..").normalize(); // above io/vertx/vertx-core/VERSION
    link(libraries, repository, "io");
    link(libraries.resolve("io"), repository.resolve("io"), "borough");

    Path clone = copy(Path.of("..").toRealPath(), folder.resolve("clone"));
    maven(clone, "install", "-DskipTests", "-Dspotless.check.skip", "-Dcheckstyle.skip", "-am",
        "-pl", "borough-vertx,borough-verticles,borough-verticles/junit5,borough-verticles/bom");
    Path starter = copy(clone.resolve("examples/starter"), folder.resolve("starter"));
    assertThat(maven(starter, "package")).containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0")
        .doesNotContain("INFO org.apache.ratis");
    return starter.resolve("target/app.jar");
  }

  private static void link(Path from, Path to, String except) throws IOException {
    Files.createDirectory(to);
    for (Path each : children(from, Set.of(except))) {
      Files.createSymbolicLink(to.resolve(each.getFileName()), each);
    }
  }

  static Path copy(Path from, Path to) throws IOException {
    Files.copy(from, to);
    if (Files.isDirectory(from)) {
      for (Path each : children(from, NOT_COPIED)) {
        copy(each, to.resolve(each.getFileName()));
      }
    }
    return to;
  }

  private static List<Path> children(Path parent, Set<String> except) throws IOException {
    try (Stream<Path> children = Files.list(parent)) {
      return children.filter(each -> !except.contains(each.getFileName().toString())).toList();
    }
  }

  /** Runs Maven, which must succeed, and returns its output. */
  private String maven(Path project, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("mvn", "-B", "-ntp", "-Dmaven.repo.local=" + repository));
    command.addAll(List.of(arguments));
    Path log = folder.resolve("maven.log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(project.toFile()).redirectErrorStream(true)
        .redirectOutput(log.toFile());
    builder.environment().remove("MAVEN_PROJECTBASEDIR"); // of the build that runs this test
    Process maven = builder.start();
    try {
      assertThat(maven.waitFor(10, TimeUnit.MINUTES) ? maven.exitValue() : -1).as(Files.readString(log)).isZero();
    } finally {
      maven.descendants().forEach(ProcessHandle::destroyForcibly);
      maven.destroyForcibly().waitFor();
    }
    return Files.readString(log);
  }
}
