package io.borough.ci;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compiles the source files that are newer than their classes. When a class loses or changes a signature or a constant,
 * or gains an abstract method, the classes that refer to it are compiled too. Other effects, such as a switch that
 * lacks a new constant, are left to Maven.
 *
 * <p>The times of the files are the only state, so Maven and this class may take turns.
 */
final class IncrementalCompiler {
  /** Not 0, which javap takes for a missing file. */
  private static final FileTime LONG_AGO = FileTime.fromMillis(1_000);

  private final MavenBuild build;

  IncrementalCompiler(MavenBuild build) {
    this.build = build;
  }

  /** Brings the classes and the resources of a source set up to date. */
  void update(SourceSet set) throws IOException, InterruptedException {
    set.copyChangedResources();
    List<Path> orphans = set.classFiles().stream().filter(file -> !Files.exists(set.sourceOf(file))).toList();
    outdateUsersOf(orphans.stream().map(file -> nameOf(set, file)).toList());
    delete(orphans);
    List<Path> changed = outdated(set);
    while (!changed.isEmpty() && compile(set, changed)) {
      changed = outdated(set);
    }
  }

  /** Runs the compiler with the options of the Maven build. */
  void javac(List<Path> sources, List<String> classPath, Path output) {
    List<String> arguments = new ArrayList<>(List.of("--release", build.property("maven.compiler.release"), "-g",
        "-parameters", "-proc:none", "-Xpkginfo:always", "-encoding", "UTF-8", "-Werror", "-sourcepath", "",
        "-Xlint:" + build.property("compiler.lint") + ",-path", "-d", output.toString(),
        "-cp", String.join(File.pathSeparator, classPath)));
    sources.forEach(source -> arguments.add(source.toString()));
    if (tool("javac").run(System.out, System.err, arguments.toArray(String[]::new)) != 0) {
      throw new CommandFailure("The source does not compile.");
    }
  }

  private static List<Path> outdated(SourceSet set) throws IOException {
    return set.sourceFiles().stream().filter(source -> SourceSet.isNewer(source, set.classOf(source))).toList();
  }

  /** Replaces the classes of the sources, or none if one has an error. Returns whether others may now be outdated. */
  private boolean compile(SourceSet set, List<Path> sources) throws IOException, InterruptedException {
    System.out.println("Compiling " + sources.size() + " of the files in " + set.sources());
    FileTime began = FileTime.fromMillis(System.currentTimeMillis());
    Path staging = set.classes().resolveSibling("staged-classes");
    delete(SourceSet.filesBelow(staging, ""));
    javac(sources, build.classPath(set.module()), staging);

    Map<Path, List<Path>> classesBySource = set.classFiles().stream().collect(Collectors.groupingBy(set::sourceOf));
    List<Path> replaced =
        sources.stream().flatMap(source -> classesBySource.getOrDefault(source, List.of()).stream()).toList();
    Set<String> broken = new TreeSet<>();
    for (Path old : replaced) {
      if (breaksUsers(old, staging.resolve(set.classes().relativize(old)))) {
        broken.add(nameOf(set, old));
      }
    }
    outdateUsersOf(broken);
    delete(replaced);
    for (Path staged : SourceSet.filesBelow(staging, "")) {
      Path file = set.classes().resolve(staging.relativize(staged));
      Files.createDirectories(file.getParent());
      Files.move(staged, file, StandardCopyOption.REPLACE_EXISTING);
      Files.setLastModifiedTime(file, began); // a source that was saved meanwhile is newer
    }
    // Without its list of inputs Maven compiles the whole module again, and so finds what this class has missed.
    delete(SourceSet.filesBelow(set.classes().resolveSibling("maven-status"), "inputFiles.lst"));
    return !broken.isEmpty();
  }

  private static boolean breaksUsers(Path old, Path staged) throws IOException {
    if (!Files.exists(staged)) {
      return true;
    }
    if (Files.mismatch(old, staged) < 0) {
      return false;
    }
    List<String> before = signatures(old);
    List<String> after = signatures(staged);
    return !after.containsAll(before)
        || after.stream().anyMatch(line -> line.contains(" abstract ") && !before.contains(line));
  }

  private static List<String> signatures(Path classFile) {
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text, true);
    tool("javap").run(writer, writer, "-constants", classFile.toString());
    return text.toString().lines().toList();
  }

  /** Dates back, in all modules, the classes whose constant pool has one of the names. */
  private void outdateUsersOf(Collection<String> names) throws IOException {
    if (names.isEmpty()) {
      return;
    }
    // A name stands behind its length in the constant pool, or within a descriptor.
    List<String> marks = names.stream().flatMap(name -> Stream.of((char) name.length() + name, name + ";")).toList();
    for (SourceSet set : build.sourceSets()) {
      for (Path file : set.classFiles()) {
        Path outermost = set.classOf(set.sourceOf(file));
        if (marks.stream().anyMatch(Files.readString(file, ISO_8859_1)::contains) && Files.exists(outermost)) {
          Files.setLastModifiedTime(outermost, LONG_AGO);
        }
      }
    }
  }

  private static String nameOf(SourceSet set, Path classFile) {
    return set.classes().relativize(classFile).toString().replace(".class", "");
  }

  private static void delete(List<Path> files) throws IOException {
    for (Path file : files) {
      Files.delete(file);
    }
  }

  private static ToolProvider tool(String name) {
    return ToolProvider.findFirst(name).orElseThrow(() -> new CommandFailure("This Java has no " + name + "."));
  }
}
