package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.ClusteredVertx;
import io.borough.examples.Warnings;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the starter's README for {@code --cluster} in a shell, with free ports in place of its own. */
@ProcessTest
@LongTest
class StarterClusterTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final List<String> README_PORTS = List.of("5701", "5702", "5703", "8081", "8082", "8083");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final FreePorts free = new FreePorts(InetAddress.getLoopbackAddress());
  private List<Integer> ports;
  private Path project;
  private Process launchers;
  private Vertx member; // stays to the end, because Hazelcast may warn of a member that has left

  @AfterEach
  void end() {
    try {
      if (member != null) {
        member.close().await();
      }
    } finally {
      if (launchers != null) {
        launchers.descendants().toList().forEach(ProcessHandle::destroyForcibly);
        launchers.onExit().join(); // the shell waits for them
      }
    }
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void threeLaunchersFormAClusterThatServesStreamsAndAMemberWithoutANode() throws Exception {
    project = new ExampleBuild(folder).starterBuiltBy(blocks("Build").get(0).strip());
    ports = Stream.generate(() -> free.choose("port", 0, 0)).distinct().limit(README_PORTS.size()).toList();
    launchers = shell(blocks("Run on a clustered Vert.x").get(0) + "wait", folder.resolve("shell.log"));
    for (String port : List.of("8081", "8082", "8083")) {
      HttpApi http = new HttpApi(withFreePorts("http://127.0.0.1:" + port));
      Awaitility.await("the cluster in " + project).atMost(LIMIT).pollInterval(Duration.ofMillis(200))
          .failFast(() -> !launchers.isAlive())
          .until(() -> http.send("GET", "/cluster", null).body(), "{\"nodes\":3,\"settled\":true}"::equals);
    }

    List<String> calls = blocks("A stream and an address");
    List<String> streams = calls.get(0).lines().toList(); // through two processes, of which at most one leads the log
    for (int i = 0; i < streams.size(); i += 2) {
      assertThat(output(streams.get(i).substring("$ ".length()))).isEqualTo(streams.get(i + 1));
    }
    assertThat(output(calls.get(1))).isEqualTo("1");
    assertThat(addAsAMemberWithoutANode(10)).isEqualTo(11);
    assertThat(output(calls.get(1))).isEqualTo("12");

    for (String log : List.of("1.log", "2.log", "3.log")) {
      assertThat(Warnings.in(Files.readString(project.resolve(log)))).as(log).isEmpty();
    }
  }

  private long addAsAMemberWithoutANode(long amount) {
    member = ClusteredVertx.builder(new BoroughOptions().setBase(List.of(withFreePorts("127.0.0.1:5701"))))
        .buildClustered().await();
    DeliveryOptions add = new DeliveryOptions().addHeader("partition", "counter/visits").addHeader("action", "add");
    return member.eventBus().<Long>request("counters", JsonObject.of("amount", amount), add).await().body();
  }

  /** Returns the code blocks of a section of the README. */
  static List<String> blocks(String heading) throws IOException {
    Matcher section = Pattern.compile("(?s)\n## " + Pattern.quote(heading) + "\n(.*?)\n## ")
        .matcher(Files.readString(Path.of("starter", "README.md")));
    assertThat(section.find()).as(heading).isTrue();
    return Pattern.compile("(?s)```\n(.*?)```").matcher(section.group(1)).results().map(each -> each.group(1)).toList();
  }

  private String output(String curl) throws Exception {
    Path output = folder.resolve("curl.out");
    assertThat(shell(curl.strip() + " --silent --noproxy '*' --max-time " + LIMIT.toSeconds(), output).waitFor())
        .as(curl).isZero();
    return Files.readString(output).strip();
  }

  private Process shell(String commands, Path output) throws IOException {
    ProcessBuilder shell = new ProcessBuilder("bash", "-c", withFreePorts(commands)).directory(project.toFile())
        .redirectErrorStream(true).redirectOutput(output.toFile());
    shell.environment().merge("PATH", Path.of(System.getProperty("java.home"), "bin").toString(),
        (others, java) -> java + File.pathSeparator + others);
    return shell.start();
  }

  private String withFreePorts(String text) {
    return Pattern.compile(String.join("|", README_PORTS)).matcher(text)
        .replaceAll(port -> ports.get(README_PORTS.indexOf(port.group())).toString());
  }
}
