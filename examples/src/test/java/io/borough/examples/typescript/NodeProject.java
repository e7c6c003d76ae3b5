package io.borough.examples.typescript;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.web.OpenApi;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A copy of {@code examples/typescript} in a temporary folder, and the programs that build and run it. */
final class NodeProject {
  /** The package that the jar ships. */
  static final Path SHIPPED =
      Path.of("../borough-vertx/src/main/resources/io/borough/client").toAbsolutePath().normalize();
  private static final Path SOURCE = Path.of("typescript").toAbsolutePath();
  private static final Path PACKAGES = SOURCE.resolve("node_modules");
  private static final Path GENERATOR = PACKAGES.resolve("openapi-typescript/bin/cli.js");
  private static final Path COMPILER = PACKAGES.resolve("typescript7/bin/tsc");
  private static final String NODE = System.getProperty("borough.nodejs", "node");

  private final Path folder;

  NodeProject(Path folder) throws IOException {
    this.folder = folder;
    Files.createDirectories(folder.resolve("test"));
    try (Stream<Path> tests = Files.list(SOURCE.resolve("test"))) {
      for (Path file : Stream.concat(tests,
          Stream.of("borough.ts", "package.json", "tsconfig.json", "tsconfig.build.json").map(SOURCE::resolve))
          .toList()) {
        Files.copy(file, folder.resolve(SOURCE.relativize(file)));
      }
    }
  }

  /** Returns what has to be installed first. */
  static Optional<String> missing() {
    if (!hasNode()) {
      return Optional.of("Node.js 26 or newer as \"" + NODE + "\"");
    }
    return Files.exists(GENERATOR) && Files.exists(COMPILER) ? Optional.empty()
        : Optional.of("packages: run \"npm --prefix examples/typescript ci\"");
  }

  private static boolean hasNode() {
    try {
      return new ProcessBuilder(NODE, "-e", "process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)").start()
          .onExit().join().exitValue() == 0;
    } catch (IOException e) {
      return false;
    }
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  /** Writes the types of a service, such as {@code cart.d.ts}. */
  void generate(Class<?> service) throws IOException {
    String name = service.getSimpleName().toLowerCase(Locale.ROOT);
    Files.writeString(file(name + ".json"), OpenApi.of(service).encode());
    run(Map.of(), GENERATOR.toString(), name + ".json", "-o", name + ".d.ts");
  }

  /** Writes a JavaScript file beside each TypeScript file. Fails for any error of the compiler. */
  void compile() throws IOException {
    compiler();
  }

  /** Compiles only these files, and those that they import. */
  void compile(String... files) throws IOException {
    Files.writeString(file("some.json"), JsonObject.of("extends", "./tsconfig.json", "files", List.of(files)).encode());
    compiler("--project", "some.json");
  }

  void compiler(String... arguments) throws IOException {
    execute(Map.of(), List.of(NODE, COMPILER.toString(), "--typeRoots", PACKAGES.resolve("@types").toString()),
        arguments);
  }

  /** Runs npm without a network, and with a cache in this folder. */
  void npm(String... arguments) throws IOException {
    execute(Map.of(), List.of("npm", "--offline", "--no-audit", "--no-fund", "--no-update-notifier",
        "--cache", file("cache").toString()), arguments);
  }

  /** Runs the cases of a compiled file of {@code test}, and returns their output. */
  String passes(Map<String, String> variables, String name, String... arguments) throws IOException {
    String output = execute(variables, List.of(NODE, "--test-reporter=tap", "test/" + name + ".js"), arguments);
    assertThat(output).containsPattern("# pass [1-9]").contains("# fail 0", "# cancelled 0");
    return output;
  }

  /** Runs Node.js, and returns its output. Fails unless it ends by itself, and with 0. */
  String run(Map<String, String> variables, String... arguments) throws IOException {
    return execute(variables, List.of(NODE), arguments);
  }

  private String execute(Map<String, String> variables, List<String> program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of(arguments));
    Path output = Files.createTempFile(folder, "output", ".txt");
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
        .redirectOutput(output.toFile());
    builder.environment().putAll(variables);
    builder.environment().putAll(Map.of("REDOCLY_TELEMETRY", "off", "NO_COLOR", "1")); // the generator uses Redocly
    Process process = builder.start();
    try {
      Integer exit = process.onExit().thenApply(Process::exitValue).completeOnTimeout(null, 5, TimeUnit.MINUTES).join();
      String text = Files.readString(output);
      assertThat(exit).as("the exit code of %s, which printed:%n%s", command, text).isZero();
      return text;
    } finally {
      process.destroyForcibly();
    }
  }
}
