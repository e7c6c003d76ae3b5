package io.borough.verticles.cli.data;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.borough.impl.client.request.SizeLimits;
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
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows outboxes, and retries or drops a dead letter. */
@Command(name = "outbox", description = {
  "Shows the dead letters and the waiting messages of a partition, or retries or drops one of its dead letters.",
  "Without a partition, lists those that have a dead letter or a stuck message: one that has failed ten times, or has",
  "waited for ten minutes."
})
public final class OutboxCommand extends ClientCommand {
  private static final int SHOWN_CHARACTERS = 60; // of a message in a table

  @Parameters(index = "0", arity = "0..1", paramLabel = "PARTITION", description = "The sender's name.")
  private String partition;

  @Option(names = "--retry", paramLabel = "N", description = "Sends the dead letter with this number again.")
  private Long retry;

  @Option(names = "--drop", paramLabel = "N", description = "Removes the dead letter with this number permanently.")
  private Long drop;

  @Option(names = "--prefix", paramLabel = "TEXT", description = "Lists only partitions whose names have this prefix.")
  private String prefix;

  @Option(names = "--all", description = "Lists every partition whose outbox is not empty.")
  private boolean all;

  @Option(names = "--limit", paramLabel = "N", description = "At most this many rows in a table; 1000 by default.")
  private int limit = SizeLimits.MAX_LISTED;

  @Override
  protected int run(GatewayClient gateway) throws IOException, CommandException {
    boolean ends = retry != null || drop != null;
    if (retry != null && drop != null || ends && partition == null) {
      throw new CommandException(ExitCodes.FAILED, "give a partition, and either --retry or --drop");
    } else if (partition != null && (all || prefix != null)) {
      throw new CommandException(ExitCodes.FAILED, "--all and --prefix select partitions: give no PARTITION with them");
    } else if (ends) {
      endDeadLetter(gateway);
    } else if (partition == null) {
      listOutboxes(gateway);
    } else {
      showOutbox(gateway);
    }
    return ExitCodes.DONE;
  }

  private RequestUri below(Object... segments) {
    RequestUri uri = RequestUri.ofPartition(partition);
    for (Object segment : segments) {
      uri.segment(segment.toString().getBytes(US_ASCII));
    }
    return uri;
  }

  private void endDeadLetter(GatewayClient gateway) throws IOException, CommandException {
    GatewayRequest request = retry != null ? GatewayRequest.post(withTimeout(below("dead-letters", retry, "retry")))
        : GatewayRequest.delete(withTimeout(below("dead-letters", drop)));
    long revision = send(gateway, request).orFail().revision();
    print(new JsonObject().put("revision", revision), Long.toString(revision));
  }

  private void listOutboxes(GatewayClient gateway) throws IOException, CommandException {
    JsonArray outboxes = read(gateway, "partitions", "partition",
        () -> RequestUri.of("/outboxes").parameter("prefix", prefix).parameter("all", all ? true : null));
    TextTable table = new TextTable("PARTITION", "SIZE", "DEAD LETTERS", "STUCK QUEUES", "OLDEST MS");
    for (JsonObject outbox : TextTable.objects(outboxes)) {
      table.row(outbox.getValue("partition"), outbox.getValue("size"), outbox.getValue("deadLetters"),
          outbox.getValue("stuckQueues"), outbox.getValue("oldestMs"));
    }
    print(outboxes, table);
  }

  private void showOutbox(GatewayClient gateway) throws IOException, CommandException {
    JsonArray messages = read(gateway, "messages", "cursor", () -> below("outbox"));
    JsonArray letters = read(gateway, "dead letters", "number", () -> below("dead-letters"));
    TextTable waiting =
        new TextTable("NUMBER", "RECEIVER", "STATE", "AGE MS", "FAILURES", "NEXT", "MESSAGE", "LAST FAILURE");
    for (JsonObject message : TextTable.objects(messages)) {
      String state = message.containsKey("due") ? "delayed" : message.containsKey("refusal") ? "returning" : "queued";
      waiting.row(message.getValue("number"), message.getValue("receiver"),
          state + (message.getBoolean("stuck", false) ? " (stuck)" : ""), message.getValue("ageMs"),
          message.getInteger("failures", 0), message.getValue("next", message.getValue("due")), contentOf(message),
          message.getValue("lastFailure"));
    }
    TextTable dead = new TextTable("DEAD LETTER", "RECEIVER", "REASON", "MESSAGE", "REFUSAL");
    for (JsonObject letter : TextTable.objects(letters)) {
      JsonObject refusal = letter.getJsonObject("refusal");
      dead.row(letter.getValue("number"), letter.getValue("receiver"), refusal.getValue("reason"), contentOf(letter),
          refusal.getValue("text"));
    }
    print(new JsonObject().put("messages", messages).put("deadLetters", letters), waiting + "\n\n" + dead);
  }

  /** Returns the method and the beginning of the body, as far as the client may see them. */
  private static String contentOf(JsonObject listed) {
    JsonObject message = listed.getJsonObject("message", new JsonObject());
    String method = message.getJsonObject("headers", new JsonObject()).stream()
        .filter(header -> header.getKey().equalsIgnoreCase("Borough-Method")).map(header -> header.getValue() + " ")
        .findFirst().orElse("");
    String content = method + message.getString("text", message.getString("base64", ""));
    return content.length() <= SHOWN_CHARACTERS ? content : content.substring(0, SHOWN_CHARACTERS) + "...";
  }

  private JsonArray read(GatewayClient gateway, String items, String cursor, Supplier<RequestUri> path)
      throws IOException, CommandException {
    Pages found = Pages.read(this, gateway, path, cursor, null, limit);
    if (found.more()) {
      warnCut("outbox", "more " + items + " may follow than --limit " + limit);
    }
    return found.items();
  }
}
