package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.examples.Warnings;
import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.NeedsHosts;
import io.borough.verticles.kit.Network;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the starter's README for several machines, with the addresses of three namespaces. */
@ProcessTest
@LongTest
@NeedsHosts
class StarterOnHostsTest {
  private static final int HOSTS = 3;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration VALID = Duration.ofDays(365); // a node warns of a certificate that expires soon

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final List<Process> shells = new ArrayList<>();
  private Network network;

  @AfterEach
  void end() {
    for (Process shell : shells) {
      shell.descendants().toList().forEach(ProcessHandle::destroyForcibly);
      shell.onExit().join(); // the shell waits for its launcher
    }
    if (network != null) {
      network.close();
    }
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void threeMachinesOnSocketsFormAClusterWithoutAWarningAndTwoOfThemServe() throws Exception {
    checkMachines(StarterClusterTest.blocks("Run on several machines").get(0));
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void threeMachinesFormAClusterWithoutAWarningAndTwoOfThemServe() throws Exception {
    checkMachines(StarterClusterTest.blocks("Run on a clustered Vert.x").get(1));
  }

  private void checkMachines(String start) throws Exception {
    Path project = new ExampleBuild(folder).starterBuiltBy(StarterClusterTest.blocks("Build").get(0).strip());
    Certificates authority = new Certificates(folder.resolve("authority"), "secp256r1", VALID);
    network = Network.of(HOSTS).orElseThrow();
    for (int host = 0; host < HOSTS; host++) {
      String commands = start.replace("HOST=10.0.0.1", "HOST=10.0.0." + (host + 1));
      String withAddresses = Pattern.compile("10\\.0\\.0\\.(\\d)").matcher(commands)
          .replaceAll(address -> network.address(Integer.parseInt(address.group(1)) - 1));
      shells.add(shell(host, withAddresses + "exit").directory(machine(host, project, authority).toFile())
          .redirectOutput(folder.resolve(host + ".log").toFile()).start());
    }
    for (int host = 0; host < HOSTS; host++) {
      awaitAnswer(host, "/cluster", "\\{\"nodes\":3,\"settled\":true}");
    }
    for (int host = 0; host < HOSTS; host++) {
      assertThat(Warnings.in(Files.readString(folder.resolve(host + ".log")))).as("the log of %d", host)
          .noneMatch(line -> line.contains("io.borough")); // Hazelcast may warn of members that join at the same time
    }

    network.isolate(0);
    awaitAnswer(1, "/visits -X POST", "\\d+");
    network.heal();
    awaitAnswer(0, "/visits -X POST", "\\d+");
  }

  /** Returns a directory with the project's files, and with the machine's certificate. */
  private Path machine(int host, Path project, Certificates authority) throws IOException {
    Path machine = Files.createDirectory(folder.resolve("machine-" + host));
    for (String file : List.of("jvm.options", "conf", "target")) {
      Files.createSymbolicLink(machine.resolve(file), project.resolve(file));
    }
    SecurityOptions files = authority.issue("node-" + host, VALID, network.address(host));
    Path node = Files.createDirectory(machine.resolve("node"));
    Files.move(Path.of(files.getCertPath()), node.resolve("cert.pem"));
    Files.move(Path.of(files.getKeyPath()), node.resolve("key.pem"));
    Files.copy(Path.of(files.getTrustPath()), node.resolve("ca.pem"));
    return machine;
  }

  /** Asks a host from the next one, as a proxy on another machine does. */
  private void awaitAnswer(int host, String path, String pattern) {
    String request = "curl --silent --noproxy '*' --max-time 10 http://" + network.address(host) + ":8080" + path;
    Awaitility.await(path + " of host " + host + " in " + folder).atMost(LIMIT).pollInterval(Duration.ofMillis(500))
        .failFast(() -> !shells.get(host).isAlive()).until(() -> {
          Process curl = shell((host + 1) % HOSTS, request).start();
          return new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }, answer -> answer.matches(pattern));
  }

  private ProcessBuilder shell(int host, String commands) {
    List<String> command = new ArrayList<>(List.of(network.command(host)));
    command.addAll(List.of("bash", "-c", commands));
    ProcessBuilder shell = new ProcessBuilder(command).redirectErrorStream(true);
    shell.environment().merge("PATH", Path.of(System.getProperty("java.home"), "bin").toString(),
        (others, java) -> java + File.pathSeparator + others);
    return shell;
  }
}
