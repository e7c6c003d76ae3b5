package io.borough.verticles.simulation.workload.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.ScanOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.export.ExportLine;
import io.borough.impl.error.Failures;
import io.borough.impl.node.AbstractNode;
import io.borough.info.ErasureInfo;
import io.borough.testing.BufferSink;
import io.borough.testing.ListStream;
import io.borough.verticles.cli.data.PartitionGateway;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;

/** Makes the calls that the gateway's routes make for {@code borough rewind}. Thread: that of its operator. */
class SimulatedGateway implements PartitionGateway {
  /** The command's default deadline. */
  static final long TIMEOUT_MS = 60_000;

  private final Users users;
  private final Operator operator;
  private final String partition;
  private final Runnable beforeReplace;
  private boolean hasFailed;

  SimulatedGateway(Users users, Operator operator, String partition, Runnable beforeReplace) {
    this.users = users;
    this.operator = operator;
    this.partition = partition;
    this.beforeReplace = beforeReplace;
  }

  /** Returns whether a call has failed. */
  boolean hasFailed() {
    return hasFailed;
  }

  static Future<String> exportOf(Borough node, String partition) {
    BufferSink sink = new BufferSink();
    return ((AbstractNode) node).cluster().exportExactly(partition, sink, TIMEOUT_MS).map(info -> sink.text());
  }

  static ListStream<Buffer> read(Path file) throws IOException {
    return new ListStream<>(List.of(Buffer.buffer(Files.readAllBytes(file))), null);
  }

  <T> T call(Function<Borough, Future<T>> call) throws CommandException {
    try {
      return operator.call(call);
    } catch (BoroughException e) {
      if (!Rewinds.isExplained(e)) {
        throw e;
      }
      hasFailed = true;
      throw CommandException.of(e);
    }
  }

  @Override
  public String clusterId() {
    return users.cluster().ring().clusterId();
  }

  @Override
  public long wallMs() {
    return Life.EPOCH.toEpochMilli() + users.nowMs();
  }

  @Override
  public long backUpLog() throws CommandException {
    return call(node -> node.admin().backupLog()).toEpochMilli();
  }

  @Override
  public long erasedAt() throws CommandException {
    return call(node -> node.admin().erasures(partition)).stream().mapToLong(ErasureInfo::revision).max().orElse(0);
  }

  @Override
  public String whyNotExact() {
    return null;
  }

  @Override
  public InputStream export(boolean exact) throws CommandException {
    return new ByteArrayInputStream(call(node -> exportOf(node, partition)).getBytes(UTF_8));
  }

  @Override
  public List<ExportLine.Task> tasks(String after) throws CommandException {
    return call(node -> node.partition(partition).tasks(after, 1)).stream()
        .map(task -> new ExportLine.Task(task.key(), task.id())).toList();
  }

  @Override
  public long newestRevision() throws CommandException {
    return call(node -> node.partition(partition).list(new ScanOptions())).stream()
        .mapToLong(Entry::revision).max().orElse(0);
  }

  @Override
  public boolean replace(String sha256, Path file) throws IOException, CommandException {
    ListStream<Buffer> lines = read(file);
    beforeReplace.run();
    return call(node -> ((AbstractNode) node).cluster()
        .replace(partition, HexFormat.of().parseHex(sha256), lines, TIMEOUT_MS).map(true)
        .recover(cause -> Failures.of(cause).code() == ErrorCode.REVISION_MISMATCH ? Future.succeededFuture(false)
            : Future.failedFuture(cause)));
  }
}
