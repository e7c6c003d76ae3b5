package io.borough.ci;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** The main or the test sources of a module, and the folder into which Maven compiles them. */
record SourceSet(Path module, Path sources, Path classes) {
  static SourceSet main(Path module) {
    return new SourceSet(module, module.resolve("src/main/java"), module.resolve("target/classes"));
  }

  static SourceSet test(Path module) {
    return new SourceSet(module, module.resolve("src/test/java"), module.resolve("target/test-classes"));
  }

  /** Returns whether the input has changed since the output was written, or the output is missing. */
  static boolean isNewer(Path input, Path output) {
    return input.toFile().lastModified() > output.toFile().lastModified();
  }

  List<Path> sourceFiles() throws IOException {
    return filesBelow(sources, ".java");
  }

  List<Path> classFiles() throws IOException {
    return filesBelow(classes, ".class");
  }

  /** Returns the name of a source file's class with slashes, as class files have it. */
  String internalName(Path source) {
    return sources.relativize(source).toString().replace(".java", "");
  }

  Path classOf(Path source) {
    return classes.resolve(internalName(source) + ".class");
  }

  Path sourceOf(Path classFile) {
    String name = classes.relativize(classFile).toString();
    return sources.resolve(name.substring(0, name.indexOf(name.contains("$") ? "$" : ".class")) + ".java");
  }

  void copyChangedResources() throws IOException {
    Path resources = sources.resolveSibling("resources");
    for (Path resource : filesBelow(resources, "")) {
      Path copy = classes.resolve(resources.relativize(resource));
      if (isNewer(resource, copy)) {
        Files.createDirectories(copy.getParent());
        Files.copy(resource, copy, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  static List<Path> filesBelow(Path folder, String ending) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.find(folder, Integer.MAX_VALUE,
        (file, attributes) -> attributes.isRegularFile() && file.toString().endsWith(ending))) {
      return files.toList();
    }
  }
}
