package io.borough.verticles.cli.data;

import io.borough.impl.client.export.ExportWriter;
import io.borough.impl.stream.Digests;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.RelativeErasures;
import io.borough.verticles.cli.offline.BackupChoice;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TimeFlag;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.stream.Stream;

/** What the commands that read a partition's past ask of the cluster that serves it. One thread. */
final class ServingCluster {
  /** A cluster that still serves has not been succeeded, so what a relative has erased is intact in it. */
  static final RelativeErasures RELATIVES = RelativeErasures.IGNORE;

  private final PartitionGateway gateway;
  private final Console console;
  private String momentFailure;
  private long momentMs;

  ServingCluster(PartitionGateway gateway, Console console) {
    this.gateway = gateway;
    this.console = console;
  }

  /** Returns the chosen backup, or else this cluster's newest. Refuses those of other clusters. */
  BackupId backupIn(BackupTarget target, BackupChoice choice) throws CommandException {
    String cluster = BackupId.of(gateway.clusterId(), 1).cluster();
    Stream<BackupId> offered = choice.flag() != null ? Stream.of(choice.in(target)) : target.ids().stream();
    return offered.filter(id -> id.cluster().equals(cluster)).max(BackupId::compareTo)
        .orElseThrow(() -> new CommandException(ExitCodes.FAILED,
            (choice.flag() != null ? choice.flag() + ": this is" : "--from: " + target + " has") + " no backup of"
                + " cluster " + cluster + ", which --url names; 'borough export --from' reads those of any cluster"));
  }

  /** Has the log backed up now, and returns whether it is. After a failure it warns, and asks no more. */
  boolean makeMoment(String commandName) throws IOException {
    if (momentFailure != null) {
      return false;
    }
    try {
      momentMs = gateway.backUpLog();
    } catch (CommandException e) {
      momentFailure = "the cluster has not backed up its log: " + e.getMessage();
      console.warn(commandName, momentFailure);
    }
    return momentFailure == null;
  }

  /** Returns why a target may lack writes from before the last {@link #makeMoment}, or null when it has all. */
  String whyBehind(Chain chain) {
    return momentFailure != null || chain.hasMomentFrom(momentMs) ? momentFailure
        : "the target lacks the cluster's moment of " + TimeFlag.text(momentMs) + ", so it may be a copy";
  }

  /** Returns the time of day: this machine's, unless the last moment is later. */
  long nowMs() {
    return Math.max(momentMs, gateway.wallMs());
  }

  /** Writes the partition's export to a new file, and returns the SHA-256 of its ordinary form. */
  String exportTo(Path file, boolean exact) throws IOException, CommandException {
    Files.copy(gateway.export(exact), file);
    MessageDigest digest = Digests.sha256();
    try (BufferedReader lines = Files.newBufferedReader(file)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        digest.update((ExportWriter.ordinary(line) + "\n").getBytes(StandardCharsets.UTF_8));
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }
}
