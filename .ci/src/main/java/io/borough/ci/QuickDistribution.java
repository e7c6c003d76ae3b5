package io.borough.ci;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * Compiles what has changed, and lays out the launcher and its jars in a folder within seconds. Unlike the real
 * distribution, the folder has no archive of classes, and links to the libraries, also to those of the tests.
 */
final class QuickDistribution {
  private static final Path TOOLS = Path.of("borough-verticles/tools").toAbsolutePath();
  private static final Pattern PLACEHOLDER = Pattern.compile("@\\{([^}]+)}");

  private QuickDistribution() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    try {
      write(new MavenBuild(), Path.of(arguments[0]));
    } catch (CommandFailure failure) {
      System.err.println(failure.getMessage());
      System.exit(2);
    }
  }

  private static void write(MavenBuild build, Path home) throws IOException, InterruptedException {
    List<String> classPath = build.classPath(TOOLS);
    Path lib = emptyFolder(home.resolve("lib"));
    IncrementalCompiler compiler = new IncrementalCompiler(build);
    for (SourceSet set : build.sourceSets()) {
      if (set.equals(SourceSet.main(set.module())) && classPath.contains(set.classes().toString())) {
        compiler.update(set);
        pack(set.classes(), lib.resolve(set.module().getFileName() + ".jar"));
      }
    }
    for (int i = 0; i < classPath.size(); i++) {
      Path entry = Path.of(classPath.get(i));
      if (Files.isRegularFile(entry)) { // numbered, since two groups may have artifacts of one name
        Files.createSymbolicLink(lib.resolve(i + "-" + entry.getFileName()), entry);
      }
    }
    Files.copy(TOOLS.resolve("src/dist/conf/simplelogger.properties"),
        emptyFolder(home.resolve("conf")).resolve("simplelogger.properties"));
    Path launcher = emptyFolder(home.resolve("bin")).resolve("borough");
    Files.writeString(launcher, PLACEHOLDER.matcher(Files.readString(TOOLS.resolve("src/dist/bin/borough")))
        .replaceAll(found -> Matcher.quoteReplacement(build.property(found.group(1)))));
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static void pack(Path classes, Path jar) {
    if (ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err,
        "--create", "--no-compress", "--file", jar.toString(), "-C", classes.toString(), ".") != 0) {
      throw new CommandFailure(jar + " was not written");
    }
  }

  private static Path emptyFolder(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(Files.createDirectories(folder))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
    return Files.createDirectory(folder);
  }
}
