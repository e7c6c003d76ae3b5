package io.borough.verticles.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.KubernetesManifest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A JVM with the flags of a pod. A hosts file stands for DNS. */
@ProcessTest
class PodDnsTest {
  @TempDir
  private Path folder;

  /** Pods ask for each other before DNS knows them, and Java's own settings remember such a failure for 10 s. */
  @Test
  void aNameThatWasUnknownIsSoonLookedUpAgain() throws Exception {
    Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
    command.addAll(new KubernetesManifest().jvmFlags(folder));
    command.addAll(List.of("-Djdk.net.hosts.file=" + hosts, "-cp", System.getProperty("java.class.path"),
        Lookup.class.getName()));
    Process pod = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try {
      assertThat(pod.waitFor(60, TimeUnit.SECONDS)).isTrue();
      String[] printed = new String(pod.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip().split(" ");
      assertThat(pod.exitValue()).isZero();
      System.out.println("the name was found after " + printed[1] + " ms");
      assertThat(printed[0]).as("the seconds for which the JVM remembers a failure").isEqualTo("1");
    } finally {
      pod.destroyForcibly();
    }
  }

  /** Asks for a name, publishes it, and prints the JVM's setting and after how many milliseconds it is found. */
  static final class Lookup {
    private static final String NAME = "borough-1.borough-nodes";

    private Lookup() {}

    public static void main(String[] arguments) throws IOException {
      if (isKnown()) {
        throw new IllegalStateException(NAME + " is known from the start");
      }
      Files.writeString(Path.of(System.getProperty("jdk.net.hosts.file")), "127.0.0.1 " + NAME + "\n");
      long beganNanos = System.nanoTime();
      Awaitility.await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(50)).atMost(Duration.ofSeconds(30))
          .until(Lookup::isKnown);
      System.out.println(Security.getProperty("networkaddress.cache.negative.ttl") + " "
          + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos));
    }

    private static boolean isKnown() {
      try {
        return InetAddress.getByName(NAME) != null;
      } catch (UnknownHostException e) {
        return false;
      }
    }
  }
}
