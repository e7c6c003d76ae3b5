package io.borough.verticles.cli.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.FlagValues;
import io.borough.verticles.cli.shell.TextTable;
import io.borough.verticles.gateway.route.TaskLimitRoutes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Lists the names of tasks with their limits, or makes one change to a name. */
@Command(name = "task-limits", description = {
  "Shows each task name with its limits and load in the whole cluster, or changes one setting of a task name.",
  "Exits with 1 for an unknown name. Without --timeout-ms the deadline is 15 seconds."
})
public final class TaskLimitsCommand extends ClientCommand {
  @Parameters(arity = "0..1", paramLabel = "NAME", description = "The task name, such as Payments.charge.")
  private String name;

  @Option(names = "--pause", description = "Begins no further attempts.")
  private boolean pause;

  @Option(names = "--resume", description = "Ends the pause.")
  private boolean resume;

  @Option(names = "--rate", paramLabel = "N/TIME", converter = TaskRate.Converter.class,
      description = "Limits the rate at which attempts begin: 10/s, 500/h or 3/10s.")
  private TaskRate rate;

  @Option(names = "--running", paramLabel = "N", description = "Limits the attempts that run at once.")
  private Integer running;

  @Option(names = "--reset", description = "Removes the pause and the operators' limits.")
  private boolean reset;

  @Spec
  private CommandSpec command;

  @Override
  protected long defaultTimeoutMs() {
    return TaskLimitRoutes.DEFAULT_TIMEOUT_MS;
  }

  /** Refuses two changes, because the second request could fail after the first has taken effect. */
  @Override
  protected boolean runWithoutNode() throws CommandException {
    List<String> changes = Stream.of("--pause", "--resume", "--rate", "--running", "--reset")
        .filter(command.commandLine().getParseResult()::hasMatchedOption).toList();
    if (changes.size() > 1) {
      throw new CommandException(ExitCodes.FAILED, String.join(" and ", changes) + ": give one change at a time");
    } else if (name == null && !changes.isEmpty()) {
      throw new CommandException(ExitCodes.FAILED, changes.get(0) + " needs the NAME of a task");
    } else if (running != null && running < 1) {
      throw new CommandException(ExitCodes.FAILED, "--running: " + running + " is below 1; --pause stops all attempts");
    }
    return false;
  }

  @Override
  protected int run(GatewayClient gateway) throws IOException, CommandException {
    if (pause || resume) {
      change(gateway, GatewayRequest.post(uri(name, pause ? "pause" : "resume")), JsonObject.of("paused", pause),
          pause ? "paused; attempts that run will end" : "not paused");
    } else if (rate != null) {
      JsonObject limit = JsonObject.of("attempts", rate.attempts(), "perMs", rate.perMs());
      change(gateway, put("rate", limit), JsonObject.of("rate", limit), "limited to " + rate);
    } else if (running != null) {
      JsonObject limit = JsonObject.of("attempts", running);
      change(gateway, put("max-running", limit), JsonObject.of("maxRunning", limit),
          "limited to " + running + " at once");
    } else if (reset) {
      change(gateway, GatewayRequest.delete(uri(name)), JsonObject.of("reset", true), "reset to the code's limits");
    } else {
      list(gateway);
    }
    return ExitCodes.DONE;
  }

  private RequestUri uri(String... segments) {
    RequestUri uri = RequestUri.of("/task-limits");
    for (String segment : segments) {
      uri = uri.segment(segment.getBytes(UTF_8));
    }
    return withTimeout(uri);
  }

  private GatewayRequest put(String route, JsonObject limit) {
    return GatewayRequest.put(uri(name, route)).header("Content-Type", "application/json")
        .body(limit.toBuffer().getBytes());
  }

  private void change(GatewayClient gateway, GatewayRequest request, JsonObject change, String text)
      throws IOException, CommandException {
    JsonObject answer = send(gateway, request).orFail().object();
    print(JsonObject.of("name", name).mergeIn(change).mergeIn(answer), TextTable.cell(name) + " is " + text);
    for (Object node : answer.getJsonArray("unconfirmed")) {
      console().warn("borough task-limits", "node " + node + " has not confirmed this, and may not follow it yet");
    }
  }

  private void list(GatewayClient gateway) throws IOException, CommandException {
    List<JsonObject> rows = TextTable.objects(send(gateway, GatewayRequest.get(uri())).orFail().array()).stream()
        .filter(row -> name == null || name.equals(row.getString("name"))).toList();
    if (name != null && rows.isEmpty()) {
      throw new CommandException(ExitCodes.ABSENT, "no task has the name " + TextTable.cell(name));
    }
    TextTable table = new TextTable("NAME", "STATE", "RATE", "MAX RUNNING", "RUNNING", "WAITING", "LATE");
    for (JsonObject row : rows) {
      table.row(row.getValue("name"),
          row.getBoolean("paused") ? "PAUSED" : row.getBoolean("registered") ? "ACTIVE" : "NO_FUNCTION",
          cellOf(row.getJsonObject("rate")), cellOf(row.getJsonObject("maxRunning")), row.getValue("running"),
          row.getValue("waiting"), row.getLong("lateMs") / 1_000 + " s");
    }
    print(new JsonArray(rows), table);
  }

  private static String cellOf(JsonObject limit) {
    if (limit == null) {
      return null;
    }
    int attempts = limit.getInteger("attempts");
    return (limit.containsKey("perMs") ? new TaskRate(attempts, limit.getLong("perMs")).toString() : attempts)
        + " (" + limit.getString("source") + ")";
  }

  /** A number of attempts in a period, which the command reads and prints as {@code 10/s} or {@code 3/10s}. */
  record TaskRate(int attempts, long perMs) {
    private static final long DAY_MS = 86_400_000;
    private static final Pattern RATE = Pattern.compile("([0-9]{1,9})/([0-9]{1,9}(?:\\.[0-9]+)?)?(ms|[smhd])");
    private static final List<Map.Entry<String, Long>> UNITS = List.of(Map.entry("d", DAY_MS),
        Map.entry("h", 3_600_000L), Map.entry("m", 60_000L), Map.entry("s", 1_000L), Map.entry("ms", 1L));

    /** Reads the value of a flag. */
    static final class Converter implements ITypeConverter<TaskRate> {
      @Override
      public TaskRate convert(String text) {
        Matcher parts = RATE.matcher(text);
        if (!parts.matches()) {
          throw new TypeConversionException("\"" + text + "\" is no rate such as 10/s, 100/m, 500/h, 900/d or 3/10s");
        }
        TaskRate rate = new TaskRate(Integer.parseInt(parts.group(1)),
            new FlagValues.Millis().convert((parts.group(2) == null ? "1" : parts.group(2)) + parts.group(3)));
        if (rate.attempts < 1) {
          throw new TypeConversionException(text + " is below 1 attempt; --pause stops all attempts");
        } else if (rate.perMs < 1 || rate.perMs > DAY_MS) {
          throw new TypeConversionException("the period of " + text + " is not within 1ms to 1d");
        }
        return rate;
      }
    }

    @Override
    public String toString() {
      Map.Entry<String, Long> unit =
          UNITS.stream().filter(each -> perMs % each.getValue() == 0).findFirst().orElseThrow();
      long count = perMs / unit.getValue();
      return attempts + "/" + (count == 1 ? "" : count) + unit.getKey();
    }
  }
}
