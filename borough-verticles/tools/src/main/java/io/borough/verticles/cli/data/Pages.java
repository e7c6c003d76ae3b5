package io.borough.verticles.cli.data;

import io.borough.impl.client.request.SizeLimits;
import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.GatewayResponse;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.util.function.Supplier;

/** The items of a listing up to a command's limit, and whether the gateway has said that more follow. */
record Pages(JsonArray items, boolean more) {
  /**
   * Reads a listing page by page.
   *
   * @param cursor the field of an item by which the next page begins behind it
   * @param after the cursor behind which the first page begins, or null
   */
  static Pages read(ClientCommand command, GatewayClient gateway, Supplier<RequestUri> path, String cursor,
      String after, int limit) throws IOException, CommandException {
    JsonArray items = new JsonArray();
    while (true) {
      GatewayResponse response = command.send(gateway, GatewayRequest.get(command.withTimeout(path.get())
          .parameter("after", items.isEmpty() ? after : items.getJsonObject(items.size() - 1).getString(cursor))
          .parameter("limit", Math.min(SizeLimits.MAX_LISTED, limit - items.size())))).orFail();
      JsonArray page = response.array();
      items.addAll(page);
      String more = response.headers().get("Borough-More"); // without it, only an empty page is the last
      if (page.isEmpty() || "false".equals(more) || items.size() >= limit) {
        return new Pages(items, "true".equals(more));
      }
    }
  }
}
