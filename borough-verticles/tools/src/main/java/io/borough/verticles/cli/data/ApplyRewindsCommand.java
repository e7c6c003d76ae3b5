package io.borough.verticles.cli.data;

import io.borough.error.BoroughException;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.cli.data.PlannedWrite.Problem;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.EnvironmentDefaults;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.ProgressLines;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.offline.history.PlanFolder;
import io.borough.verticles.offline.history.PlanFolder.Item;
import io.borough.verticles.offline.history.PlanFolder.Step;
import io.borough.verticles.offline.history.WritesSincePlan;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Carries out a plan's rewinds, or undoes them. It reads the log since the plan before its first write, for the writes
 * that no export shows, and after its last write, for those of them that have come meanwhile.
 */
@Command(footer = {
  "  0  done", "  1  the partitions on stdout need a look", "  2  failed; a repeated command continues"
})
public abstract class ApplyRewindsCommand extends RewindsCommand {
  private static final int MAX_RATE = 1_000;

  @Option(names = "--rate", paramLabel = "N",
      description = "The maximum number of partitions per second; 20 by default.")
  private int rate = 20;

  @Option(names = "--no-log",
      description = "Detects later writes without the log, by comparing exports and revisions, which misses"
          + " some writes.")
  private boolean noLog;

  private final boolean undo;
  private final String name;
  private RewindsGateway gateway;
  private ServingCluster cluster;
  private PlanFolder plan;
  private int problems;

  /** Carries out a plan. */
  @Command(name = "apply", description = "Rewinds the partitions whose verdict in the plan is safe or forced.")
  public static final class Apply extends ApplyRewindsCommand {
    public Apply() {
      super(false);
    }
  }

  /** Undoes what was applied of a plan. */
  @Command(name = "undo", description = "Undoes the plan's rewinds.")
  public static final class Undo extends ApplyRewindsCommand {
    public Undo() {
      super(true);
    }
  }

  private ApplyRewindsCommand(boolean undo) {
    this.undo = undo;
    name = "borough rewinds " + (undo ? "undo" : "apply");
  }

  @Override
  protected final boolean runWithoutNode() throws CommandException {
    if (rate < 1 || rate > MAX_RATE) {
      throw failure("--rate: " + rate + " is not within 1 to " + MAX_RATE);
    } else if (new EnvironmentDefaults(console().environment()).valueOf("BOROUGH_DRY_RUN") != null) {
      throw failure("BOROUGH_DRY_RUN has no effect, so nothing was changed: unset it, or use 'borough rewinds list'");
    }
    return false;
  }

  @Override
  final void work(RewindsGateway given, BackupTarget target, Path scratch) throws IOException, CommandException {
    gateway = given;
    cluster = new ServingCluster(gateway.of(null), console());
    try (PlanFolder opened = PlanFolder.open(planFolder(), true)) {
      plan = opened;
      requireUsable();
      WritesSincePlan log = noLog ? new WritesSincePlan(plan) : readLogFirst(target, scratch);
      if (undo && count(step -> step != Step.WAITING) > 0) {
        plan.beginUndo();
      }
      if (writeAll(log, scratch) && !noLog) {
        try {
          log = readLog(target, scratch);
        } catch (CommandException | BoroughException e) {
          console().warn(name, "the log was not checked for writes that came meanwhile, since " + e.getMessage());
        }
      }
      reportUnplannedWrites(log);
      int done = count(this::isDone);
      String word = undo ? "undone" : "rewound";
      print(JsonObject.of(word, done, "named", problems), word + ": " + done + " of "
          + (undo ? count(step -> step != Step.WAITING) : plan.changeCount()));
    }
    if (problems > 0) {
      throw new CommandException(ExitCodes.LEFT_ALONE, "partitions that need a look: " + problems);
    }
  }

  private void requireUsable() throws CommandException {
    String serving = gateway.of(null).clusterId();
    if (!plan.header().cluster().equals(serving)) {
      throw failure("the plan is of cluster " + plan.header().cluster() + ", and --url names " + serving
          + "; a restored cluster needs a new plan too");
    } else if (!undo && plan.hasUndoBegun()) {
      throw failure("the undo of this plan has begun, so make a new plan");
    }
  }

  private WritesSincePlan readLogFirst(BackupTarget target, Path scratch) throws IOException, CommandException {
    try {
      return readLog(target, scratch);
    } catch (CommandException | BoroughException e) {
      throw failure("nothing was changed, because the log since the plan cannot be read: " + e.getMessage()
          + ". --no-log goes on without it, and then misses writes that have left no entry, such as messages");
    }
  }

  private WritesSincePlan readLog(BackupTarget target, Path scratch) throws IOException, CommandException {
    BackupId any = cluster.backupIn(target, choice());
    cluster.makeMoment(name);
    long moment = plan.header().moment();
    // A checkpoint may be later than its cut, so a backup of the plan's own moment is the last choice.
    BackupId base = target.ids().stream().filter(id -> id.cluster().equals(any.cluster()) && id.number() < moment)
        .max(BackupId::compareTo).orElse(new BackupId(any.cluster(), moment));
    if (!target.ids().contains(base)) {
      throw failure("the plan is outdated, since " + target + " has no backup from before it");
    }
    Chain chain = target.log().chain(any);
    Chain.Route route = chain.from(base);
    String unread = whyShort(chain, route, cluster);
    if (unread != null) {
      throw failure(unread);
    }
    WritesSincePlan log = new WritesSincePlan(plan);
    replay(target, route, scratch).read(null, log);
    return log;
  }

  /** Returns whether a write was sent. */
  private boolean writeAll(WritesSincePlan log, Path scratch) throws IOException, CommandException {
    ProgressLines progress = new ProgressLines(console());
    boolean hasWritten = false;
    try (PlanFolder.Items items = plan.items()) {
      for (Item item = items.nextChange(); item != null; item = items.nextChange()) {
        if (isDone(plan.step(item)) || undo && plan.step(item) == Step.WAITING) {
          continue;
        }
        progress.say("partition " + (item.change().number() + 1) + " of " + plan.changeCount());
        PlannedWrite write = new PlannedWrite(plan, item, undo, gateway.of(item.partition()), console(), scratch);
        try {
          report(item, write.run(log.of(item), !noLog, cluster.nowMs()));
        } catch (CommandException | IOException e) {
          throw failure("stopped at " + item.partition() + ": " + e.getMessage() + ". The same command continues");
        }
        for (String warning : write.warnings()) {
          console().warn(name, NameList.lineOf(item.partition()) + " " + warning);
        }
        hasWritten |= write.hasWritten();
        gateway.pause((1_000 + rate - 1) / rate);
      }
    }
    return hasWritten;
  }

  private void reportUnplannedWrites(WritesSincePlan log) throws IOException {
    try (PlanFolder.Items items = plan.items()) {
      for (Item item = items.nextChange(); item != null; item = items.nextChange()) {
        if (isDone(plan.step(item)) && log.of(item).othersPrecede(undo)) {
          report(item, new Problem("unplanned", "was " + (undo ? "undone" : "rewound") + ", but other writes came"
              + " meanwhile; 'borough history --since " + TimeFlag.text(plan.header().timeMs()) + "' lists them"));
        }
      }
    }
  }

  private void report(Item item, Problem problem) throws IOException {
    if (problem != null) {
      problems++;
      print(JsonObject.of("partition", item.partition(), "reason", problem.reason()),
          NameList.lineOf(item.partition()) + " " + problem.text());
    }
  }

  private boolean isDone(Step step) {
    return step == (undo ? Step.UNDONE : Step.REWOUND);
  }

  private int count(Predicate<Step> matches) {
    return (int) plan.steps().filter(matches).count();
  }
}
