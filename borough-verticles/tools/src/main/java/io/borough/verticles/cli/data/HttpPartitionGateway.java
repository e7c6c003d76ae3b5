package io.borough.verticles.cli.data;

import io.borough.error.ErrorCode;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.client.export.ExportWriter;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.topology.FeatureLevel;
import io.borough.verticles.access.AccessRole;
import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.GatewayResponse;
import io.borough.verticles.cli.http.PartitionCommand;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TextTable;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Asks the node of {@code --url} about a command's partition. */
final class HttpPartitionGateway implements PartitionGateway {
  /** The default deadline of the commands, and the least that a node waits for a moment. */
  static final long TIMEOUT_MS = 60_000;

  private final ClientCommand command;
  private final String partition;
  private final GatewayClient gateway;
  private final JsonObject ring;

  HttpPartitionGateway(PartitionCommand command, GatewayClient gateway) throws IOException, CommandException {
    this(command, command.partitionName(), gateway);
  }

  /** Asks about a partition, or for null only about the cluster. */
  HttpPartitionGateway(ClientCommand command, String partition, GatewayClient gateway)
      throws IOException, CommandException {
    this(command, partition, gateway,
        command.send(gateway, GatewayRequest.get(RequestUri.of("/ring"))).orFail().object());
    int level = ring.getInteger("featureLevel", 0);
    if (level < FeatureLevel.OLDEST) { // it might not read the export that a rewind sends
      throw new CommandException(ExitCodes.FAILED, FeatureLevel.tooOld("the running cluster", level).getMessage());
    }
  }

  private HttpPartitionGateway(ClientCommand command, String partition, GatewayClient gateway, JsonObject ring) {
    this.command = command;
    this.partition = partition;
    this.gateway = gateway;
    this.ring = ring;
  }

  /** Returns the gateway of another partition, without a request. */
  HttpPartitionGateway of(String other) {
    return new HttpPartitionGateway(command, other, gateway, ring);
  }

  @Override
  public String clusterId() {
    return ring.getString("clusterId");
  }

  @Override
  public long wallMs() {
    return System.currentTimeMillis();
  }

  @Override
  public long backUpLog() throws IOException, CommandException {
    long timeoutMs = Math.max(TIMEOUT_MS, command.timeoutMs());
    GatewayRequest request = GatewayRequest.post(RequestUri.of("/backups/log").parameter("timeoutMs", timeoutMs));
    return gateway.send(request, timeoutMs).orFail().object().getInstant("time").toEpochMilli();
  }

  @Override
  public long erasedAt() throws IOException, CommandException {
    JsonArray erasures = command.send(gateway, GatewayRequest.get(route("erasures"))).orFail().array();
    return TextTable.objects(erasures).stream().mapToLong(each -> each.getLong("revision")).max().orElse(0);
  }

  @Override
  public String whyNotExact() throws IOException, CommandException {
    JsonObject access = command.send(gateway, GatewayRequest.get(RequestUri.of("/access"))).orFail().object();
    return access.getJsonArray("roles").contains(AccessRole.OPERATOR.toString()) ? null : "without the role operator";
  }

  @Override
  public InputStream export(boolean exact) throws IOException, CommandException {
    RequestUri uri = exact ? route("export").parameter("exact", "true") : route("export");
    GatewayResponse response = command.send(gateway, GatewayRequest.get(uri));
    if (!exact && response.status() == ErrorCode.NOT_FOUND.httpStatus()) { // a rewind also fills a dropped partition
      return new SequenceInputStream(
          new ByteArrayInputStream(ExportWriter.bytesOf(new ExportLine.Header(partition, 0, 0))),
          new ByteArrayInputStream(ExportWriter.bytesOf(new ExportLine.End(0))));
    }
    return response.orFail().body().setMaxSilenceMs(2 * command.timeoutMs());
  }

  @Override
  public List<ExportLine.Task> tasks(String after) throws IOException, CommandException {
    RequestUri uri = route("tasks").parameter("after", after).parameter("limit", SizeLimits.MAX_LISTED);
    return TextTable.objects(command.send(gateway, GatewayRequest.get(uri)).orFail().array()).stream()
        .map(task -> new ExportLine.Task(task.getString("key"), task.getString("id"))).toList();
  }

  @Override
  public long newestRevision() throws IOException, CommandException {
    RequestUri uri = route("entries").parameter("values", false).parameter("encoding", TextEncoding.BASE64.parameter());
    BufferedReader lines = new BufferedReader(new InputStreamReader(
        command.send(gateway, GatewayRequest.get(uri)).orFail().body().setMaxSilenceMs(2 * command.timeoutMs()),
        StandardCharsets.UTF_8));
    long newest = 0;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      newest = Math.max(newest, GatewayResponse.objectOf(line).getLong("revision"));
    }
    return newest;
  }

  @Override
  public boolean replace(String sha256, Path file) throws IOException, CommandException {
    GatewayResponse response;
    try (InputStream in = Files.newInputStream(file)) {
      response = command.send(gateway, GatewayRequest.post(route("import").parameter("replaces", sha256))
          .header(HttpHeaders.CONTENT_TYPE, "application/x-ndjson").body(in));
    }
    if (response.status() == ErrorCode.REVISION_MISMATCH.httpStatus()) {
      return false;
    }
    response.orFail().object();
    return true;
  }

  private RequestUri route(String name) {
    return RequestUri.ofPartition(partition).segment(name.getBytes(StandardCharsets.US_ASCII))
        .parameter("timeoutMs", command.timeoutMs());
  }
}
