package io.borough.verticles.cli.offline;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.Output;
import io.borough.verticles.cli.shell.TextTable;
import io.borough.verticles.offline.Recovery;
import io.borough.verticles.offline.RecoveryPlan;
import io.borough.verticles.ring.StoppedFolder;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Recovers shards that have lost a majority of their copies for good. */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Makes the newest remaining copy of a shard its only one, when a majority of the copies is lost"
          + " permanently. Stop all nodes first, and give the data directories of the surviving nodes. Without --yes"
          + " it only shows what the copies hold and which would be used. Writes that only the lost copies held are"
          + " gone.",
      "Exit code 0 when it is done, or shown; 2 when it is refused or has failed; 3 when a node uses a"
          + " directory."
    })
public final class RecoverCommand implements Callable<Integer> {
  private final Console console;

  @Option(names = "--data", required = true, paramLabel = "FOLDER",
      description = "The data directory of a node that is stopped. May be repeated.")
  private List<Path> data;

  @Option(names = "--shard", paramLabel = "SHARD", description = {
    "A shard to recover; may be repeated. By default all shards that have a copy in the directories, but no"
        + " majority of intact copies. The system shard, 0, is always recovered with them, because it holds the ring."
  })
  private List<Integer> shards = List.of();

  @Mixin
  private final CopiesFlag copies = new CopiesFlag();

  @Option(names = "--yes", description = "Recovers; without it nothing is written.")
  private boolean confirmed;

  @Option(names = {"-o", "--output"}, paramLabel = "json|text", description = "The output format; text by default.")
  private Output output = Output.TEXT;

  public RecoverCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, CommandException {
    Integer redundancy = copies.redundancy();
    List<StoppedFolder> folders = new ArrayList<>();
    try {
      for (Path each : data) {
        folders.add(confirmed ? StoppedFolder.openToChange(each) : StoppedFolder.open(each));
      }
      RecoveryPlan plan = Recovery.plan(folders, wanted());
      if (redundancy != null && plan.chosen().isEmpty()) {
        console.warn("borough recover", "--copies: nothing is recovered, so the cluster keeps its number of copies");
      }
      List<Path> kept = confirmed && !plan.chosen().isEmpty() ? Recovery.run(plan, folders, redundancy) : List.of();
      String text = output == Output.JSON ? json(plan, kept).encode()
          : text(plan, kept, 1 + (redundancy == null ? plan.ring().redundancy() : redundancy));
      console.print(text + "\n");
      List<ShardId> lacking = plan.withoutCopy();
      if (!lacking.isEmpty()) {
        console.warn("borough recover", "these folders hold no copy of the shards " + lacking + ", which are not"
            + " recovered: they need a majority on other nodes, or a restore");
      }
      return ExitCodes.DONE;
    } catch (BoroughException e) {
      throw CommandException.of(e);
    } finally {
      for (StoppedFolder folder : folders) {
        folder.close();
      }
    }
  }

  private List<ShardId> wanted() {
    for (int number : shards) {
      if (number < 0) {
        throw ErrorCode.INVALID_ARGUMENT.failure("--shard: the ring has no shard " + number);
      }
    }
    return shards.stream().map(ShardId::of).toList();
  }

  private JsonObject json(RecoveryPlan plan, List<Path> kept) {
    return new JsonObject()
        .put("ringEpoch", plan.ring().epoch())
        .put("recovered", confirmed && !plan.chosen().isEmpty())
        .put("copies", new JsonArray(plan.copies().stream().<Object>map(copy -> new JsonObject()
            .put("shard", copy.replica().shard().number())
            .put("nodeId", copy.nodeId().text())
            .put("group", copy.replica().group().toString())
            .put("term", copy.replica().vote().term())
            .put("lastTerm", copy.lastTerm())
            .put("lastIndex", copy.lastIndex())
            .put("appliedIndex", copy.replica().store() == null ? null : copy.replica().store().index())
            .put("revision", copy.replica().store() == null ? null : copy.replica().store().revision())
            .put("problems", copy.replica().problems().size())
            .put("whole", copy.replica().isWhole())
            .put("chosen", plan.chosen().contains(copy))).toList()))
        .put("absent", new JsonArray(plan.absent().stream().map(node -> node.nodeId().text()).toList()))
        .put("kept", new JsonArray(kept.stream().map(Path::toString).toList()));
  }

  private String text(RecoveryPlan plan, List<Path> kept, int wantedCopies) {
    TextTable table = new TextTable("SHARD", "NODE", "TERM", "LAST", "APPLIED", "REVISION", "PROBLEMS", "");
    for (RecoveryPlan.Copy copy : plan.copies()) {
      boolean stored = copy.replica().store() != null;
      table.row(copy.replica().shard(), copy.nodeId(), copy.replica().vote().term(),
          copy.lastTerm() + ":" + copy.lastIndex(), stored ? copy.replica().store().index() : null,
          stored ? copy.replica().store().revision() : null, copy.replica().problems().size(),
          plan.chosen().contains(copy) ? "newest: used" : "not used");
    }
    String absent = plan.absent().stream().map(node -> node.nodeId().text()).collect(Collectors.joining(", "));
    StringBuilder text = new StringBuilder("ring of epoch " + plan.ring().epoch() + "\n\n" + table + "\n\n");
    if (plan.chosen().isEmpty()) {
      return text.append("nothing to recover: these folders hold a majority of each shard that they hold").toString();
    }
    text.append("Not given: the folders of nodes ").append(absent.isEmpty() ? "-" : absent)
        .append(". Entries behind LAST that only they have are lost, even acknowledged ones.\n")
        .append("It cannot be known from here whether those nodes still run somewhere; they must not.\n");
    plan.chosen().stream().filter(copy -> !copy.replica().isWhole()).forEach(copy -> text.append("The copy of shard ")
        .append(copy.replica().shard()).append(" is damaged, and is used up to the damage. Entries behind LAST are")
        .append(" lost, even acknowledged ones.\n"));
    text.append("Where entries are lost, messages between partitions may be lost or take effect twice.\n");
    if (wantedCopies > 1) {
      text.append("A recovered shard has 1 of ").append(wantedCopies).append(" copies until further nodes join")
          .append(confirmed ? ".\n" : "; for a node that stays alone, give --copies 1.\n");
    }
    kept.forEach(path -> text.append("the former copy is kept until you delete it: ").append(path).append('\n'));
    return text.append(confirmed ? "recovered; start the nodes" : "nothing was written; --yes recovers").toString();
  }
}
