package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.ProcessTest;
import io.borough.verticles.net.FreePorts;
import io.netty.util.Version;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with, and beside, other versions of Netty and Hazelcast. The pom copies these jars. */
@ProcessTest
class ForcedLibrariesTest {
  private static final Path FORCED = Path.of("target", "forced-libraries").toAbsolutePath();
  private static final List<String> OLD_HAZELCAST = List.of("hazelcast-5.6.0.jar");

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
  void aNodeRefusesToOpenThePortOfAnOldHazelcast() throws Exception {
    assertThat(run(OLD_HAZELCAST, "BUS")).containsSubsequence(
        "outcome: UNSUPPORTED the class path has Hazelcast 5.6.0", "hazelcast 5.7.0", "hazelcast.version");
  }

  @Test
  void aNodeOnSocketsSaysNothingOfHazelcast() throws Exception {
    assertThat(run(OLD_HAZELCAST, "SOCKETS")).contains("outcome: started").doesNotContain("Hazelcast");
  }

  @Test
  void aNodeThatMeetsAMemberOfTheLastReleaseNamesTheStepOfTheUpgrade() throws Exception {
    int port = new FreePorts(InetAddress.getLoopbackAddress()).choose("port", 0, 0);
    Process old = start(OLD_HAZELCAST, OldMember.class, Integer.toString(port));
    Borough node = Borough.create(Application.options(Transport.BUS).setBase(List.of("127.0.0.1:" + port))
        .setDataDir(folder.resolve("data").toString()));
    try {
      Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> Files.readString(log()).contains("has started"));

      assertThatThrownBy(() -> node.start().await()).isInstanceOfSatisfying(BoroughException.class,
          failure -> assertThat(failure.code()).isEqualTo(ErrorCode.UNSUPPORTED))
          .hasMessageContainingAll("127.0.0.1:" + port, "Hazelcast 5.7.0", "Borough 14", "stop all of its nodes");
    } finally {
      old.destroyForcibly().waitFor();
      node.stop().await();
    }
  }

  /** Runs a member at a port, with the default endpoint that Borough 14 has. */
  static final class OldMember {
    public static void main(String[] args) {
      Config config = new Config().setClusterName("forced").setProperty("hazelcast.phone.home.enabled", "false")
          .setProperty("hazelcast.socket.bind.any", "false");
      NetworkConfig network = config.getNetworkConfig().setPort(Integer.parseInt(args[0])).setPortAutoIncrement(false);
      network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
      network.getJoin().getAutoDetectionConfig().setEnabled(false);
      network.getJoin().getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:" + args[0]);
      Hazelcast.newHazelcastInstance(config);
      System.out.println("The member has started");
    }
  }

  /** Runs the application with jars in place of this build's versions of them, and returns its output. */
  private String run(List<String> jars, String... arguments) throws Exception {
    Process process = start(jars, Application.class, arguments);
    try {
      assertThat(process.waitFor(3, TimeUnit.MINUTES)).as(Files.readString(log())).isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
    return Files.readString(log());
  }

  private Process start(List<String> jars, Class<?> main, String... arguments) throws IOException {
    List<String> replaced = jars.stream().map(jar -> jar.replaceFirst("-\\d.*", "") + "-\\d.*").toList();
    Stream<String> kept = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> replaced.stream().noneMatch(new File(entry).getName()::matches));
    String classPath = Stream.concat(jars.stream().map(jar -> FORCED.resolve(jar).toString()), kept)
        .collect(Collectors.joining(File.pathSeparator));
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + folder, "-cp", classPath));
    command.addAll(List.of(System.getProperty("borough.jvmFlags").trim().split(" +")));
    command.add(main.getName());
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true)
        .redirectOutput(log().toFile()).start();
  }

  private Path log() {
    return folder.resolve("log");
  }
}
