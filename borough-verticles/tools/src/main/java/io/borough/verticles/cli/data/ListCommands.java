package io.borough.verticles.cli.data;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.borough.impl.client.request.SizeLimits;
import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.PartitionCommand;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TextTable;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Arrays;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The commands that list partitions, and the timers of one. */
public final class ListCommands {
  private ListCommands() {}

  /** Lists the partitions of the cluster. */
  @Command(name = "partitions", description = {
    "Prints the names of the partitions that have an entry, timer or task, each on a line, ordered by their hashes."
  })
  public static final class AllPartitions extends ClientCommand {
    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only partitions whose names have this prefix.")
    private String prefix;

    @Option(names = "--after", paramLabel = "NAME", description = "Begins after this partition.")
    private String after;

    @Option(names = "--limit", paramLabel = "N", description = "Prints at most this many names; by default all.")
    private long limit = Long.MAX_VALUE;

    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      long left = limit;
      while (left > 0) {
        long asked = Math.min(SizeLimits.MAX_LISTED, left);
        JsonArray page = send(gateway, GatewayRequest.get(withTimeout(RequestUri.of("/partitions"))
            .parameter("prefix", prefix).parameter("after", after).parameter("limit", asked))).orFail().array();
        for (Object name : page) {
          print((json() ? Json.encode(name) : ScanCommand.escaped((String) name)) + "\n"); // one line each
        }
        if (page.size() < asked) {
          break;
        }
        after = page.getString(page.size() - 1);
        left -= asked;
      }
      if (left <= 0) {
        warnCut("partitions", "more partitions may follow than --limit " + limit);
      }
      return ExitCodes.DONE;
    }
  }

  /** Removes a partition. */
  @Command(name = "drop", description = "Removes a partition with all that it has: entries, timers and tasks.")
  public static final class Drop extends PartitionCommand {
    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      printRevision(send(gateway, GatewayRequest.delete(withTimeout(partition()))));
      return ExitCodes.DONE;
    }
  }

  /** Lists the timers of a partition. */
  @Command(name = "timers", description = {
    "Shows the timers of a partition by their ids: when each is due and, after failures, when it runs next.",
    "A timer that has failed ten times in a row is stuck: it is still retried, and needs an operator's attention."
  })
  public static final class Timers extends PartitionCommand {
    @Option(names = "--after", paramLabel = "ID", description = "Begins after the timer with this id.")
    private String after;

    @Option(names = "--limit", paramLabel = "N", description = "Shows at most this many timers; 1000 by default.")
    private int limit = SizeLimits.MAX_LISTED;

    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      Pages timers =
          Pages.read(this, gateway, () -> partition().segment("timers".getBytes(US_ASCII)), "id", after, limit);
      String[] titles = {"ID", "DUE", "EVERY MS", "FAILURES", "NEXT", "LAST FAILURE", "CRON"};
      boolean anyCron = TextTable.objects(timers.items()).stream().anyMatch(timer -> timer.containsKey("cron"));
      int columns = anyCron ? titles.length : titles.length - 1; // scripts read the other columns
      TextTable table = new TextTable(Arrays.copyOf(titles, columns));
      for (JsonObject timer : TextTable.objects(timers.items())) {
        Object[] cells = {timer.getValue("id"), timer.getValue("due"), timer.getValue("everyMs"),
            timer.getInteger("failures", 0) + (timer.getBoolean("stuck", false) ? " (stuck)" : ""),
            timer.getValue("next"), timer.getValue("lastFailure"),
            timer.containsKey("cron") ? timer.getValue("cron") + " (" + timer.getValue("zone") + ")" : null};
        table.row(Arrays.copyOf(cells, columns));
      }
      print(timers.items(), table);
      if (timers.more()) {
        warnCut("timers", "more timers follow than --limit " + limit);
      }
      return ExitCodes.DONE;
    }
  }
}
