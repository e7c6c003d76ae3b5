package io.borough.verticles.cli.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.error.ErrorCode;
import io.borough.info.MigrationReport;
import io.borough.info.MigrationReport.Failure;
import io.borough.options.SweepOptions;
import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.ProgressLines;
import io.borough.verticles.cli.shell.TextTable;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that count the pending work of a pattern, and migrate its partitions. */
public final class PatternCommands {

  private PatternCommands() {}

  /** Base class of the commands whose argument is a pattern. */
  abstract static class OfPattern extends ClientCommand {

    @Parameters(paramLabel = "PATTERN", description = "A partition's name, or a prefix and a star: 'cart/*'.")
    private String pattern;

    @Override
    protected long defaultTimeoutMs() {
      return SweepOptions.DEFAULT_TIMEOUT_MS;
    }

    final boolean isPrefix() {
      return pattern.endsWith("*");
    }

    final RequestUri uri(String route) {
      return RequestUri.of("/patterns").segment(pattern.getBytes(UTF_8)).segment(route.getBytes(UTF_8))
          .parameter("timeoutMs", timeoutMs());
    }
  }

  /** Counts pending work. */
  @Command(name = "pending", description = {
    "Counts the timers, messages and tasks that will call the partitions of a pattern, by method and by name.",
    "Without --timeout-ms the deadline of the whole count is a minute."
  })
  public static final class Pending extends OfPattern {

    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      JsonObject pending = send(gateway, GatewayRequest.get(uri("pending"))).orFail().object();
      TextTable table = new TextTable("PATTERN", "KIND", "NAME", "COUNT", "EXAMPLE");
      TextTable.objects(pending.getJsonArray("rows")).forEach(row -> table.row(row.getValue("pattern"),
          row.getValue("kind"), row.getValue("name"), row.getValue("count"), row.getValue("example")));
      print(pending, table.toString());
      if (pending.getLong("omitted") > 0) {
        warnCut("pending", pending.getLong("omitted") + " more items are in no row; ask for a longer pattern");
      }
      return ExitCodes.DONE;
    }
  }

  /** Runs a sweep, step after step. */
  @Command(name = "migrate", description = {
    "Migrates a pattern's partitions to the deployed version, and counts their versions. Exits with 2 if one fails.",
    "Interrupting the command stops the sweep, and it is safe to run it again. Without --timeout-ms each step"
        + " has a minute."
  })
  public static final class Migrate extends OfPattern {

    @Option(names = "--rate", paramLabel = "COUNT",
        description = "The maximum number of partitions per second; " + SweepOptions.DEFAULT_RATE + " by default.")
    private Integer rate;

    @Option(names = "--count-only", description = "Only reads the versions, and changes nothing.")
    private boolean countOnly;

    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      ProgressLines progress = new ProgressLines(console());
      MigrationReport report = MigrationReport.NONE;
      String cursor = null;
      do {
        RequestUri uri = uri(countOnly ? "versions" : "migrate").parameter("rate", rate).parameter("cursor", cursor);
        JsonObject step =
            send(gateway, countOnly ? GatewayRequest.get(uri) : GatewayRequest.post(uri)).orFail().object();
        cursor = step.getString("cursor");
        report = report.plus(reportOf(step));
        progress.say((int) (report.progress() * 100) + "%: " + report.visited() + " partitions, " + report.failed()
            + " failed");
      } while (cursor != null);
      print(report.toJson(), tablesOf(report));
      if (report.visited() == 0) {
        console().warn("borough migrate", "no partition of this pattern's actors has entries"
            + (isPrefix() ? "" : "; a prefix needs a star behind it"));
      } else if (report.failed() > 0) {
        throw new CommandException(ExitCodes.FAILED,
            report.failed() + " of " + report.visited() + " partitions failed");
      }
      return ExitCodes.DONE;
    }

    private static MigrationReport reportOf(JsonObject step) {
      Map<Integer, Long> versions = new HashMap<>();
      TextTable.objects(step.getJsonArray("versions"))
          .forEach(each -> versions.put(each.getInteger("version"), each.getLong("partitions")));
      List<Failure> failures = TextTable.objects(step.getJsonArray("failures")).stream().map(each ->
          new Failure(each.getString("partition"), codeOf(each.getString("code")), each.getString("message"))).toList();
      return new MigrationReport(versions, step.getLong("failed"), failures, step.getDouble("progress"));
    }

    /** A newer node may have codes that this command lacks. */
    private static ErrorCode codeOf(String name) {
      return Stream.of(ErrorCode.values()).filter(code -> code.name().equals(name)).findAny()
          .orElse(ErrorCode.INTERNAL);
    }

    private static String tablesOf(MigrationReport report) {
      TextTable versions = new TextTable("VERSION", "PARTITIONS");
      report.versions().forEach(versions::row);
      TextTable failures = new TextTable("FAILED", "CODE", "MESSAGE");
      report.failures().forEach(each -> failures.row(each.partition(), each.code(), each.message()));
      return versions + (report.failed() == 0 ? "" : "\n\n" + failures);
    }
  }
}
