package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.HttpApi;
import io.vertx.core.buffer.Buffer;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A JVM without flags, whose class path lacks Hazelcast and the optional libraries. */
@ProcessTest
class WithoutHazelcastTest {
  @Test
  void aNodeOnSocketsServesAndOneOnTheEventBusSaysWhatIsMissing(@TempDir Path folder) throws Exception {
    String classPath = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !Path.of(entry).getFileName().toString().matches(".*(hazelcast|vertx-web|health-check).*"))
        .collect(Collectors.joining(File.pathSeparator));
    Path output = folder.resolve("output");
    Process program = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-cp", classPath, Program.class.getName(), folder.resolve("data").toString())
        .redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertThat(program.waitFor(120, TimeUnit.SECONDS)).as(Files.readString(output)).isTrue();
    } finally {
      program.destroyForcibly().waitFor();
    }
    assertThat(Files.readString(output))
        .contains("DATA: PROVIDER_MISSING", "CLIENT: PROVIDER_MISSING", "set transport to SOCKETS")
        .contains("read: v", "ready: 200 true")
        .doesNotContain("NoClassDefFoundError");
    assertThat(program.exitValue()).isZero();
  }

  /** What the forked JVM runs. */
  public static final class Program {
    public static void main(String[] arguments) {
      BoroughOptions options = new BoroughOptions().setDataDir(arguments[0]).setShards(1).setRequestTimeoutMs(30_000);
      for (Role role : Role.values()) {
        try {
          Borough.create(new BoroughOptions(options).setRole(role));
        } catch (BoroughException e) {
          System.out.println(role + ": " + e.code() + " " + e.getMessage());
        }
      }
      Borough node = Borough.create(options.setTransport(Transport.SOCKETS).setHttpPort(0));
      try {
        node.start().await();
        node.partition("p").put(Buffer.buffer("k"), Buffer.buffer("v")).await();
        System.out.println("read: " + node.partition("p").get(Buffer.buffer("k")).await());
        HttpApi gateway = new HttpApi("http://127.0.0.1:" + node.ring().await().nodes().get(0).httpPort());
        int status = 0;
        for (int i = 0; i < 100 && status != 200; i++) {
          status = gateway.send("GET", "/health/ready", null).status();
        }
        System.out.println("ready: " + status + " " + node.readiness().await().isUp());
      } finally {
        node.stop().await();
      }
    }
  }
}
