package io.borough.verticles.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.View;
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
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the totals of a group of a view with the groups below it, or the group's rows. */
@Command(name = "view", description = "Shows a view's totals, and the totals grouped by the next part of its key.")
public final class ViewCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The view.")
  private String name;

  @Parameters(index = "1..*", paramLabel = "PART",
      description = "Selects a group by the first parts of the view's key.")
  private List<String> group = List.of();

  @Option(names = "--rows", description = "Lists rows instead.")
  private boolean rows;

  @Option(names = "--prefix", paramLabel = "KEY", description = "Only rows whose keys begin with it.")
  private String prefix;

  @Option(names = "--wait", description = "First waits until the view includes all earlier writes.")
  private boolean waits;

  @Option(names = "--dated", description = "Also reads a view that is stuck or that no node keeps, with its age.")
  private boolean dated;

  @Option(names = "--limit", paramLabel = "N", description = "The maximum number of groups or rows; 1000 by default.")
  private int limit = View.MAX_PAGE_ROWS;

  @Option(names = "--encoding", paramLabel = "utf8|base64", description = {
    "The encoding of keys and values; utf8 by default."
  })
  private TextEncoding encoding = TextEncoding.UTF8;

  private JsonObject stale; // what the first old answer says of its age; or null

  @Override
  protected int run(GatewayClient gateway) throws IOException, CommandException {
    if (limit < 1) {
      throw new CommandException(ExitCodes.FAILED, "--limit: " + limit + " is less than 1");
    } else if (prefix != null && !rows) {
      throw new CommandException(ExitCodes.FAILED, "--prefix needs --rows; name a group by its parts");
    }
    Pages found = rows ? printRows(gateway) : printTotals(gateway);
    if (found.more()) {
      warnCut("view", "there are more " + (rows ? "rows" : "groups") + " than --limit " + limit);
    }
    if (stale != null) {
      console().warn("borough view", "this is old: the view is " + stale.getString("state") + ", and lags by "
          + stale.getLong("lagMs", 0L) / 1_000 + " s");
    }
    return ExitCodes.DONE;
  }

  private Pages printRows(GatewayClient gateway) throws IOException, CommandException {
    Pages found = list(gateway, "rows", waits);
    TextTable table = new TextTable("KEY", "VALUE", "PARTITION", "ENTRY");
    TextTable.objects(found.items()).forEach(row -> table.row(
        row.containsKey("parts") ? textOf(row.getJsonArray("parts")) : row.getString("key"),
        row.getValue("value"), row.getValue("partition"), row.getValue("sourceKey")));
    print(found.items(), table);
    return found;
  }

  private Pages printTotals(GatewayClient gateway) throws IOException, CommandException {
    JsonObject totals = get(gateway, uri("totals", waits));
    Pages found = list(gateway, "groups", false);
    Set<String> sums = totals.getJsonObject("sums").fieldNames();
    TextTable table = new TextTable(
        Stream.concat(Stream.of("GROUP", "COUNT"), sums.stream().map(TextTable::cell)).toArray(String[]::new));
    Stream.concat(Stream.of(totals), TextTable.objects(found.items()).stream()).forEach(each -> table.row(Stream.concat(
        Stream.of(textOf(each.getJsonArray("parts")), each.getLong("count").toString()),
        sums.stream().map(each.getJsonObject("sums")::getString)).toArray()));
    print(totals.put("groups", found.items()).put("more", found.more()), table.toString());
    return found;
  }

  private static String textOf(JsonArray parts) {
    return parts.isEmpty() ? "(all)" : parts.stream().map(String::valueOf).collect(Collectors.joining(" / "));
  }

  /** Reads the pages of a route, whose items are in the field of its name. Only the first request waits. */
  private Pages list(GatewayClient gateway, String route, boolean waiting) throws IOException, CommandException {
    JsonArray items = new JsonArray();
    JsonObject page = new JsonObject();
    do {
      page = get(gateway, uri(route, waiting && items.isEmpty()).parameter("cursor", page.getString("cursor"))
          .parameter("limit", Math.min(View.MAX_PAGE_ROWS, limit - items.size())));
      items.addAll(page.getJsonArray(route));
    } while (page.getBoolean("more") && items.size() < limit);
    return new Pages(items, page.getBoolean("more"));
  }

  private RequestUri uri(String route, boolean waiting) {
    return withTimeout(RequestUri.of("/views").segment(name.getBytes(UTF_8)).segment(route.getBytes(UTF_8)))
        .parameter("group", new JsonArray(group).encode()).parameter("wait", waiting).parameter("prefix", prefix)
        .parameter("dated", dated ? "true" : null).parameter("encoding", rows ? encoding.parameter() : null);
  }

  private JsonObject get(GatewayClient gateway, RequestUri uri) throws IOException, CommandException {
    JsonObject answer = send(gateway, GatewayRequest.get(uri)).orFail().object();
    stale = stale != null ? stale : answer.getJsonObject("stale");
    return answer;
  }
}
