package io.borough.verticles.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.impl.client.request.SizeLimits;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.PartitionCommand;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.TextTable;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists the durable tasks of a partition, or cancels one. */
@Command(name = "tasks", description = {
  "Shows the tasks of a partition by their keys: what each waits for and, after failures, when it runs next.",
  "NO_FUNCTION: the partition's leader has no function of that name. ENDED: the result waits for its turn."
})
public final class TasksCommand extends PartitionCommand {
  @Option(names = "--after", paramLabel = "KEY", description = "Begins after the task with this key.")
  private String after;

  @Option(names = "--limit", paramLabel = "N", description = "Shows at most this many tasks; 1000 by default.")
  private Integer limit;

  @Option(names = "--cancel", paramLabel = "KEY",
      description = "Cancels this task instead. No callback runs for its result.")
  private String cancel;

  @Override
  protected int run(GatewayClient gateway) throws IOException, CommandException {
    if (cancel == null) {
      list(gateway, limit == null ? SizeLimits.MAX_LISTED : limit);
    } else if (after != null || limit != null) {
      throw new CommandException(ExitCodes.FAILED, "--cancel lists nothing, so it takes neither --after nor --limit");
    } else {
      printRevision(send(gateway, GatewayRequest.delete(withTimeout(tasks().segment(cancel.getBytes(UTF_8))))));
    }
    return ExitCodes.DONE;
  }

  private RequestUri tasks() {
    return partition().segment("tasks".getBytes(UTF_8));
  }

  private void list(GatewayClient gateway, int most) throws IOException, CommandException {
    Pages tasks = Pages.read(this, gateway, this::tasks, "key", after, most);
    TextTable table = new TextTable("KEY", "NAME", "STATE", "STARTED", "FAILURES", "NEXT", "LAST FAILURE");
    for (JsonObject task : TextTable.objects(tasks.items())) {
      table.row(task.getValue("key"), task.getValue("name"), task.getValue("state"), task.getValue("started"),
          task.getInteger("failures", 0) + (task.getBoolean("stuck", false) ? " (stuck)" : ""),
          task.getValue("next"), task.getValue("lastFailure"));
    }
    print(tasks.items(), table);
    if (tasks.more()) {
      warnCut("tasks", "more tasks follow than --limit " + most);
    }
  }
}
