package io.borough.verticles.release;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Records the release whose jars are on the class path. The argument is the release's folder, which has three files:
 * {@code Program.java} ({@link ReleasedProgram}), {@code requests.txt} and {@code commands.txt} ({@link GatewayFacts}).
 *
 * <p>It adds the data folders that the program leaves when its process is halted, and the facts
 * that the tests compare. A reply is stored for minutes only, so a second data folder is written under the command
 * {@code faketime}, with a clock that is centuries ahead. The clock of a log never goes back, so that folder's reply is
 * as young as at the halt whenever a test opens it.
 *
 * <p>The backups and exports that the program leaves beside its data folder become {@code files.zip}.
 *
 * <p>{@code table-commands.txt}, {@code cluster/Program.java}, {@code forms/Program.java} and each
 * {@code programs/NAME/Program.java} are further parts. A part that the folder has recorded is left as it is, so a
 * program can be added to an earlier release.
 */
public final class RecordRelease {
  /** Without the variable, the JVM's timed waits return at once. */
  private static final List<String> CLOCK_AHEAD =
      List.of("env", "FAKETIME_FORCE_MONOTONIC_FIX=0", "faketime", "-m", "--exclude-monotonic", "2200-01-01 00:00:00");

  /** {@code -Dborough.recordInProcess=true} saves a JVM for each command, if these tests are of the release's build. */
  private static final CommandRunner COMMANDS =
      Boolean.getBoolean("borough.recordInProcess") ? CommandRunner.IN_PROCESS : CommandRunner.FORKED;

  private static final long WRITE_MINUTES = 5;

  private RecordRelease() {}

  /** Records a release, and ends the process. */
  public static void main(String[] arguments) throws Exception {
    Release release = new Release(Path.of(arguments[0]).toAbsolutePath());
    Path work = Files.createTempDirectory("release-");
    try {
      if (!release.has("metrics.txt")) {
        record(release, work);
      }
      if (release.has("table-commands.txt") && !release.has("tables.txt")) {
        recordTables(release, work.resolve("tables"));
      }
      if (release.cluster().has("Program.java") && !release.cluster().has("data.txt")) {
        recordCluster(release.cluster(), work.resolve("cluster"));
      }
      if (release.forms().has("Program.java") && !release.forms().has("data.txt")) {
        recordForms(release.forms(), work.resolve("forms"));
      }
      for (Release program : release.programs()) {
        if (!program.has("results.txt")) {
          recordResults(program, work.resolve("programs").resolve(program.toString()));
        }
      }
    } finally {
      try (Stream<Path> paths = Files.walk(work)) {
        paths.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
      }
    }
    System.exit(0); // the release may have left threads
  }

  private static void record(Release release, Path work) throws Exception {
    Facts.ofErrorCodes().write(release.file("errors.txt"));
    try (ReleasedProgram program = new ReleasedProgram(release)) {
      program.values().write(release.file("values.txt"));
      recordData(release, program, work);
      GatewayFacts gateway = program.gateway();
      gateway.responses(release.script("requests.txt")).write(release.file("responses.txt"));
      gateway.outputs(COMMANDS, release.script("commands.txt")).write(release.file("outputs.txt"));
      gateway.metrics().write(release.file("metrics.txt"));
      recordBackupAndReplies(release, program, work);
    }
  }

  private static void recordForms(Release forms, Path work) throws Exception {
    try (ReleasedProgram program = new ReleasedProgram(forms)) {
      recordData(forms, program, work);
      recordBackupAndReplies(forms, program, work);
    }
  }

  /** Leaves the program's node running. */
  private static void recordData(Release release, ReleasedProgram program, Path work) throws Exception {
    Path writing = work.resolve("writing-data");
    writeFolder(release, writing, "data.zip", List.of(), "writeFirst", "writeLast");
    if (Files.exists(writing.resolve(Release.FILES))) {
      Zips.pack(writing.resolve(Release.FILES), release.file("files.zip"));
    }
    program.start(release.unpack(work.resolve("opened")));
    program.read("read").write(release.file("data.txt"));
  }

  private static void recordBackupAndReplies(Release release, ReleasedProgram program, Path work) throws Exception {
    program.stop();
    if (release.hasFiles()) {
      program.start(release.restore(COMMANDS, work.resolve("restored")));
      program.read("readRestored").write(release.file("restored.txt"));
      program.stop();
    }
    if (program.storesReplies()) {
      writeFolder(release, work.resolve("writing-reply"), "reply.zip", CLOCK_AHEAD, "writeReply");
      program.start(Zips.unpack(release.file("reply.zip"), work.resolve("reply")));
      program.read("readReply").write(release.file("reply.txt"));
    }
  }

  private static void recordTables(Release release, Path work) throws Exception {
    try (ReleasedProgram program = new ReleasedProgram(release)) {
      program.start(release.unpack(work));
      program.read("read");
      program.gateway().tables(COMMANDS, release.script("table-commands.txt")).write(release.file("tables.txt"));
    }
  }

  private static void recordCluster(Release cluster, Path work) throws Exception {
    writeFolder(cluster, work.resolve("writing"), "data.zip", List.of(), "writeFirst", "writeLast");
    try (ReleasedProgram program = new ReleasedProgram(cluster)) {
      program.start(cluster.unpack(work));
      program.read("read").write(cluster.file("data.txt"));
    }
  }

  private static void recordResults(Release small, Path work) throws Exception {
    try (ReleasedProgram program = new ReleasedProgram(small)) {
      program.run(work.resolve("run")).write(small.file("results.txt"));
    }
  }

  private static void writeFolder(Release release, Path work, String archive, List<String> launcher, String... methods)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(launcher);
    command.addAll(CommandRunner.java());
    command.addAll(
        List.of("-Djava.io.tmpdir=" + work, Writer.class.getName(), ReleasedProgram.compile(release).toString()));
    command.addAll(List.of(methods));
    Process writer = new ProcessBuilder(command).directory(Files.createDirectories(work).toFile()).inheritIO().start();
    if (!writer.waitFor(WRITE_MINUTES, TimeUnit.MINUTES) || writer.exitValue() != 0) {
      writer.descendants().forEach(ProcessHandle::destroyForcibly);
      writer.destroyForcibly();
      throw new IllegalStateException("the program did not write " + archive);
    }
    Path data = work.resolve(Writer.DATA);
    if (COMMANDS.run(Map.of(), List.of("adopt", "--help")).out().contains("--always")) {
      // A node refuses a copy of its folder.
      List<String> adopt = List.of("adopt", "--always", "--data", data.toString());
      if (COMMANDS.run(Map.of(), adopt).exitCode() != 0) {
        throw new IllegalStateException("the folder for " + archive + " was not adopted");
      }
    }
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().matches("LOG(\\.old\\..*)?")) {
          Files.delete(file); // RocksDB's log for people, which describes the machine and is never read
        }
      }
    }
    Zips.pack(data, release.file(archive));
  }

  /** The process that writes a data folder. */
  static final class Writer {
    static final Path DATA = Path.of("data");

    private Writer() {}

    /** Starts the node of a compiled program once for each method that follows, and halts right after the last one. */
    public static void main(String[] arguments) {
      try {
        ReleasedProgram program = new ReleasedProgram(Path.of(arguments[0]));
        for (String method : List.of(arguments).subList(1, arguments.length)) {
          program.stop();
          program.start(DATA);
          program.write(method);
        }
        Runtime.getRuntime().halt(0); // as a kill: nothing is flushed or closed
      } catch (Exception | AssertionError e) {
        e.printStackTrace();
        Runtime.getRuntime().halt(1);
      }
    }
  }
}
