package io.borough.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.Version;
import io.borough.Borough;
import io.borough.cluster.impl.Deployed;
import io.borough.cluster.impl.value.AllowedClasses;
import io.borough.cluster.impl.value.EntryFormat;
import io.borough.impl.async.Environment;
import io.borough.impl.async.Strands;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.ProcessTest;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications whose JVM lacks modules of the JDK, or has Vert.x on the module path. */
@ProcessTest
class JvmModulesTest {
  /** Without the tests of Vert.x, whose service providers reach into hidden packages too. */
  private static final String CLASS_PATH = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
      .filter(jar -> !new File(jar).getName().matches("vertx-.*-tests\\.jar"))
      .collect(Collectors.joining(File.pathSeparator));

  @TempDir
  private Path folder;

  /** Takes a data folder and the names of its steps. */
  public static final class Application {
    public static void main(String[] arguments) {
      try {
        for (String step : List.of(arguments).subList(1, arguments.length)) {
          switch (step) {
            case "internals" -> reachIntoVertx();
            case "key" -> new EntryFormat(new AllowedClasses(Set.of(Version.class), Set.of()))
                .key(Version.unknownVersion());
            default -> runNode(arguments[0], Transport.valueOf(step));
          }
        }
        System.out.println("all steps have run");
      } catch (Throwable e) {
        System.out.println(e);
      }
      System.exit(0);
    }

    private static void runNode(String data, Transport transport) {
      Borough node = Borough.create(new BoroughOptions().setDataDir(data).setShards(1).setTransport(transport)
          .setRequestTimeoutMs(60_000));
      node.start().await();
      node.partition("p").put(Buffer.buffer("k"), Buffer.buffer("v")).await();
      node.stop().await();
    }

    private static void reachIntoVertx() {
      Vertx vertx = Vertx.vertx();
      for (int i = 0; i < 2; i++) {
        Strands.create(vertx.getOrCreateContext(), Environment.SYSTEM, 1_000);
        Deployed.all(vertx);
      }
    }
  }

  private String run(List<String> flags, String... steps) throws Exception {
    Path home = Files.createTempDirectory(folder, null);
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m", "-Djava.io.tmpdir=" + home, "-cp", CLASS_PATH));
    command.addAll(flags);
    command.addAll(List.of(Application.class.getName(), home.resolve("data").toString()));
    command.addAll(List.of(steps));
    Path output = home.resolve("output");
    Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertThat(process.waitFor(3, TimeUnit.MINUTES)).as("the application has ended").isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
    return Files.readString(output);
  }

  private static List<String> onModulePath(Stream<String> flags) {
    String modules = Stream.of(CLASS_PATH.split(File.pathSeparator))
        .filter(jar -> new File(jar).getName().matches("(vertx-core|netty|jackson)-.*(\\d|Final)\\.jar"))
        .collect(Collectors.joining(File.pathSeparator));
    return Stream.concat(flags,
        Stream.of("-p", modules, "--add-modules=io.vertx.core,com.fasterxml.jackson.databind")).toList();
  }

  private static Stream<String> flagsIn(String message) {
    return Pattern.compile("--add-\\S+").matcher(message).results().map(MatchResult::group);
  }

  @Test
  void onTheModulePathTheRefusalNamesTheFlagsWithWhichANodeRuns() throws Exception {
    String refusal = run(onModulePath(Stream.empty()), "SOCKETS");
    assertThat(refusal).contains("UNSUPPORTED", "class path", "--add-opens");

    assertThat(run(onModulePath(flagsIn(refusal)), "SOCKETS", "internals")).contains("all steps have run")
        .doesNotContain("--add-opens");
  }

  @Test
  void eachClosedFieldIsNamedOnceWithItsFlag() throws Exception {
    assertThat(run(onModulePath(Stream.of("--add-exports=io.vertx.core/io.vertx.core.impl=ALL-UNNAMED")),
        "internals", "key")).contains("all steps have run", "--add-opens=io.vertx.core/io.vertx.core.impl=ALL-UNNAMED")
        .containsOnlyOnce("ContextImpl.data").containsOnlyOnce("ContextImpl.executeBlockingTasks")
        .containsOnlyOnce("DeploymentManager.deploying").containsOnlyOnce("Version._groupId")
        .contains("--add-opens=io.vertx.core/io.vertx.core.impl.deployment=ALL-UNNAMED");
  }

  @Test
  void aRuntimeWithoutTheModulesOfADataNodeIsToldAllOfThem() throws Exception {
    assertThat(run(List.of("--limit-modules=java.base"), "SOCKETS"))
        .contains("UNSUPPORTED", "--add-modules=java.logging,jdk.management");
  }

  @Test
  void aModuleThatOnlyHazelcastNeedsIsNamedToo() throws Exception {
    assertThat(run(List.of("--limit-modules=java.logging,jdk.management"), "BUS"))
        .contains("UNSUPPORTED", "--add-modules=java.sql");
  }
}
