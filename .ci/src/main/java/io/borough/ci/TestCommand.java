package io.borough.ci;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the named test classes, compiles what they depend on, and runs them in one JVM for each module. */
final class TestCommand {
  private static final SourceSet OWN = new SourceSet(Path.of(".ci"), Path.of(".ci/src/main/java"),
      Path.of(".ci/target/quick-test").toAbsolutePath());

  private final MavenBuild build;
  private final IncrementalCompiler compiler;

  private TestCommand(MavenBuild build) {
    this.build = build;
    this.compiler = new IncrementalCompiler(build);
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    List<String> names = Stream.of(arguments).filter(argument -> !argument.startsWith("-")).toList();
    List<String> jvmOptions = Stream.of(arguments).filter(argument -> argument.startsWith("-")).toList();
    Runtime.getRuntime().addShutdownHook(
        new Thread(() -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    try {
      System.exit(new TestCommand(new MavenBuild()).run(names, jvmOptions) ? 0 : 1);
    } catch (CommandFailure failure) {
      System.err.println(failure.getMessage());
      System.exit(2);
    }
  }

  private boolean run(List<String> names, List<String> jvmOptions) throws IOException, InterruptedException {
    if (names.isEmpty()) {
      throw new CommandFailure("usage: .ci/test CLASS[#METHOD]... [-DPROPERTY=VALUE]...");
    }
    boolean passed = true;
    for (Map.Entry<Path, List<String>> tests : testsByModule(names).entrySet()) {
      List<String> classPath = build.classPath(tests.getKey());
      compile(classPath);
      classPath.add(OWN.classes().toString());
      List<String> command = java(tests.getKey());
      command.addAll(jvmOptions);
      command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath), "io.borough.ci.junit.JUnitMain"));
      command.addAll(tests.getValue());
      passed &= new ProcessBuilder(command).directory(tests.getKey().toFile()).inheritIO().start().waitFor() == 0;
    }
    return passed;
  }

  /** A name is the end of a qualified name, and selects every test class that ends so. */
  private Map<Path, List<String>> testsByModule(List<String> names) throws IOException {
    Map<Path, List<String>> tests = new LinkedHashMap<>();
    List<String> unknown = new ArrayList<>(names);
    for (SourceSet set : build.sourceSets()) {
      List<Path> sources = set.equals(SourceSet.test(set.module())) ? set.sourceFiles() : List.of();
      for (String name : names) {
        String outerClass = name.split("[#$]", 2)[0];
        Path ending = Path.of(outerClass.replace('.', '/') + ".java");
        sources.stream().filter(source -> source.endsWith(ending)).forEach(source -> {
          unknown.remove(name);
          tests.computeIfAbsent(set.module(), module -> new ArrayList<>())
              .add(set.internalName(source).replace('/', '.') + name.substring(outerClass.length()));
        });
      }
    }
    if (!unknown.isEmpty()) {
      throw new CommandFailure("No module has the test class " + String.join(", ", unknown) + ".");
    }
    return tests;
  }

  private void compile(List<String> classPath) throws IOException, InterruptedException {
    for (SourceSet set : build.sourceSets()) {
      if (classPath.contains(set.classes().toString())) {
        compiler.update(set);
      }
    }
    Path launcher = OWN.sources().resolve("io/borough/ci/junit/JUnitMain.java");
    if (SourceSet.isNewer(launcher, OWN.classOf(launcher))) {
      compiler.javac(List.of(launcher), classPath, OWN.classes());
    }
  }

  /** Returns the command of a JVM with the flags and the properties that Surefire gives to tests. */
  private List<String> java(Path module) {
    String nodeFlags = build.property("borough.jvmFlags");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    if (!module.endsWith("junit5")) { // the test kit is tested as applications run it
      command.addAll(List.of(nodeFlags.split(" ")));
    }
    command.addAll(List.of(build.property("tests.jvmFlags").split(" ")));
    command.addAll(List.of("-ea", "-Xmx1g", "-Dborough.jvmFlags=" + nodeFlags,
        "-Dborough.test.seed=" + build.property("borough.test.seed"),
        "-Dborough.testLogs=" + module.resolve("target/test-logs")));
    if (module.endsWith("examples")) {
      command.add("-Dborough.home=" + build.property("borough.home"));
    }
    return command;
  }
}
