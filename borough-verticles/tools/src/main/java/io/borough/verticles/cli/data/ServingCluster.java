package io.borough.verticles.cli.data;

import io.borough.impl.stream.Digests;
import io.borough.impl.topology.Feature;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.GatewayResponse;
import io.borough.verticles.cli.http.PartitionCommand;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.offline.BackupChoice;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TextTable;
import io.borough.verticles.cli.shell.TimeFlag;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.stream.Stream;

/** What the commands that read a partition's past ask of the cluster that serves it. One thread. */
final class ServingCluster {
  /** The default deadline of these commands, and the least that a node waits for a moment. */
  static final long TIMEOUT_MS = 60_000;

  private final PartitionCommand command;
  private final GatewayClient gateway;
  private final JsonObject ring;
  private String momentFailure;
  private long momentMs;

  ServingCluster(PartitionCommand command, GatewayClient gateway) throws IOException, CommandException {
    this.command = command;
    this.gateway = gateway;
    ring = command.send(gateway, GatewayRequest.get(RequestUri.of("/ring"))).orFail().object();
  }

  /** Returns the chosen backup, or else this cluster's newest. Refuses those of other clusters. */
  BackupId backupIn(BackupTarget target, BackupChoice choice) throws CommandException {
    String cluster = BackupId.of(ring.getString("clusterId"), 1).cluster();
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
      long timeoutMs = Math.max(TIMEOUT_MS, command.timeoutMs());
      GatewayRequest request = GatewayRequest.post(RequestUri.of("/backups/log").parameter("timeoutMs", timeoutMs));
      JsonObject moment = gateway.send(request, timeoutMs).orFail().object();
      momentMs = moment.getInstant("time").toEpochMilli();
    } catch (CommandException e) {
      momentFailure = "the cluster has not backed up its log: " + e.getMessage();
      command.console().warn(commandName, momentFailure);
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
    return Math.max(momentMs, System.currentTimeMillis());
  }

  /** Returns the revision of the partition's last erasure, which a target may not know yet; 0 without one. */
  long erasedAt() throws IOException, CommandException {
    if (!Feature.ERASURES.isAvailable(ring.getInteger("featureLevel", 0))) {
      return 0;
    }
    JsonArray erasures = command.send(gateway, GatewayRequest.get(route("erasures"))).orFail().array();
    return TextTable.objects(erasures).stream().mapToLong(each -> each.getLong("revision")).max().orElse(0);
  }

  /** Writes the partition's export to a new file, and returns its SHA-256. */
  String exportTo(Path file) throws IOException, CommandException {
    GatewayResponse response = command.send(gateway, GatewayRequest.get(route("export"))).orFail();
    MessageDigest digest = Digests.sha256();
    Files.copy(new DigestInputStream(response.body().setMaxSilenceMs(2 * command.timeoutMs()), digest), file);
    return HexFormat.of().formatHex(digest.digest());
  }

  /** Imports a file if the partition's export still has this SHA-256. The response may be a failure. */
  GatewayResponse replace(String sha256, Path file) throws IOException, CommandException {
    try (InputStream in = Files.newInputStream(file)) {
      return command.send(gateway, GatewayRequest.post(route("import").parameter("replaces", sha256))
          .header(HttpHeaders.CONTENT_TYPE, "application/x-ndjson").body(in));
    }
  }

  private RequestUri route(String name) {
    return command.partition().segment(name.getBytes(StandardCharsets.US_ASCII))
        .parameter("timeoutMs", command.timeoutMs());
  }
}
