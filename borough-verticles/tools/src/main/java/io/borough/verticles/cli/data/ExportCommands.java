package io.borough.verticles.cli.data;

import io.borough.error.BoroughException;
import io.borough.impl.client.export.ExportItems;
import io.borough.impl.client.export.ExportReader;
import io.borough.info.ExportInfo;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.PartitionCommand;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.offline.BackupChoice;
import io.borough.verticles.cli.offline.RelativesFlag;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.ProgressLines;
import io.borough.verticles.cli.shell.ScratchFlag;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.offline.PartitionReplay;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.LongConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that write a partition to a file, and read it from one. */
public final class ExportCommands {
  private static final int CHUNK_BYTES = 64 * 1_024;
  private static final int BEGINNING_BYTES = 16 * 1_024;

  private ExportCommands() {}

  /** A command with a file, or with a standard stream in its place. */
  abstract static class FileCommand extends PartitionCommand {
    @Parameters(index = "1", arity = "0..1", paramLabel = "FILE", description = {
      "The export's file; stdout or stdin when omitted or -."
    })
    private Path file;

    /** Returns the file, or null for the standard stream. */
    final Path file() {
      return file == null || file.toString().equals("-") ? null : file;
    }

    final RequestUri route(String name) {
      return withTimeout(partition().segment(name.getBytes(StandardCharsets.US_ASCII)));
    }

    /** Says on stderr what the exported partition had that no export includes. */
    final void warnOmitted(String command, JsonObject info) {
      long messages = info.getLong("omittedMessages");
      long tasks = info.getLong("omittedTasks");
      if (messages > 0 || tasks > 0) {
        console().warn("borough " + command, "the export does not include the messages (" + messages
            + ") and the tasks (" + tasks + ") that partition " + info.getString("partition") + " had");
      }
    }

    final void printCounts(JsonObject info) throws IOException {
      print(info, "entries: " + info.getLong("entries") + ", timers: " + info.getLong("timers"));
    }

    final CommandException unusable(String action, FileSystemException e) {
      String why = e instanceof NoSuchFileException ? "no such file or folder"
          : e instanceof AccessDeniedException ? "permission denied" : e.getReason();
      return new CommandException(ExitCodes.FAILED, "cannot " + action + " " + file + ": " + why, e);
    }
  }

  /**
   * Copies an export, and checks that it is intact and complete.
   *
   * @param source names the export in a failure
   */
  private static ExportInfo copyChecked(InputStream in, OutputStream out, String source)
      throws IOException, CommandException {
    ExportReader reader = new ExportReader(ExportReader.LARGEST);
    byte[] chunk = new byte[CHUNK_BYTES];
    try {
      while (true) {
        if (reader.next() != null) {
          continue;
        } else if (reader.isEnded()) {
          return reader.info();
        }
        int count = in.read(chunk);
        if (count < 0) {
          reader.end();
        } else {
          out.write(chunk, 0, count);
          reader.add(Buffer.buffer(count).appendBytes(chunk, 0, count));
        }
      }
    } catch (BoroughException e) {
      throw new CommandException(ExitCodes.FAILED,
          e.code() + " (" + e.code().number() + "): " + source + ": " + e.getMessage(), e);
    } catch (OutOfMemoryError e) { // a line within the limit takes several times its size while it is parsed
      long line = reader.lineNumber();
      reader = null; // frees the line
      throw new CommandException(ExitCodes.FAILED, source + ": line " + line + " does not fit into the heap of "
          + (Runtime.getRuntime().maxMemory() >> 20) + " MiB; JAVA_OPTS=-Xmx1g gives the command more");
    }
  }

  /** Writes a partition as lines of JSON. */
  @Command(name = "export", description = {
    "Writes a partition's entries, blobs and timers as lines of JSON, from one snapshot.",
    "Messages and tasks are not included; a warning counts them. FILE is replaced only by a complete export."
  })
  public static final class Export extends FileCommand {
    private static final Set<String> FOR_ANY_SOURCE = Set.of("--output");
    private static final Set<String> FOR_TARGET =
        Set.of("--from", "--backup", "--of-cluster", "--at", "--scratch", "--erasures-of-relatives");

    @Option(names = "--from", paramLabel = "FOLDER|URI", description = {
      "Reads the partition from a backup target, without a cluster; by default its newest state there."
    })
    private String from;

    @Option(names = "--backup", paramLabel = "ID", description = {
      "With --from: the state in this backup. With --at it only chooses the cluster."
    })
    private String backup;

    @Option(names = "--of-cluster", paramLabel = "ID", description = BackupChoice.OF_CLUSTER)
    private String cluster;

    @Option(names = "--at", paramLabel = "TIME", converter = TimeFlag.class,
        description = "With --from: the state at this time, " + TimeFlag.FORMS + ".")
    private Long atMs;

    @Mixin
    private RelativesFlag relatives;

    @Mixin
    private ScratchFlag scratch;

    @Spec
    private CommandSpec command;

    /** Where the lines come from: a node or a target. */
    private interface Source {
      ExportInfo writeTo(OutputStream out) throws IOException, CommandException;
    }

    @Override
    protected boolean runWithoutNode() throws IOException, CommandException {
      requireFlagsOfOneSource();
      if (from == null) {
        return false;
      }
      BackupChoice choice = new BackupChoice(from, backup, cluster);
      try (BackupTarget target = choice.open(relatives.choice());
          PartitionReplay replay = replay(target, choice.in(target))) {
        String time = TimeFlag.text(replay.timeMs());
        export(replay::exportTo, JsonObject.of("time", time, "backup", replay.backup().id().toString()));
        console().err().println("this is the state at " + time);
      } catch (BoroughException e) {
        throw CommandException.of(e);
      }
      return true;
    }

    private void requireFlagsOfOneSource() throws CommandException {
      for (OptionSpec option : command.commandLine().getParseResult().matchedOptions()) {
        String flag = option.longestName();
        if (!FOR_ANY_SOURCE.contains(flag) && FOR_TARGET.contains(flag) == (from == null)) {
          throw new CommandException(ExitCodes.FAILED, flag
              + (from == null ? ": has no use without --from" : ": has no use with --from, which asks no node"));
        }
      }
    }

    private PartitionReplay replay(BackupTarget target, BackupId id) throws CommandException {
      LongConsumer progress = new ProgressLines(console()).adding("reading the partition's shard");
      try {
        if (atMs == null) {
          Chain chain = target.log().chain(id);
          BackupChoice.leftOut(chain, backup == null ? chain.toNewest() : Chain.Route.of(target.manifest(id)),
              backup == null).ifPresent(warning -> console().warn("borough export", warning));
        }
        return atMs == null && backup != null
            ? PartitionReplay.of(target, target.manifest(id), partitionName(), scratch.folder(), progress)
            : PartitionReplay.open(target, id, partitionName(), atMs == null ? PartitionReplay.END : atMs,
                scratch.folder(), progress);
      } catch (IOException e) {
        throw scratch.unusable(e);
      }
    }

    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      InputStream lines = send(gateway, GatewayRequest.get(route("export"))).orFail().body();
      try {
        export(out -> {
          ExportInfo info = copyChecked(lines, out, "the response");
          ExportItems.requireSomething(info); // a node of an earlier release exports nothing without a failure
          return info;
        }, new JsonObject());
      } catch (BoroughException e) {
        throw CommandException.of(e);
      }
      return ExitCodes.DONE;
    }

    private void export(Source lines, JsonObject origin) throws IOException, CommandException {
      ExportInfo info;
      try {
        info = file() == null ? write(lines, stdout()) : save(lines, file());
      } catch (FileSystemException e) {
        throw unusable("write", e);
      }
      warnOmitted("export", info.toJson());
      if (file() != null) {
        printCounts(info.toJson().mergeIn(origin));
      }
    }

    private static ExportInfo write(Source lines, OutputStream out) throws IOException, CommandException {
      try (out) {
        return lines.writeTo(out);
      }
    }

    /** Writes beside the file, which is replaced when the export is complete and on the disk. */
    private ExportInfo save(Source lines, Path file) throws IOException, CommandException {
      if (Files.exists(file) && !Files.isRegularFile(file)) { // a pipe or a device must not be replaced
        return write(lines, Files.newOutputStream(file));
      }
      Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
      Path part = Files.createTempFile(target.getParent(), target.getFileName() + ".", ".part"); // for its owner alone
      part.toFile().deleteOnExit(); // after Ctrl-C
      try {
        ExportInfo info = write(lines, Files.newOutputStream(part));
        DurableFiles.sync(part);
        DurableFiles.move(part, target);
        return info;
      } finally {
        Files.deleteIfExists(part);
      }
    }
  }

  /** Stores an export in a partition. */
  @Command(name = "import", description = {
    "Stores what 'borough export' has written, of any partition of any cluster. A FILE is checked as a whole first.",
    "An import of up to maxBatchBytes (4 MiB) replaces the partition atomically. A larger one needs an empty partition,"
        + " whose calls wait until it has ended."
  })
  public static final class Import extends FileCommand {
    @Option(names = "--force", description = "Imports into a partition that has been erased.")
    private boolean force;

    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      JsonObject info;
      try {
        info = file() == null ? upload(gateway, stdin()) : upload(gateway, file());
      } catch (FileSystemException e) {
        throw unusable("read", e);
      }
      warnOmitted("import", info);
      printCounts(info);
      return ExitCodes.DONE;
    }

    private JsonObject upload(GatewayClient gateway, Path file) throws IOException, CommandException {
      if (Files.isDirectory(file)) {
        throw new FileSystemException(file.toString(), null, "it is a folder");
      } else if (Files.isRegularFile(file)) { // a pipe can be read only once
        try (InputStream in = Files.newInputStream(file)) {
          copyChecked(in, OutputStream.nullOutputStream(), file.toString());
        }
      }
      try (InputStream in = Files.newInputStream(file)) {
        return upload(gateway, in);
      }
    }

    private JsonObject upload(GatewayClient gateway, InputStream source) throws IOException, CommandException {
      PushbackInputStream in = new PushbackInputStream(source, BEGINNING_BYTES);
      in.unread(in.readNBytes(BEGINNING_BYTES)); // keeps the start of a pipe's writer out of the deadline
      RequestUri uri = force ? route("import").parameter("force", "true") : route("import");
      GatewayRequest request =
          GatewayRequest.post(uri).header(HttpHeaders.CONTENT_TYPE, "application/x-ndjson").body(in);
      return send(gateway, request).orFail().object();
    }
  }
}
