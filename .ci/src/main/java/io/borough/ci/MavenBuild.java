package io.borough.ci;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the Maven build of the working directory defines: its modules, their class paths, and its properties. */
final class MavenBuild {
  private static final String CLASS_PATH = "target/test-class-path.txt";
  private static final Pattern MODULE = Pattern.compile("<module>([^.<][^<]*)</module>");
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^}]+)}");

  private final Path root = Path.of("").toAbsolutePath();
  private final String pom;

  MavenBuild() throws IOException {
    pom = Files.readString(root.resolve("pom.xml"));
  }

  /** Returns the source folders of all modules, each after those that it depends on. */
  List<SourceSet> sourceSets() {
    return modules().stream().flatMap(module -> Stream.of(SourceSet.main(module), SourceSet.test(module))).toList();
  }

  /** Returns the default of a property of the root {@code pom.xml}, with its references resolved. */
  String property(String name) {
    if (name.equals("maven.multiModuleProjectDirectory")) {
      return root.toString();
    }
    Matcher value = Pattern.compile("<" + Pattern.quote(name) + ">([^<]*)<").matcher(pom);
    if (!value.find()) {
      throw new CommandFailure("pom.xml has no property " + name);
    }
    return REFERENCE.matcher(value.group(1)).replaceAll(found -> Matcher.quoteReplacement(property(found.group(1))));
  }

  /** Returns the class path of a module's tests. Maven runs if a {@code pom.xml} is newer than its last answer. */
  List<String> classPath(Path module) throws IOException, InterruptedException {
    Path file = module.resolve(CLASS_PATH);
    if (Stream.concat(Stream.of(root), modules().stream())
        .anyMatch(folder -> SourceSet.isNewer(folder.resolve("pom.xml"), file))) {
      // The phase compiles nothing here. It lets Maven name the folders of the other modules, and not their jars.
      Process maven = new ProcessBuilder("mvn", "-B", "-q", "-Pbridges", "-pl", root.relativize(module).toString(),
          "-am", "test-compile", "dependency:build-classpath", "-Dmdep.outputFile=" + CLASS_PATH,
          "-Dmdep.regenerateFile", "-DotherLibraries.skip=false", "-Denforcer.skip", "-Dmaven.main.skip",
          "-Dmaven.test.skip").inheritIO().start();
      if (maven.waitFor() != 0) {
        throw new CommandFailure("Maven has not written the class path of " + module);
      }
    }
    List<String> entries = new ArrayList<>();
    entries.add(SourceSet.test(module).classes().toString());
    entries.add(SourceSet.main(module).classes().toString());
    entries.addAll(List.of(Files.readString(file).strip().split(File.pathSeparator)));
    entries.add(root.resolve("borough-verticles/tools/src/dist/conf").toString()); // the settings of the log
    return entries;
  }

  private List<Path> modules() {
    return MODULE.matcher(pom).results().map(found -> root.resolve(found.group(1))).toList();
  }
}
