package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.CapturedLog;
import io.borough.verticles.net.FreePorts;
import io.netty.util.Version;
import java.io.File;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with the versions of Netty and Hazelcast that Spring Boot 3.5 and 4.2 choose. The pom copies these jars. */
@ProcessTest
class ForcedLibrariesTest {
  private static final Path FORCED = Path.of("target", "forced-libraries").toAbsolutePath();
  private static final String WARNING = "The class path has Hazelcast";

  @TempDir
  private Path folder;

  /** Starts a node with a transport and a base, and prints the outcome. */
  static final class Application {
    public static void main(String[] args) {
      try {
        Borough.create(options(Transport.valueOf(args[0])).setBase(List.of(args).subList(1, args.length)))
            .start().await();
        System.out.println("outcome: started");
      } catch (BoroughException e) {
        System.out.println("outcome: " + e.code() + " " + e.getMessage());
      } finally {
        Runtime.getRuntime().halt(0);
      }
    }

    static BoroughOptions options(Transport transport) {
      return new BoroughOptions().setClusterName("forced").setTransport(transport).setShards(1);
    }
  }

  @Test
  void netty41IsRefusedWithThePropertyAndTheVersionOfThisBuild() throws Exception {
    List<String> netty = Stream.of("common", "buffer", "transport").map(part -> "netty-" + part + "-4.1.135.Final.jar")
        .toList();

    assertThat(run(netty, "SOCKETS")).doesNotContain("NoClassDefFoundError").contains(
        "outcome: UNSUPPORTED Vert.x needs Netty 4.2, and the class path has netty-transport 4.1.135.Final",
        "netty.version to " + Version.identify().get("netty-transport").artifactVersion());
  }

  @Test
  void aNodeWithAnotherHazelcastWarnsAndStarts() throws Exception {
    assertThat(run(List.of("hazelcast-5.5.0.jar"), "BUS"))
        .containsSubsequence(WARNING + " 5.5.0", "hazelcast.version to 5.6.0", "outcome: started");
  }

  @Test
  void aNodeOnSocketsSaysNothingOfHazelcast() throws Exception {
    assertThat(run(List.of("hazelcast-5.7.0.jar"), "SOCKETS")).contains("outcome: started").doesNotContain(WARNING);
  }

  @Test
  void aNodeWhoseHazelcastKeepsItFromJoiningNamesTheVersion() throws Exception {
    int port = new FreePorts(InetAddress.getLoopbackAddress()).choose("port", 0, 0);
    Borough first = Borough.create(
        Application.options(Transport.BUS).setPort(port).setDataDir(folder.resolve("first").toString()));
    try (CapturedLog log = new CapturedLog()) {
      first.start().await();
      assertThat(log.text()).doesNotContain(WARNING);

      assertThat(run(List.of("hazelcast-5.7.0.jar"), "BUS", "127.0.0.1:" + port)).containsSubsequence(
          WARNING + " 5.7.0", "outcome: UNSUPPORTED", "this node's Hazelcast 5.7.0", "hazelcast.version");
    } finally {
      first.stop().await();
    }
  }

  /** Runs the application with jars in place of this build's versions of them, and returns its output. */
  private String run(List<String> jars, String... arguments) throws Exception {
    List<String> replaced = jars.stream().map(jar -> jar.replaceFirst("-\\d.*", "") + "-\\d.*").toList();
    Stream<String> kept = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> replaced.stream().noneMatch(new File(entry).getName()::matches));
    String classPath = Stream.concat(jars.stream().map(jar -> FORCED.resolve(jar).toString()), kept)
        .collect(Collectors.joining(File.pathSeparator));
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + folder, "-cp", classPath));
    command.addAll(List.of(System.getProperty("borough.jvmFlags").trim().split(" +")));
    command.add(Application.class.getName());
    command.addAll(List.of(arguments));
    Path log = folder.resolve("log");
    Process process = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
        .redirectOutput(log.toFile()).start();
    try {
      assertThat(process.waitFor(3, TimeUnit.MINUTES)).as(Files.readString(log)).isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
    return Files.readString(log);
  }
}
