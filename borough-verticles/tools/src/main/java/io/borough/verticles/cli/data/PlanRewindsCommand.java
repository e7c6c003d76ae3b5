package io.borough.verticles.cli.data;

import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.OwnPartitions;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.io.PrivateFiles;
import io.borough.verticles.offline.history.PlanFolder;
import io.borough.verticles.offline.history.PlanFolder.Item;
import io.borough.verticles.offline.history.PlanFolder.Verdict;
import io.borough.verticles.offline.history.RewindsPlanner;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a plan for many rewinds, from one replay of their shards. It writes no partition. */
@Command(name = "plan",
    description = "Decides for each partition whether it is safe to rewind, and writes that plan into a new directory.")
public final class PlanRewindsCommand extends RewindsCommand {
  private static final String NAME = "borough rewinds plan";
  private static final int SHOWN = 20; // of each verdict

  @Parameters(index = "1", arity = "0..1", paramLabel = "PATTERN",
      description = "The partitions to rewind, such as order/*.")
  private String pattern;

  @Option(names = "--list", paramLabel = "FILE",
      description = "A file with one partition name on each line; - reads stdin.")
  private Path list;

  @Option(names = "--at", paramLabel = "TIME", converter = TimeFlag.class, description = "As for 'rewind'.")
  private Long atMs;

  @Option(names = "--before", paramLabel = "TIME", converter = TimeFlag.class, description = "As for 'rewind'.")
  private Long beforeMs;

  @Option(names = "--force", description = "As for 'rewind'.")
  private boolean force;

  @Option(names = "--no-timers", description = "As for 'rewind'.")
  private boolean noTimers;

  @Option(names = "--keep-tasks", description = "As for 'rewind'.")
  private boolean keepTasks;

  private final Set<String> names = new HashSet<>();

  @Override
  protected boolean runWithoutNode() throws CommandException {
    if ((atMs == null) == (beforeMs == null)) {
      throw failure("give exactly one of --at and --before");
    } else if ((pattern == null) == (list == null)) {
      throw failure("give the plan's folder, and then exactly one of a pattern and --list");
    }
    requireNewFolder();
    if (list != null) {
      readList();
    } else if (!NamePattern.isValid(pattern)) {
      throw failure(pattern + " is no pattern: give a name, or the beginning of names with a * behind it");
    } else {
      requireNoView(pattern);
    }
    return false;
  }

  private void requireNewFolder() throws CommandException {
    if (Files.exists(planFolder(), LinkOption.NOFOLLOW_LINKS)) {
      throw failure(planFolder() + " exists, and a plan needs a new folder");
    }
  }

  private void readList() throws CommandException {
    boolean isStdin = list.toString().equals("-");
    String source = isStdin ? "stdin" : list.toString();
    try (InputStream file = isStdin ? null : Files.newInputStream(list)) {
      NameList reader = new NameList(isStdin ? stdin() : file, source);
      for (String name = reader.next(); name != null; name = reader.next()) {
        requireNoView(name);
        if (names.add(name) && names.size() > PlanFolder.MAX_PARTITIONS) {
          throw failure("--list: " + source + " has more than " + PlanFolder.MAX_PARTITIONS + " names; split it");
        }
      }
    } catch (IOException e) {
      throw failure("--list: cannot read " + source + ": " + e);
    }
    if (names.isEmpty()) {
      throw failure("--list: " + source + " has no name");
    }
  }

  private static void requireNoView(String name) throws CommandException {
    if (OwnPartitions.VIEWS.covers(name)) {
      throw failure(name + " is of a view, which follows its partitions, so rewind those");
    }
  }

  @Override
  void work(RewindsGateway gateway, BackupTarget target, Path scratch) throws IOException, CommandException {
    PartitionGateway node = gateway.of(null);
    ServingCluster cluster = new ServingCluster(node, console());
    BackupId any = cluster.backupIn(target, choice());
    cluster.makeMoment(NAME);
    long timeMs = atMs != null ? atMs : beforeMs - 1;
    Chain chain = target.log().chain(any);
    Chain.Route route = chain.through(timeMs);
    String unread = whyShort(chain, route, cluster);
    if (unread != null) {
      throw failure("a plan needs the log up to the present, but " + unread);
    }
    long moment = route.moments().isEmpty() ? route.base().number()
        : route.moments().get(route.moments().size() - 1).number();
    requireNewFolder(); // once more, since a list may take long, and a failure deletes the folder
    PrivateFiles.makeFolder(planFolder());
    try {
      new RewindsPlanner(new RewindsPlanner.Request(pattern, names, !noTimers, !keepTasks, force, cluster.nowMs()),
          target.erasures().list(route.base().id()), planFolder(), scratch)
          .write(new PlanFolder.Header(node.clusterId(), timeMs, moment), replay(target, route, scratch));
      requireKnownNames();
    } catch (IOException | CommandException | RuntimeException e) {
      DurableFiles.delete(planFolder());
      throw e;
    }
    show(timeMs);
  }

  /** A misspelt name would leave the partition that was meant as it is. */
  private void requireKnownNames() throws IOException, CommandException {
    int empty = 0;
    try (PlanFolder plan = PlanFolder.open(planFolder(), false); PlanFolder.Items items = plan.items()) {
      for (Item item = items.next(); item != null; item = items.next()) {
        if (item.reasons().contains(RewindsPlanner.EMPTY)) {
          empty++;
          console().err().println(NameList.lineOf(item.partition()));
        }
      }
    }
    if (empty > 0) {
      throw failure("the partitions above (" + empty + ") have been empty all along, so no plan was made; correct"
          + " their names, or take them off the list");
    }
  }

  private void show(long timeMs) throws IOException {
    Map<Verdict, Integer> counts = new EnumMap<>(Verdict.class);
    Map<Verdict, StringBuilder> first = new EnumMap<>(Verdict.class);
    try (PlanFolder plan = PlanFolder.open(planFolder(), false); PlanFolder.Items items = plan.items()) {
      for (Item item = items.next(); item != null; item = items.next()) {
        if (counts.merge(item.verdict(), 1, Integer::sum) <= SHOWN) {
          first.computeIfAbsent(item.verdict(), verdict -> new StringBuilder()).append("\n  ")
              .append(ListRewindsCommand.withReasons(item));
        }
      }
    }
    JsonObject byVerdict = new JsonObject();
    StringBuilder text = new StringBuilder("a plan to rewind to " + TimeFlag.text(timeMs)
        + (counts.isEmpty() ? " has no partition, since none of that pattern was written after that time" : ""));
    counts.forEach((verdict, count) -> {
      byVerdict.put(verdict.toString(), count);
      text.append('\n').append(verdict).append(": ").append(count).append(first.get(verdict))
          .append(count <= SHOWN ? "" : "\n  and " + (count - SHOWN) + " more; 'borough rewinds list' has all");
    });
    print(JsonObject.of("time", TimeFlag.text(timeMs), "counts", byVerdict), text.toString());
  }
}
