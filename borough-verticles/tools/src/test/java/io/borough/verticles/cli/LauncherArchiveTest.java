package io.borough.verticles.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.testing.ProcessTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The launcher of the {@code .tar.gz} keeps its class archive. Its Java is a script that prints its arguments and, when
 * it is to write an archive, notes that in the file {@code runs} and waits while the file {@code hold} exists.
 */
@ProcessTest
class LauncherArchiveTest {
  private static final String SHARED = "-XX:SharedArchiveFile=";

  @TempDir
  private Path folder;

  private Path launcher;
  private Path lib;
  private List<String> prefix = List.of();

  @BeforeEach
  void install() throws IOException {
    folder = folder.toRealPath();
    // A limit on the memory of these tests must not decide them.
    launcher = write("a borough/bin/borough",
        Files.readString(Path.of("src/dist/bin/borough")).replace("/sys/fs/cgroup", folder + "/cgroup")
            .replace("/sys/kernel/mm", folder + "/mm"));
    lib = write("a borough/lib/build-id", "1").getParent();
    write("a borough/lib/a.jar", "a");
    write("jdk/release", "JAVA_VERSION=\"25.0.3\"\n");
    write("runs", "");
    write("jdk/bin/java", """
        #!/bin/sh
        for argument; do
          case $argument in
            -XX:ArchiveClassesAtExit=*)
              echo "$* ${JAVA_TOOL_OPTIONS:-}" >>runs
              while [ -e hold ]; do sleep 0.05; done
              [ ! -e fail ] || { echo "no space left"; exit 2; }
              echo classes >"${argument#*=}" ;;
          esac
          printf '%s\\n' "$argument"
        done
        """);
  }

  @AfterEach
  void release() throws IOException {
    Files.deleteIfExists(folder.resolve("hold"));
    Files.setPosixFilePermissions(lib, PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void threeNodesThatStartTogetherWriteOneArchiveAndDoNotWaitForIt() throws Exception {
    Path hold = write("hold", "");
    for (Process node : List.of(start("node", ""), start("node", ""), start("node", ""))) {
      assertThat(outputOf(node)).contains("node").noneMatch(line -> line.contains(".jsa"));
    }
    Files.delete(hold);

    Path archive = awaitArchiveIn(lib);
    assertThat(outputOf(start("node", ""))).contains(SHARED + archive);
    assertThat(outputOf(start("get", ""))).contains(SHARED + archive);
    assertThat(runs()).hasSize(1);
  }

  @Test
  void anotherJavaOrOtherJarsReplaceTheArchive() throws Exception {
    outputOf(start("archive", ""));
    for (String changed : List.of("jdk/release", "a borough/lib/a.jar", "a borough/lib/build-id")) {
      Path outdated = awaitArchiveIn(lib);
      write(changed, Files.readString(folder.resolve(changed)) + "changed\n");

      assertThat(outputOf(start("node", ""))).as(changed).doesNotContain(SHARED + outdated);
      assertThat(awaitArchiveIn(lib)).as(changed).isNotEqualTo(outdated);
    }
  }

  @Test
  void theArchiveOfAReadOnlyFolderGoesToTheUsersCache() throws Exception {
    Files.setPosixFilePermissions(lib, PosixFilePermissions.fromString("r-xr-xr-x"));
    if (Files.isWritable(lib)) { // root, until it gives up the right to ignore modes
      prefix = List.of("setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override");
    }
    Path blocker = write("cache", "");
    assertThat(outputOf(start("node", ""))).as("without a cache").contains("node").noneMatch(l -> l.contains(".jsa"));
    Files.delete(blocker);

    outputOf(start("node", ""));
    Path archive = awaitArchiveIn(folder.resolve("cache"));
    assertThat(outputOf(start("node", ""))).contains(SHARED + archive);
    assertThat(runs()).hasSize(1);
  }

  @Test
  void aFailedAttemptKeepsItsLogAndIsRepeatedAfterTenMinutes() throws Exception {
    Path fail = write("fail", "");
    outputOf(start("node", ""));
    Path lock = archiveFilesIn(lib).get(0);
    await().untilAsserted(() -> assertThat(lock.resolve("log")).exists().content().contains("no space left"));
    Files.delete(fail);

    outputOf(start("node", ""));
    assertThat(lock.resolve("log")).content().contains("no space left");

    Files.setLastModifiedTime(lock, FileTime.from(Instant.now().minusSeconds(12 * 60)));
    outputOf(start("node", ""));
    awaitArchiveIn(lib);
    assertThat(runs()).hasSize(2);
  }

  /** A second JVM with the node's JMX port could take that port from the node. */
  @Test
  void theWriterGetsOnlyTheOptionsThatLayOutTheHeap() throws Exception {
    outputOf(start("node", "-Xmx40g -Dcom.sun.management.jmxremote.port=9010 -XX:+UseZGC"));
    awaitArchiveIn(lib);

    assertThat(runs()).singleElement().asString().contains("-Xmx40g", "-XX:+UseZGC").doesNotContain("jmx", "-Dtool");
  }

  @Test
  void noArchiveIsWrittenByOtherCommandsWithoutSharingOrUnderATightMemoryLimit() throws Exception {
    outputOf(start("get", ""));
    outputOf(start("node", "-Xshare:off"));
    write("cgroup/memory.max", "536870912\n");
    outputOf(start("node", ""));
    assertThat(archiveFilesIn(lib)).isEmpty();

    write("cgroup/memory.max", "max\n");
    outputOf(start("node", ""));
    awaitArchiveIn(lib);
  }

  @Test
  void aNodeAsksForHugePagesOnlyWhereTheKernelGivesThemOnRequestAndMemoryIsAmple() throws Exception {
    String huge = "-XX:+UseTransparentHugePages";
    write("mm/transparent_hugepage/enabled", "always madvise [never]\n");
    assertThat(outputOf(start("node", "-Xshare:off"))).doesNotContain(huge);
    write("mm/transparent_hugepage/enabled", "always [madvise] never\n");
    assertThat(outputOf(start("node", "-Xshare:off"))).contains(huge);
    assertThat(outputOf(start("node", "-Xshare:off -XX:+UseLargePages"))).doesNotContain(huge);
    write("cgroup/memory.max", "536870912\n");
    assertThat(outputOf(start("node", "-Xshare:off"))).doesNotContain(huge);
  }

  /** Waits until the archive is all that the launcher has there: no lock, no part and no second archive. */
  private static Path awaitArchiveIn(Path place) throws IOException {
    await().atMost(60, SECONDS).ignoreExceptions().untilAsserted(() ->
        assertThat(archiveFilesIn(place)).singleElement().asString().endsWith(".jsa"));
    return archiveFilesIn(place).get(0);
  }

  private static List<Path> archiveFilesIn(Path place) throws IOException {
    try (Stream<Path> files = Files.walk(place)) {
      return files.filter(file -> file.getFileName().toString().contains(".jsa")).toList();
    }
  }

  private List<String> runs() throws IOException {
    return Files.readAllLines(folder.resolve("runs"));
  }

  private Process start(String command, String javaOpts) throws IOException {
    List<String> words = new ArrayList<>(prefix);
    words.addAll(List.of(launcher.toString(), command));
    ProcessBuilder builder = new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", folder.resolve("jdk").toString());
    builder.environment().put("JAVA_OPTS", javaOpts);
    builder.environment().put("JAVA_TOOL_OPTIONS", "-Dtool");
    builder.environment().put("XDG_CACHE_HOME", folder.resolve("cache").toString());
    return builder.start();
  }

  private static List<String> outputOf(Process process) throws IOException, InterruptedException {
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.lines().toList();
  }

  private Path write(String path, String text) throws IOException {
    Path file = folder.resolve(path);
    Files.createDirectories(file.getParent());
    return Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}
