package io.borough.verticles.cli.operator;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.client.admin.ErasureClient;
import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TextTable;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that erase partitions, and list erasures. */
public final class ErasureCommands {
  private static final int SHOWN_HASH_DIGITS = 12;
  private static final int MAX_COMPLETE = 100; // that a shard lists

  private ErasureCommands() {}

  private static RequestUri uri(String partition, String route) {
    return RequestUri.ofPartition(partition).segment(route.getBytes(US_ASCII));
  }

  private static TextTable tableOf(JsonArray erasures) {
    TextTable table = new TextTable("PARTITION", "REVISION", "TIME", "COMPLETED", "REMAINING");
    for (JsonObject each : TextTable.objects(erasures)) {
      table.row(Objects.toString(each.getString("partition"),
          "sha256:" + each.getString("nameHash").substring(0, SHOWN_HASH_DIGITS)), each.getValue("revision"),
          each.getValue("time"), each.getValue("completed"), remainsOf(each));
    }
    return table;
  }

  private static String remainsOf(JsonObject erasure) {
    JsonArray backups = erasure.getJsonArray("backups");
    if (erasure.getString("completed") == null) {
      return joined(erasure.getJsonArray("remaining"), "; ");
    }
    return backups == null ? "perhaps bytes in backups, whose target cannot be read"
        : backups.isEmpty() ? "nothing" : "bytes in the backups " + joined(backups, ", ");
  }

  private static String joined(JsonArray texts, String separator) {
    return texts.stream().map(String::valueOf).collect(Collectors.joining(separator));
  }

  /** Begins all erasures, so that they share their purges, and then waits for each. */
  @Command(name = "erase", description = {
    "Drops partitions permanently, and waits until no replica's file, stored reply, feed or view has their data.",
    "No restore or rewind brings the data back. If the command is interrupted, the erasures continue."
  })
  public static final class Erase extends ClientCommand {
    private static final long PATIENCE_MS = 60_000; // for the cluster to elect, while an erasure is awaited
    private static final Backoff POLLS = new Backoff(50, 1_000);

    @Parameters(arity = "1..*", paramLabel = "PARTITION", description = "The names; a star is not a wildcard here.")
    private List<String> partitions;

    @Option(names = "--no-wait", description = "Only begins the erasures; 'borough erasures' shows their progress.")
    private boolean noWait;

    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      List<String> senders = new ArrayList<>();
      for (String partition : partitions) { // an invalid name fails here, before anything is erased
        String refusal = ErasureClient.refusalOf(partition);
        if (refusal != null) {
          throw new CommandException(ExitCodes.FAILED, ErrorCode.NAME_INVALID + ": " + refusal);
        }
        if (hasMessages(gateway, partition)) {
          senders.add(partition);
        }
      }
      Map<String, Long> revisions = begin(gateway);
      for (String partition : senders) { // the erasure has removed the messages to the partition itself
        if (hasMessages(gateway, partition)) {
          console().warn("borough erase", partition + " has sent messages that have not arrived; they are not erased,"
              + " and a refused one comes back. Erase it again when 'borough outbox' lists none");
        }
      }
      JsonArray erasures = new JsonArray();
      for (Map.Entry<String, Long> begun : revisions.entrySet()) {
        erasures.add(await(gateway, begun.getKey(), begun.getValue()));
      }
      print(erasures, tableOf(erasures));
      return ExitCodes.DONE;
    }

    private boolean hasMessages(GatewayClient gateway, String partition) throws IOException, CommandException {
      return !send(gateway, GatewayRequest.get(withTimeout(uri(partition, "outbox")).parameter("limit", 1))).orFail()
          .array().isEmpty();
    }

    private Map<String, Long> begin(GatewayClient gateway) throws IOException, CommandException {
      Map<String, Long> revisions = new LinkedHashMap<>();
      for (String partition : new LinkedHashSet<>(partitions)) {
        try {
          revisions.put(partition, send(gateway, GatewayRequest.post(withTimeout(uri(partition, "erasures"))))
              .orFail().object().getLong("revision"));
        } catch (CommandException e) {
          throw revisions.isEmpty() ? e : new CommandException(e.exitCode(),
              e.getMessage() + "; the erasures of the names before " + partition + " have begun", e);
        }
      }
      return revisions;
    }

    private JsonObject await(GatewayClient gateway, String partition, long revision)
        throws IOException, CommandException {
      long timeoutMs = Math.max(PATIENCE_MS, timeoutMs());
      RequestUri uri = uri(partition, "erasures").parameter("revision", revision).parameter("timeoutMs", timeoutMs);
      String said = "";
      for (int polls = 0;; polls++) {
        JsonObject erasure = gateway.send(GatewayRequest.get(uri), timeoutMs).orFail().array().getJsonObject(0);
        if (noWait || erasure.getString("completed") != null) {
          return erasure;
        } else if (POLLS.delayMs(polls) == POLLS.maxMs() && !remainsOf(erasure).equals(said)) {
          said = remainsOf(erasure);
          console().err().println(TextTable.cell(partition + ": " + said));
        }
        LockSupport.parkNanos(POLLS.delayNanos(polls));
      }
    }
  }

  /** Lists erasures. */
  @Command(name = "erasures", description = {
    "Lists erasures, with the places where data remains, and the backups that hold erased bytes.",
    "A complete erasure shows only a hash of its partition's name, unless the name is given."
  })
  public static final class Erasures extends ClientCommand {
    @Parameters(arity = "0..*", paramLabel = "PARTITION",
        description = "By default all open erasures, and the last 100 complete ones of each shard.")
    private List<String> partitions = new ArrayList<>();

    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      JsonArray erasures = new JsonArray();
      for (RequestUri uri : partitions.isEmpty() ? List.of(RequestUri.of("/erasures"))
          : partitions.stream().map(each -> uri(each, "erasures")).toList()) {
        JsonArray listed = send(gateway, GatewayRequest.get(withTimeout(uri))).orFail().array();
        if (TextTable.objects(listed).stream().filter(each -> each.getString("completed") != null).count()
            >= MAX_COMPLETE) {
          warnCut("erasures", "a shard lists its last " + MAX_COMPLETE + " complete erasures, so older ones may be"
              + " missing" + (partitions.isEmpty() ? "; ask by a partition's name" : ""));
        }
        erasures.addAll(listed);
      }
      print(erasures, tableOf(erasures));
      return ExitCodes.DONE;
    }
  }
}
