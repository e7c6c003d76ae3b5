package io.borough.archive;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks the {@code .tar.gz} outside the build, and uses it as somebody who has nothing else. */
@ProcessTest
class TarballTest {
  private static final String ROOT = "borough-" + System.getProperty("borough.version");
  private static final String NATIVES = System.getProperty("borough.natives");
  private static final Pattern COMMANDS = Pattern.compile("(?ms)^```sh\\R(.*?)^```$");

  @TempDir
  private static Path folder;

  private static Path tarball;
  private static Path home;

  @BeforeAll
  static void unpack() throws Exception {
    File[] packed = new File("target").listFiles((parent, name) -> name.endsWith(".tar.gz"));
    assertThat(packed).hasSize(1);
    tarball = packed[0].toPath().toAbsolutePath();
    home = unpackInto("a folder");
  }

  @Test
  void itHasTheCommandTheExamplesAndAReadmeButNoClassArchive() {
    assertThat(home.getParent().toFile().list()).containsExactly(ROOT);
    assertThat(home.resolve("bin/borough")).isExecutable().content().doesNotContain("@{");
    assertThat(home.resolve("lib/build-id")).content().matches("[0-9a-f]{64}\n");
    assertThat(home.resolve("lib")).isDirectoryNotContaining("glob:**.jsa");
    assertThat(List.of("README.md", "LICENSE", "conf/simplelogger.properties", "examples/borough-examples.jar",
        "examples/src/io/borough/examples/cart/CartActor.java",
        "lib/borough-workflows-" + System.getProperty("borough.version") + ".jar"))
        .allSatisfy(file -> assertThat(home.resolve(file)).isNotEmptyFile());
  }

  @Test
  void itIsUnder100MegabytesWithOneNativeLibrary() throws IOException {
    assumeTrue(!NATIVES.equals("all"));
    String[] libraries = home.resolve("lib/native").toFile().list();
    File[] jars = home.resolve("lib").toFile().listFiles((parent, name) -> name.startsWith("rocksdbjni"));

    assertThat(Files.size(tarball)).isLessThan(100_000_000);
    assertThat(libraries).hasSize(1);
    try (ZipFile jar = new ZipFile(jars[0])) {
      assertThat(jar.stream().map(ZipEntry::getName).filter(name -> name.startsWith("librocksdb")))
          .containsExactly(libraries);
    }
  }

  @Test
  void onAnotherPlatformANodeSaysWhichDistributionItNeeds() throws Exception {
    assumeTrue(NATIVES.equals("host"));
    String output = run(home, "JAVA_OPTS='-Xshare:off -XX:TieredStopAtLevel=1 -Dos.name=Linux -Dos.arch=s390x'"
        + " bin/borough node --data elsewhere || echo \"exit code $?\"");

    assertThat(output).contains("no native library for this platform, Linux on s390x", "-Dnatives=all", "exit code 1");
    assertThat(home.resolve("elsewhere")).doesNotExist();
  }

  @Test
  void theReadmesProgramPrintsNothingButItsCount() throws Exception {
    String command = Files.readString(home.resolve("README.md")).lines().filter(line -> line.startsWith("java "))
        .findFirst().orElseThrow();

    String output = run(home, "unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS; \"$JAVA_HOME\"/bin/" + command);

    assertThat(output).endsWith("1\n").doesNotContain("WARNING", "INFO", "SLF4J");
  }

  /** The README's commands as they stand, but for free ports. Needs curl. */
  @LongTest
  @Test
  void theReadmeRunsThreeNodesWhoseNextStartUsesAClassArchive() throws Exception {
    Path copy = unpackInto("readme");
    String commands = COMMANDS.matcher(Files.readString(copy.resolve("README.md"))).results()
        .map(block -> block.group(1)).collect(Collectors.joining());

    assertThat(run(copy, withFreePorts(commands))).contains("red", "{\"tea\":2}", "{\"tea\":5}").endsWith("1\n");

    await().atMost(3, MINUTES).untilAsserted(() ->
        assertThat(copy.resolve("lib").toFile().list((parent, name) -> name.contains(".jsa")))
            .singleElement().asString().endsWith(".jsa"));
    assertThat(run(copy, "JAVA_OPTS=-Xlog:class+load:stdout bin/borough --version"))
        .contains("io.borough.verticles.cli.BoroughCommand source: shared objects file");
  }

  private static String withFreePorts(String commands) throws IOException {
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      String replaced = commands;
      for (String port : List.of("7001", "7002", "7003", "8001", "8002", "8003")) {
        ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        sockets.add(socket);
        replaced = replaced.replaceAll("\\b" + port + "\\b", String.valueOf(socket.getLocalPort()));
      }
      return replaced;
    } finally {
      for (ServerSocket socket : sockets) {
        socket.close();
      }
    }
  }

  private static Path unpackInto(String name) throws Exception {
    Path parent = Files.createDirectory(folder.resolve(name));
    run(parent, "tar -xzf \"$TARBALL\"");
    return parent.resolve(ROOT);
  }

  /** Runs a script that must succeed, and returns its output. Ends whatever the script has started if it hangs. */
  private static String run(Path directory, String script) throws Exception {
    Path output = Files.createTempFile(folder, "output", ".txt");
    ProcessBuilder builder = new ProcessBuilder("sh", "-ec", "trap 'jobs -p >\"$JOBS\"' EXIT\n" + script)
        .directory(directory.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());
    Path jobs = Files.createTempFile(folder, "jobs", ".txt");
    builder.environment().put("JOBS", jobs.toString());
    builder.environment().put("TARBALL", tarball.toString());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    Process shell = builder.start();
    try {
      assertThat(shell.waitFor(4, MINUTES)).as("ended, with %s", Files.readString(output)).isTrue();
      assertThat(shell.exitValue()).as(Files.readString(output)).isZero();
      return Files.readString(output);
    } finally {
      Stream<ProcessHandle> left =
          Files.readAllLines(jobs).stream().flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.strip())).stream());
      Stream.concat(left, shell.descendants()).forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
    }
  }
}
