package io.borough.verticles.kit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The distribution of an earlier build, which tests run beside this one.
 *
 * <p>It is built from the repository's history and kept below {@code target}, unless a system property names the folder
 * of a distribution that is built already. Thread: the test's.
 */
public enum PreviousBuild {
  /** The newest release, 14.0, which has feature level 14. */
  RELEASE("987cc1bb", "borough.previousBuild"),

  /** The release 13.1, the last with feature level 13, whose nodes and clients this build refuses. */
  RELEASE_13_1("95a22771", "borough.buildOfRelease131");

  private static final Path DISTRIBUTION = Path.of("borough-verticles", "target", "borough");
  private static final List<String> EXAMPLES_AND_DEPENDENTS =
      List.of("examples", "borough-verticles/archive", "borough-verticles/simulation");
  private static final long BUILD_MINUTES = 10;

  private final String commit;
  private final String property;

  PreviousBuild(String commit, String property) {
    this.commit = commit;
    this.property = property;
  }

  /** Returns the class path of its nodes. The first call may take minutes, in which Maven builds it. */
  public String classPath() {
    String given = System.getProperty(property, "");
    try (Stream<Path> libraries = Files.list((given.isEmpty() ? built() : Path.of(given)).resolve("lib"))) {
      List<String> jars = libraries.map(path -> path.toAbsolutePath().toString())
          .filter(path -> path.endsWith(".jar")).sorted().toList();
      return String.join(File.pathSeparator, jars);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path built() throws IOException {
    Path target = Path.of("target", "previous-build").toAbsolutePath();
    Path kept = target.resolve(commit);
    if (!Files.exists(kept)) {
      Files.createDirectories(target);
      Path source = Files.createTempDirectory(target, "source-");
      Path archive = target.resolve("source.tar");
      Path repository = Stream.iterate(Path.of("").toAbsolutePath(), Path::getParent) // from any module
          .filter(each -> Files.isDirectory(each.resolve(".ci"))).findFirst().orElseThrow();
      run(repository, "git", "archive", "--output=" + archive, commit); // a shallow clone does not have it
      run(source, "tar", "xf", archive.toString());
      String without = EXAMPLES_AND_DEPENDENTS.stream()
          .filter(module -> Files.exists(source.resolve(module).resolve("pom.xml"))) // older commits have fewer
          .map(module -> "!" + module).collect(Collectors.joining(","));
      run(source, "mvn", "-B", "-ntp", "package", "-DskipTests", "-Dexec.skip", "-Dspotless.check.skip",
          "-Dcheckstyle.skip", "-Djmh.skipCompile", "-pl", without);
      Files.move(source.resolve(DISTRIBUTION), kept);
      LocalCluster.delete(source);
    }
    return kept;
  }

  private void run(Path folder, String... command) throws IOException {
    Path log = Path.of("target", "previous-build", command[0] + ".log");
    Process process = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
        .redirectOutput(log.toFile()).start();
    try {
      if (!process.waitFor(BUILD_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
        throw new IllegalStateException("commit " + commit + " was not built; -D" + property
            + "=FOLDER names a distribution of it. " + String.join(" ", command) + " said:\n" + Files.readString(log));
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    } finally {
      process.destroyForcibly();
    }
  }
}
