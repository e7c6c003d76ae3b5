package io.borough.verticles.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.impl.client.request.SizeLimits;
import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TextTable;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Comparator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists the schedules of the cluster and of actors, or removes one of the cluster. */
@Command(name = "schedules", description = {
  "Shows the schedules of the cluster and of actors with their next times, which are in UTC.",
  "Those of the cluster are in the partitions .schedule/NAME, and also show their last run and skipped runs."
})
public final class SchedulesCommand extends ClientCommand {
  @Option(names = "--prefix", paramLabel = "TEXT",
      description = "Only schedules of partitions whose names have this prefix.")
  private String prefix;

  @Option(names = "--limit", paramLabel = "N", description = "Shows at most this many schedules; 1000 by default.")
  private Integer limit;

  @Option(names = "--remove", paramLabel = "NAME",
      description = "Removes this schedule of the cluster instead. No running node may still declare it.")
  private String remove;

  @Override
  protected int run(GatewayClient gateway) throws IOException, CommandException {
    if (remove == null) {
      list(gateway, limit == null ? SizeLimits.MAX_LISTED : limit);
    } else if (prefix != null || limit != null) {
      throw new CommandException(ExitCodes.FAILED, "--remove lists nothing, so it takes neither --prefix nor --limit");
    } else {
      RequestUri uri = RequestUri.of("/schedules").segment(remove.getBytes(UTF_8));
      send(gateway, GatewayRequest.delete(withTimeout(uri))).orFail();
      print(JsonObject.of("removed", remove), "removed the schedule " + remove);
    }
    return ExitCodes.DONE;
  }

  private void list(GatewayClient gateway, int most) throws IOException, CommandException {
    Pages schedules =
        Pages.read(this, gateway, () -> RequestUri.of("/schedules").parameter("prefix", prefix), "cursor", null, most);
    TextTable table =
        new TextTable("PARTITION", "NAME", "EXPRESSION", "ZONE", "NEXT", "LAST RUN", "SKIPPED", "FAILURE");
    TextTable.objects(schedules.items()).stream().sorted(Comparator.comparing(each -> each.getString("partition")))
        .forEach(each -> {
          JsonObject runs = each.getJsonObject("runs", new JsonObject());
          table.row(each.getValue("partition"), each.getValue("name"), each.getValue("expression"),
              each.getValue("zone"), each.getValue("next"),
              runs.getBoolean("open", false) ? runs.getValue("last") + " (open)" : runs.getValue("last"),
              runs.getValue("skipped"), each.getBoolean("failing") ? each.getString("failure", "yes") : null);
        });
    print(schedules.items(), table);
    if (schedules.more()) {
      warnCut("schedules", "there are more schedules than --limit " + most);
    }
  }
}
