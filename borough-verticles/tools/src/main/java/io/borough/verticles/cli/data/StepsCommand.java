package io.borough.verticles.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.impl.client.admin.SweepClient;
import io.borough.impl.client.request.SizeLimits;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.GatewayResponse;
import io.borough.verticles.cli.http.PartitionCommand;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TextTable;
import io.borough.verticles.gateway.syntax.RunJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the run of a workflow, settles one of its steps, or finds runs by their state. */
@Command(name = "steps", description = {
  "Shows the run of a workflow: its state, its version, why it is blocked, and its steps.",
  "The exit code is 1 if the partition has no run."
})
public final class StepsCommand extends PartitionCommand {
  private static final int SHOWN_CHARACTERS = 60; // of an outcome in the table

  @Option(names = "--settle", paramLabel = "STEP", description = {
    "First gives the open step of this name its outcome, and waits until the run has taken it."
  })
  private String settle;

  @Option(names = "--result", paramLabel = "JSON", description = {
    "The step has had its effect; null for a step without a result."
  })
  private String result;

  @Option(names = "--failure", paramLabel = "STATUS:REASON", description = {
    "The step has had no effect, and throws this, such as 402:DECLINED."
  })
  private String failure;

  @Option(names = "--state", paramLabel = "STATE", description = {
    "Lists the runs in this state instead, such as BLOCKED. PARTITION is then a pattern, such as 'order/*'."
  })
  private State state;

  private enum State { RUNNING, UNDOING, BLOCKED, SUCCEEDED, FAILED, CANCELLED }

  @Override
  protected int run(GatewayClient gateway) throws IOException, CommandException {
    if (settle == null ? result != null || failure != null : (result == null) == (failure == null) || state != null) {
      throw new CommandException(ExitCodes.FAILED, "give --settle with either --result or --failure, and no --state");
    } else if (failure != null && !failure.matches("[45][0-9][0-9]:.+")) {
      throw new CommandException(ExitCodes.FAILED, "--failure: give a status of 400 to 599, a colon and a reason");
    } else if (state != null) {
      find(gateway);
      return ExitCodes.DONE;
    } else if (settle != null) {
      settle(gateway);
    }
    JsonObject run = requireRun(gateway);
    JsonArray steps = readSteps(gateway);
    print(run.copy().put("steps", steps), describe(run) + "\n" + tableOf(steps));
    return ExitCodes.DONE;
  }

  private static RequestUri below(String partition, String... segments) {
    RequestUri uri = RequestUri.ofPartition(partition);
    List.of(segments).forEach(segment -> uri.segment(segment.getBytes(UTF_8)));
    return uri;
  }

  /** Returns null if the partition has no run. */
  private JsonObject readRun(GatewayClient gateway, String partition) throws IOException, CommandException {
    try {
      GatewayRequest request = GatewayRequest.get(withTimeout(below(partition, "entries", RunJson.RUN_KEY)));
      return RunJson.run(Buffer.buffer(send(gateway, request).orFail().bytes()));
    } catch (CommandException e) {
      if (e.exitCode() == ExitCodes.ABSENT) {
        return null;
      }
      throw e;
    }
  }

  private JsonObject requireRun(GatewayClient gateway) throws IOException, CommandException {
    JsonObject run = readRun(gateway, partitionName());
    if (run == null) {
      throw new CommandException(ExitCodes.ABSENT, partitionName() + " has no run: "
          + (partitionName().endsWith("*") ? "a pattern needs --state" : "none was started, or it has been cleared"));
    }
    return run;
  }

  private JsonArray readSteps(GatewayClient gateway) throws IOException, CommandException {
    RequestUri uri =
        below(partitionName(), "entries").parameter("prefix", RunJson.STEP_KEYS).parameter("encoding", "utf8");
    BufferedReader lines = new BufferedReader(
        new InputStreamReader(send(gateway, GatewayRequest.get(withTimeout(uri))).orFail().body(), UTF_8));
    JsonArray steps = new JsonArray();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      JsonObject entry = GatewayResponse.objectOf(line);
      String key = entry.getString("key");
      JsonObject step = RunJson.step(Buffer.buffer(entry.getString("value")));
      if (step == null || !key.matches(RunJson.STEP_KEYS + "[0-9]{4}")) {
        console().warn("borough steps", "the entry " + key + " cannot be read as a step");
      } else {
        steps.add(step.put("number", Integer.parseInt(key.substring(RunJson.STEP_KEYS.length()))));
      }
    }
    return steps;
  }

  private void settle(GatewayClient gateway) throws IOException, CommandException {
    JsonObject run = requireRun(gateway);
    JsonObject step = TextTable.objects(readSteps(gateway)).stream()
        .filter(each -> each.getString("name").equals(settle)).findFirst()
        .orElseThrow(() -> new CommandException(ExitCodes.ABSENT,
            "the run has no step " + settle + "; its open steps are " + run.getValue("open")));
    String outcome = result != null ? "{\"result\":" + result + "}"
        : JsonObject.of("failure", JsonObject.of("status", Integer.parseInt(failure.substring(0, 3)),
            "reason", failure.substring(4), "message", "an operator has settled the step as failed")).encode();
    RequestUri uri = below(partitionName(), "steps", step.getString("number"), "settle")
        .parameter("revision", step.getLong("revision"));
    send(gateway, GatewayRequest.post(withTimeout(uri)).header("Content-Type", "application/json")
        .body(outcome.getBytes(UTF_8))).orFail();
  }

  /** Prints each run when it is found, because the search reads every partition of the pattern. */
  private void find(GatewayClient gateway) throws IOException, CommandException {
    if (!partitionName().endsWith("*")) {
      throw new CommandException(ExitCodes.FAILED, "--state needs a pattern that ends with *, such as 'order/*'");
    }
    String after = null;
    JsonArray page;
    do {
      RequestUri uri = withTimeout(RequestUri.of("/partitions")).parameter("after", after)
          .parameter("prefix", SweepClient.prefixOf(partitionName())).parameter("limit", SizeLimits.MAX_LISTED);
      page = send(gateway, GatewayRequest.get(uri)).orFail().array();
      for (int i = 0; i < page.size(); i++) {
        after = page.getString(i);
        JsonObject run = readRun(gateway, after);
        if (run != null && state.name().equals(run.getString("state"))) {
          JsonObject cause = run.getJsonObject("blockedBy", run.getJsonObject("failure", new JsonObject()));
          print(run.put("partition", after), String.join("\t", ScanCommand.escaped(after),
              TextTable.cell(cause.getValue("reason")), TextTable.cell(cause.getValue("step"))));
        }
      }
    } while (page.size() == SizeLimits.MAX_LISTED);
  }

  private static String describe(JsonObject run) {
    return line("state", run.getValue("state")) + line("version", run.getValue("version"))
        + line("started", run.getValue("started")) + line("deadline", run.getValue("deadline"))
        + line("ended", run.getValue("ended")) + line("blocked by", textOf(run.getJsonObject("blockedBy")))
        + line("failure", textOf(run.getJsonObject("failure")))
        + line("refused settlement", textOf(run.getJsonObject("refusedSettlement")));
  }

  private static <T> String line(String label, T value) {
    return value == null ? "" : label + ": " + TextTable.cell(value) + "\n";
  }

  private static String textOf(JsonObject cause) {
    return cause == null ? null : cause.getValue("reason")
        + (cause.containsKey("step") ? " at " + cause.getValue("step") : "") + ": " + cause.getString("message", "");
  }

  private static TextTable tableOf(JsonArray steps) {
    TextTable table = new TextTable("NUMBER", "STEP", "KIND", "TARGET", "STATE", "BEGAN", "OUTCOME");
    for (JsonObject step : TextTable.objects(steps)) {
      String outcome = step.containsKey("result") ? Json.encode(step.getValue("result"))
          : step.containsKey("failure") ? textOf(step.getJsonObject("failure"))
          : RunJson.isOpen(step) && step.containsKey("until") ? "until " + step.getValue("until") : "";
      table.row(step.getValue("number"), step.getValue("name"), step.getValue("kind"),
          step.getString("method", "") + (step.containsKey("partition") ? " of " + step.getValue("partition") : ""),
          step.getValue("state") + (step.getBoolean("settled", false) ? " (settled)" : ""), step.getValue("began"),
          outcome.length() <= SHOWN_CHARACTERS ? outcome : outcome.substring(0, SHOWN_CHARACTERS) + "...");
    }
    return table;
  }
}
