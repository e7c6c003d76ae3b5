package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.examples.Warnings;
import io.borough.junit5.BoroughTest;
import io.borough.verticles.NodeProvider;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Builds an example that is no module as its reader does: copies it elsewhere, and packages it with Maven, which must
 * print no warning. The local repository is a temporary one, so that a Borough which is installed is neither used nor
 * replaced. It shares the other libraries with the repository of this build.
 */
final class ExampleBuild {
  private static final Set<String> NOT_COPIED = Set.of("target", ".git");

  private final Path folder;
  private final Path repository;

  ExampleBuild(Path folder) throws Exception {
    this.folder = folder;
    this.repository = folder.resolve("repository");
    Path libraries = origin(Vertx.class).resolve("../../../../..").normalize(); // above io/vertx/vertx-core/VERSION
    link(libraries, repository, "io");
    link(libraries.resolve("io"), repository.resolve("io"), "borough");
  }

  /**
   * Installs Borough from a copy of this checkout, and returns the starter's fat jar after its tests have passed. Takes
   * minutes.
   *
   * @param natives RocksDB's name of a platform, or {@code *}
   */
  Path starter(String natives) throws Exception {
    Path clone = copy(Path.of("..").toRealPath(), folder.resolve("clone"));
    maven(clone, "install", "-Dlibraries");
    Path starter = copy(clone.resolve("examples/starter"), folder.resolve("starter"));
    assertThat(maven(starter, "package", "-Dnatives=" + natives))
        .containsPattern("Tests run: [1-9]\\d*, Failures: 0, Errors: 0, Skipped: 0")
        .doesNotContain("INFO org.apache.ratis").satisfies(output -> assertThat(Warnings.in(output)).isEmpty());
    return starter.resolve("target/app.jar");
  }

  /** Returns a copy of the starter, packaged by a command with the classes of Borough that this test runs on. */
  Path starterBuiltBy(String command) throws Exception {
    installThisBuild();
    install("borough-junit5", "borough-verticles/junit5", origin(BoroughTest.class));
    Path starter = copy(Path.of("starter"), folder.resolve("starter"));
    assertThat(Warnings.in(run(starter, List.of(command.split(" ")), "-B", "-Dmaven.test.skip"))).isEmpty();
    return starter;
  }

  /** Returns the repackaged jar of the Spring example, with the classes of Borough that this test runs on. */
  Path spring() throws Exception {
    installThisBuild();
    Path spring = copy(Path.of("spring"), folder.resolve("spring"));
    assertThat(maven(spring, "package", "-Dmaven.test.skip")).doesNotContain("[WARNING]");
    return spring.resolve("target/app.jar");
  }

  /** Installs the classes of Borough that this test runs on, and the BOM, which like the real one has no parent. */
  void installThisBuild() throws Exception {
    Files.copy(Poms.ROOT, installed("borough-parent", "pom"));
    install("borough-vertx", "borough-vertx", origin(Borough.class));
    install("borough-verticles", "borough-verticles", origin(NodeProvider.class));
    String properties = Files.readString(Poms.ROOT).split("</?properties>")[1];
    Files.writeString(installed("borough-bom", "pom"), Files.readString(Path.of("../borough-verticles/bom/pom.xml"))
        .replace("</parent>", "<properties>" + properties + "</properties>")
        .replaceAll("<parent>|<artifactId>borough-parent</artifactId>|<relativePath>.*", ""));
  }

  private void install(String module, String directory, Path classes) throws Exception {
    Files.copy(Path.of("..", directory, "pom.xml"), installed(module, "pom"));
    Path jar = installed(module, "jar");
    if (Files.isDirectory(classes)) { // a build that ends before the phase package
      assertThat(ToolProvider.findFirst("jar").orElseThrow()
          .run(System.out, System.err, "-c0f", jar.toString(), "-C", classes.toString(), ".")).isZero();
    } else {
      Files.copy(classes, jar);
    }
  }

  private Path installed(String artifact, String extension) throws Exception {
    String version = Poms.text(Poms.ROOT, "/project/version");
    return Files.createDirectories(repository.resolve(Path.of("io", "borough", artifact, version)))
        .resolve(artifact + "-" + version + "." + extension);
  }

  private static Path origin(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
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
  String maven(Path project, String... arguments) throws Exception {
    // Otherwise Maven warns when a mirror refuses the index of its prefixes, which says nothing about the project.
    return run(project, List.of("mvn", "-B", "-ntp", "-Daether.remoteRepositoryFilter.prefixes=false"), arguments);
  }

  /** Runs Gradle, which must succeed without a deprecation warning, and returns its output. */
  String gradle(Path project, String... arguments) throws Exception {
    return run(project, List.of("gradle", "--no-daemon", "--no-scan", "--warning-mode=fail"), arguments);
  }

  private String run(Path project, List<String> tool, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(tool);
    command.add("-Dmaven.repo.local=" + repository);
    command.addAll(List.of(arguments));
    Path log = folder.resolve("build.log");
    ProcessBuilder builder = new ProcessBuilder(command).directory(project.toFile()).redirectErrorStream(true)
        .redirectOutput(log.toFile());
    builder.environment().remove("MAVEN_PROJECTBASEDIR"); // of the build that runs this test
    builder.environment().merge("MAVEN_OPTS", "-XX:TieredStopAtLevel=1", (own, quick) -> own + " " + quick);
    Process build = builder.start();
    try {
      assertThat(build.waitFor(10, TimeUnit.MINUTES) ? build.exitValue() : -1).as(Files.readString(log)).isZero();
    } finally {
      build.descendants().forEach(ProcessHandle::destroyForcibly);
      build.destroyForcibly().waitFor();
    }
    return Files.readString(log);
  }
}
