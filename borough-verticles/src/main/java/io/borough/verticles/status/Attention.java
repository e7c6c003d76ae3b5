package io.borough.verticles.status;

import io.borough.impl.client.task.TaskSettings.Setting;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.StatusMessages.ApplicationFigures;
import io.borough.impl.message.StatusMessages.BusyThread;
import io.borough.impl.message.StatusMessages.CertificateFigures;
import io.borough.impl.message.StatusMessages.DiskFigures;
import io.borough.impl.message.StatusMessages.HeldThread;
import io.borough.impl.message.StatusMessages.KeeperLag;
import io.borough.impl.message.StatusMessages.LagFigures;
import io.borough.impl.message.StatusMessages.LateWork;
import io.borough.impl.message.StatusMessages.OpenTurn;
import io.borough.impl.message.StatusMessages.ReplicaLag;
import io.borough.impl.message.StatusMessages.SendLoss;
import io.borough.impl.message.StatusMessages.ShardFigures;
import io.borough.impl.message.StatusMessages.StallFigures;
import io.borough.impl.message.StatusMessages.ThreadWork;
import io.borough.impl.message.StatusMessages.Troubles;
import io.borough.impl.message.StatusMessages.UnreachedNode;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.view.Views;
import io.borough.info.NodeInfo;
import io.borough.info.NodeState;
import io.borough.info.ShardInfo;
import io.borough.info.TaskLimits.Limits;
import io.borough.info.ViewInfo;
import io.borough.verticles.status.ClusterStatus.BackupAge;
import io.borough.verticles.status.ClusterStatus.NodeReport;
import io.borough.verticles.status.Concern.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Judges what in a status needs an operator. Pure. */
public final class Attention {
  private static final long LOG_UPLOAD_MS = 60_000; // so that an election raises no alarm at a short interval
  static final int MAX_CONCERNS = 100; // in one status
  /** 10 s: a third of the default deadline of a turn. */
  private static final long LONG_TURN_MS = 10_000;
  /** More entries than a healthy replica lacks under load. */
  private static final long FAR_BEHIND_ENTRIES = 10_000;
  private static final long CERTIFICATE_WARNING_MS = TimeUnit.DAYS.toMillis(30);
  private static final int MAX_LISTED = 8; // shards or nodes in a sentence

  private final ClusterStatus status;
  private final Links links;
  private final List<Links.Broken> broken;
  private final List<Concern> concerns = new ArrayList<>();

  private Attention(ClusterStatus status) {
    this.status = status;
    this.links = new Links(status);
    this.broken = links.broken();
  }

  /** Returns the most urgent concerns, the critical ones first. */
  public static List<Concern> of(ClusterStatus status) {
    Attention attention = new Attention(status);
    attention.judgeShards();
    attention.judgeCopies();
    attention.judgeReplicas();
    attention.broken.forEach(attention::judgeLink);
    status.ring().nodes().forEach(attention::judgeReach);
    for (NodeReport node : status.answered()) {
      attention.judgeDisk(node.nodeId(), node.figures().disk());
      attention.judgeCertificate(node.nodeId(), node.figures().certificate(), node.figures().timeMs());
      attention.judgeTroubles(node.nodeId(), node.figures().troubles());
      StallFigures stalls = stallsOf(node.figures().lags());
      attention.judgeStalls(node.nodeId(), stalls);
      if (stalls.noTurns() == null) { // otherwise the turns of healthy services are long too
        attention.judgeTurns(node.nodeId(), node.figures().openTurns());
      }
      attention.judgeLags(node.nodeId(), node.figures().lags());
      attention.judgeSends(node.nodeId(), node.figures().application());
    }
    status.unkeptViews().forEach(attention::judgeUnkept);
    status.laggingViews().forEach(view ->
        attention.judgeView(view.node(), new KeeperLag(view.name(), 0, 0, view.lag().toMillis())));
    attention.judgeBackups(status.backup());
    if (status.backup().log() != null) {
      attention.judgeLog(status.backup().log(), status.backup().running());
    }
    attention.judgeAbandoned(status.split().abandoned());
    status.taskSettings().byName().forEach(attention::judgeSetting);
    return attention.concerns.stream()
        .sorted(Comparator.comparing((Concern each) -> !each.critical()).thenComparing(Concern::kind))
        .limit(MAX_CONCERNS).toList();
  }

  private void judgeShards() {
    String self = status.nodeId();
    Map<List<String>, List<Integer>> byMissing = new LinkedHashMap<>();
    Map<String, List<Integer>> byUnreachedLeader = new TreeMap<>();
    List<Integer> leaderless = new ArrayList<>();
    for (ShardInfo shard : status.ring().shards()) {
      List<String> missing = shard.replicas().stream()
          .filter(nodeId -> status.unreachable().contains(nodeId) && !links.runs(nodeId)).sorted().toList();
      boolean lacksLeader = shard.leader() == null || status.unreachable().contains(shard.leader());
      if (lacksLeader && links.unreachedLeaderOf(shard.shard()) != null) {
        byUnreachedLeader.computeIfAbsent(links.unreachedLeaderOf(shard.shard()), any -> new ArrayList<>())
            .add(shard.shard());
      } else if (2 * missing.size() >= shard.replicas().size()) {
        byMissing.computeIfAbsent(missing, any -> new ArrayList<>()).add(shard.shard());
      } else if (lacksLeader) {
        leaderless.add(shard.shard());
      }
    }
    byMissing.forEach((missing, shards) -> ofShards(Kind.NO_MAJORITY, true, null, shards,
        have(shards) + " no majority that " + self + " can reach, and cannot be read or written through " + self + ": "
            + listed(missing) + " cannot be reached. " + (missing.size() == 1
                ? "If that node runs, repair the network; otherwise start it."
                : "If these nodes run, repair the network; otherwise start them.")));
    byUnreachedLeader.forEach((leader, shards) -> ofShards(Kind.LINK, true, leader, shards, have(shards) + " the "
        + "leader " + leader + ", which " + self + " cannot reach, so calls through " + self + " fail there. Other "
        + "nodes reach that leader. If this lasts, check the network between the two."));
    if (!leaderless.isEmpty()) {
      ofShards(Kind.NO_LEADER, true, null, leaderless, have(leaderless) + " no leader that " + self + " can reach. An "
          + "election takes a few seconds; if this lasts, read the logs of the replicas' nodes.");
    }
  }

  /** A copy on a node that is down counts here, since that node has its own concern. */
  private void judgeCopies() {
    int wanted = status.wantedCopies();
    Map<Integer, List<Integer>> byCopies = new TreeMap<>();
    status.ring().shards().stream().filter(shard -> shard.replicas().size() < wanted)
        .forEach(shard -> byCopies.computeIfAbsent(shard.replicas().size(), any -> new ArrayList<>())
            .add(shard.shard()));
    long lacking = wanted - status.ring().nodes().stream()
        .filter(node -> node.state() != NodeState.LEFT && node.state() != NodeState.DRAINING).count();
    boolean isCut = !broken.isEmpty()
        || status.answered().stream().anyMatch(node -> !links.faultsOf(node.nodeId()).isEmpty());
    byCopies.forEach((copies, shards) -> ofShards(Kind.COPIES, false, null, shards, have(shards) + " " + copies
        + " of " + wanted + " copies. " + (lacking > 0 ? "Let " + counted(lacking, "more node", "more nodes") + " join."
            : isCut ? "The others can be made only on nodes that reach each other, so repair the network first."
            : "The cluster makes the others; if this lasts, look at the moves in \"borough shards\".")));
  }

  private void judgeReplicas() {
    Map<String, List<Integer>> silent = new TreeMap<>();
    Map<String, List<Integer>> behind = new TreeMap<>();
    for (ShardFigures shard : status.shards()) {
      for (ReplicaLag lag : shard.lags()) {
        String nodeId = lag.nodeId().text();
        if ((lag.entries() < 0 || lag.entries() >= FAR_BEHIND_ENTRIES) && !status.unreachable().contains(nodeId)) {
          (lag.entries() < 0 ? silent : behind).computeIfAbsent(nodeId, any -> new ArrayList<>())
              .add(shard.shard().number());
        }
      }
    }
    silent.forEach((nodeId, shards) -> ofShards(Kind.REPLICA, false, nodeId, shards, have(shards) + " a replica on "
        + nodeId + " that does not answer its leader. If this lasts, check that node's log, disk and Raft port."));
    behind.forEach((nodeId, shards) -> ofShards(Kind.REPLICA, false, nodeId, shards, have(shards) + " a replica on "
        + nodeId + " that is far behind. If it does not catch up, check that node's disk and network."));
  }

  private void judgeLink(Links.Broken link) {
    String nodeId = link.to().nodeId().text();
    ofNode(Kind.LINK, false, nodeId, (link.from().size() == 1 ? "Node " : "Nodes ") + listed(link.from())
        + " cannot reach node " + nodeId + " " + link.to().where() + ", although " + nodeId + " runs. Check the "
        + "firewall and the network between them, and the address that " + nodeId + " announces: "
        + link.to().settings() + ".");
  }

  private void judgeReach(NodeInfo node) {
    links.faultsOf(node.nodeId()).forEach(fault -> ofNode(Kind.ADDRESS, false, node.nodeId(), fault));
    if (status.unreachable().contains(node.nodeId())) {
      judgeUnreachable(node.nodeId(), node.host());
    } else if (node.state() == NodeState.DOWN) {
      ofNode(Kind.NODE_DOWN, false, node.nodeId(), "Node " + node.nodeId() + " answers, but the ring has it as DOWN. "
          + "If this lasts, check its log and its network.");
    }
  }

  private void judgeUnreachable(String nodeId, String host) {
    String self = status.nodeId();
    if (!links.runs(nodeId)) {
      UnreachedNode ports = links.portsOf(nodeId);
      ofNode(Kind.NODE_DOWN, false, nodeId, "Node " + nodeId + " " + (ports == null ? "at " + host : ports.where())
          + " cannot be reached from " + self + ". If it runs, repair the network. Otherwise start it, or take it out "
          + "of the cluster if it will not return.");
    } else if (broken.stream().noneMatch(link -> link.to().nodeId().text().equals(nodeId)
        && link.from().contains(self))) {
      ofNode(Kind.NODE_DOWN, false, nodeId, "Node " + nodeId + " at " + host + " has just answered "
          + (links.hasReported(nodeId) ? "another node" : "Raft") + ", but does not answer the messages of " + self
          + ". If this lasts, check its load and its network.");
    } else {
      ofNode(Kind.NODE_DOWN, false, nodeId, "Node " + nodeId + " at " + host + " runs, but cannot be reached from "
          + self + ". Repair the link between the two.");
    }
  }

  /** Warns a tenth of the disk before writes are refused, and at the latest at twice the bound. */
  private void judgeDisk(String nodeId, DiskFigures disk) {
    String free = "The disk of " + nodeId + " has " + size(disk.freeBytes()) + " of " + size(disk.totalBytes())
        + " free";
    if (disk.freeBytes() < disk.minFreeBytes()) {
      ofNode(Kind.DISK, true, nodeId, free + ", less than storage.minFreeBytes, so the node takes only removals. "
          + "Free some space, or enlarge the disk.");
    } else if (disk.freeBytes() - disk.minFreeBytes() < Math.max(disk.minFreeBytes(), disk.totalBytes() / 10)) {
      ofNode(Kind.DISK, false, nodeId, free + ". Free some space, enlarge the disk or add a node before it is full.");
    }
  }

  /** Warns in the last quarter of a short life, because tools renew a certificate when a third is left. */
  private void judgeCertificate(String nodeId, CertificateFigures certificate, long nowMs) {
    if (certificate == null) {
      return;
    }
    long leftMs = certificate.expiresMs() - nowMs;
    long warningMs = Math.min(CERTIFICATE_WARNING_MS, certificate.lifetimeMs() / 4);
    if (leftMs < warningMs) {
      ofNode(Kind.CERTIFICATE, leftMs < warningMs / 10, nodeId, "The certificate of " + nodeId + ", or one that has "
          + "signed it, " + (leftMs <= 0 ? "has expired" : "expires in " + duration(leftMs)) + ". Renew it, or other "
          + "nodes and clients will refuse the node; on the event bus the node needs a restart too.");
    }
  }

  private void judgeTroubles(String nodeId, Troubles troubles) {
    String remedy = ". Finish the roll, or go back with a higher version; that node's log names the versions.";
    ofPartitions(Kind.VERSION, nodeId, troubles.refusedVersions(), "partition waits for another version",
        "partitions wait for another version", remedy);
    ofPartitions(Kind.MIGRATION, nodeId, troubles.failedMigrations(), "partition is not migrated",
        "partitions are not migrated", ". That node's log says whether the migration fails, waits or outlasts calls.");
    ofPartitions(Kind.BLOCKED_RUN, nodeId, troubles.blockedRuns(), "run of a workflow is blocked",
        "runs of workflows are blocked", ". \"borough steps\" says why; repair the cause, and retry.");
    ofPartitions(Kind.DEAD_LETTER, nodeId, troubles.deadLetters(), "dead letter waits", "dead letters wait",
        ". Retry or drop each; \"borough outbox\" lists them.");
    ofPartitions(Kind.STUCK_MESSAGE, nodeId, troubles.stuckQueues(), "queue of messages is stuck",
        "queues of messages are stuck", ". Repair the receiver; \"borough outbox\" says why it fails.");
    boolean hasBlockedRuns = troubles.blockedRuns() != null && troubles.blockedRuns().count() > 0;
    ofPartitions(Kind.STUCK_TIMER, nodeId, troubles.stuckTimers(), "timer keeps failing", "timers keep failing",
        (hasBlockedRuns ? ". Each blocked run has such a timer. For any other, repair" : ". Repair")
            + " the actor; the log and \"borough timers\" say why it fails.");
    ofPartitions(Kind.STUCK_TASK, nodeId, troubles.stuckTasks(), "task keeps failing", "tasks keep failing",
        ". Repair the cause or cancel the task; \"borough tasks\" says why it fails.");
    ofPartitions(Kind.CONFLICTS, nodeId, troubles.failedTransactions(), "transaction has failed by conflicts",
        "transactions have failed by conflicts", ". Send less, shorten the functions, or move the keys into a "
            + "service; \"borough hot --conflicts\" shows the partitions.");
    ofCount(Kind.STUCK_TASK, false, nodeId, troubles.unregisteredTasks(), "task has no function",
        "tasks have no function", ". Register every task's function on every node.");
    ofCount(Kind.STUCK_VIEW, false, nodeId, troubles.stuckViews(), "view is stuck", "views are stuck",
        ". Repair the view's function; GET /views says why it fails.");
    ofCount(Kind.REPLICA, true, nodeId, troubles.differingReplicas(), "replica differs from its leader",
        "replicas differ from their leader", ". That node's log names the replica; check its memory and disk.");
    ofCount(Kind.DISK, false, nodeId, troubles.damagedStores(), "store had a damaged file",
        "stores had damaged files", " since the node started. Check its disk; the log names the files.");
  }

  /** A node of an earlier version reports none. */
  private static StallFigures stallsOf(LagFigures lags) {
    return lags == null || lags.stalls() == null ? StallFigures.NONE : lags.stalls();
  }

  private void judgeStalls(String nodeId, StallFigures stalls) {
    if (stalls.noTurns() != null) {
      List<HeldThread> causes = stalls.threads().stream().filter(HeldThread::stopsNode).toList();
      ofThreads(Kind.NO_TURNS, true, nodeId, causes, "Node " + nodeId + " cannot run turns: " + stalls.noTurns() + ". "
          + causes.stream().map(each -> each.describe() + ". ").distinct().collect(Collectors.joining())
          + "Move such work into a blocking task. If it does not end, restart the node.");
    }
    stalls.threads().stream().filter(each -> !each.stopsNode()).forEach(each -> ofThreads(Kind.HELD_THREAD, false,
        nodeId, List.of(each), "On " + nodeId + ", " + each.describe() + ". Move slow work into a blocking task; that "
            + "node's log has the stack."));
  }

  private void ofThreads(Kind kind, boolean critical, String nodeId, List<HeldThread> threads, String message) {
    concerns.add(new Concern(kind, critical, message, nodeId, List.of(),
        Affected.named(threads.stream().map(HeldThread::partition).filter(Objects::nonNull))));
  }

  private void judgeTurns(String nodeId, List<OpenTurn> turns) {
    List<OpenTurn> old = turns.stream().filter(turn -> turn.ageMs() >= LONG_TURN_MS).toList();
    if (!old.isEmpty()) {
      concerns.add(new Concern(Kind.LONG_TURN, false, "The oldest turn on " + nodeId + " has been open for "
          + duration(old.get(0).ageMs()) + ", and blocks its partition. Move slow work into a task.", nodeId,
          List.of(), old.stream().map(OpenTurn::partition).toList()));
    }
  }

  private void judgeLags(String nodeId, LagFigures lags) {
    if (lags == null) { // a node of an earlier version
      return;
    }
    judgeWork(nodeId, lags.work());
    lags.views().forEach(view -> judgeView(nodeId, view));
    lags.threads().forEach(thread -> judgeThread(nodeId, thread));
    if (lags.refusals() > 0) {
      ofNode(Kind.OVERLOAD, false, nodeId, "Node " + nodeId + " is overloaded, and has refused " + lags.refusals()
          + " calls in the last minute. Send less, make the turns faster or add nodes; the callers' errors name the "
          + "limit, and \"borough hot\" the busiest partitions.");
    }
    if (lags.clockAheadMs() != 0) {
      ofNode(Kind.CLOCK, false, nodeId, "The clock of " + nodeId + " is " + duration(Math.abs(lags.clockAheadMs()))
          + (lags.clockAheadMs() > 0 ? " ahead of" : " behind") + " the other nodes' clocks. Check NTP on that node, "
          + "or a failure of another node can delay timers and refuse writes.");
    }
  }

  /** Each node has one item, so that many addresses do not displace other concerns. */
  private void judgeSends(String nodeId, ApplicationFigures application) {
    if (application == null || application.losses().isEmpty()) { // a node of an earlier version reports none
      return;
    }
    List<SendLoss> losses = application.losses();
    SendLoss last = losses.get(0);
    ofNode(Kind.LOST_SENDS, false, nodeId, "Node " + nodeId + " has lost "
        + counted(losses.stream().mapToLong(SendLoss::count).sum(), "send", "sends")
        + (losses.size() == 1 ? " to the address " : " to the addresses ")
        + listed(losses.stream().map(SendLoss::address).toList()) + ", the last one " + duration(last.ageMs())
        + " ago with " + last.code() + ". That node's log names partitions and causes. Repair the cause, and send "
        + "again what is missing; a sender that must know the outcome needs a request or Borough.sender.");
  }

  private void judgeThread(String nodeId, BusyThread thread) {
    ofNode(Kind.BUSY_THREAD, false, nodeId, "One thread limits " + nodeId + ": it uses " + thread.percent() + " % of a "
        + "processor while other processors are idle. It runs "
        + listed(thread.works().stream().map(Attention::described).toList()) + ". "
        + thread.works().stream().map(Attention::remedy).distinct().collect(Collectors.joining(" ")));
  }

  private static String described(ThreadWork work) {
    return switch (work.kind()) {
      case ThreadWork.NODE -> "the node's " + work.name();
      case ThreadWork.APPLIER -> "the writes of shard " + work.name();
      default -> "the " + work.kind() + (work.name().isEmpty() ? " without a pattern" : " of " + work.name());
    };
  }

  private static String remedy(ThreadWork work) {
    return switch (work.kind()) {
      case ThreadWork.ACTORS -> "Give the actors more threads by ActorOptions.setInstances or --actor-instances, "
          + "unless \"borough hot\" shows that one partition has most of the calls.";
      case ThreadWork.FUNCTIONS -> "Functions have one thread, so deploy them as actors with "
          + "ActorOptions.setInstances.";
      case ThreadWork.HANDLERS -> "Deploy the handlers as verticles with a higher DeploymentOptions.setInstances.";
      case ThreadWork.APPLIER -> "Divide the shard by \"borough split\", unless \"borough hot\" shows that one "
          + "partition has most of the writes.";
      default -> "Add nodes, because each part of a node has one thread.";
    };
  }

  private void judgeWork(String nodeId, LateWork late) {
    ofDelay(Kind.LATE_TIMER, nodeId, late.timersMs(), "timer", "Make the timers' turns faster, spread their times or "
        + "add nodes; \"borough hot\" shows the busiest partitions.");
    ofDelay(Kind.BACKLOG, nodeId, late.messagesMs(), "message", "Its receiver fails, or is slower than its "
        + "senders; \"borough outbox --all\" lists the senders.");
    ofDelay(Kind.BACKLOG, nodeId, late.delayedMs(), "delayed message", "More become due than the shard can queue. "
        + "Spread their times, or add nodes.");
    ofDelay(Kind.BACKLOG, nodeId, late.tasksMs(), "task " + late.task(), "Raise its maxRunning or its limits, make "
        + "its function faster, or repair what it calls; \"borough task-limits\" shows how many wait.");
    ofDelay(Kind.BACKLOG, nodeId, late.resultsMs(), "result of a task", "Make the turns that take the results "
        + "faster, or start fewer tasks in one partition.");
    ofDelay(Kind.BACKLOG, nodeId, late.expiryMs(), "expired entry", "Entries expire faster than the shard removes "
        + "them. Spread their times to live, or add nodes.");
  }

  private void ofDelay(Kind kind, String nodeId, long lateMs, String work, String remedy) {
    if (lateMs > 0) {
      ofNode(kind, false, nodeId, "The oldest " + work + " on " + nodeId + " has waited for " + duration(lateMs) + ". "
          + remedy);
    }
  }

  private void judgeView(String nodeId, KeeperLag view) {
    String rest;
    if (view.builds() > 0) {
      rest = "was built " + view.builds() + " times in a row, because the changes that it lacks leave the history. "
          + "Raise feed.historyBytes, or make the view's function faster.";
    } else if (view.buildingMs() > 0) {
      rest = "has been building for " + duration(view.buildingMs()) + ", and has no current rows until that ends. If "
          + "its data is small, read that node's log and make the view's function faster.";
    } else {
      rest = "is " + duration(view.lagMs()) + " behind. Make the view's function faster, or write less to its "
          + "partitions; GET /views shows its state.";
    }
    concerns.add(new Concern(Kind.LAGGING_VIEW, false, "A view that " + nodeId + " keeps " + rest, nodeId, List.of(),
        List.of(Views.partitionOf(view.name()))));
  }

  private void judgeUnkept(ViewInfo view) {
    concerns.add(new Concern(Kind.UNKEPT_VIEW, false, "No running node keeps a view, so its rows do not change: none "
        + "has declared its version " + view.version() + ". Start one that does, declare the view with a higher "
        + "version, or remove the view.", null, List.of(), List.of(Views.partitionOf(view.name()))));
  }

  private void judgeBackups(BackupAge backup) {
    if (status.ring().resting()) {
      ofNode(Kind.RESTING, false, null, "The cluster was restored, and its timers, messages and tasks wait. "
          + "Run \"borough resume\" when they may go on.");
    }
    if (backup.failed()) {
      ofNode(Kind.BACKUP, false, null, "The last backup has failed. \"borough backups\" says why; repair the cause "
          + "and start another.");
    } else if (backup.configured() && backup.ageMs() < 0 && !backup.running()) {
      ofNode(Kind.BACKUP, false, null, "The cluster has a target for backups, but no backup. Start one.");
    } else if (backup.everyMs() > 0 && backup.ageMs() / 2 > backup.everyMs()) {
      ofNode(Kind.BACKUP, false, null, "The last backup began " + duration(backup.ageMs()) + " ago, more than twice "
          + "backup.everyMs. \"borough backups\" shows how far the next one is.");
    } else if (backup.cleanupFailed()) {
      ofNode(Kind.BACKUP, false, null, "Old backups or their files cannot be deleted, so the target grows. "
          + "\"borough backups\" says why; repair the cause and start a backup.");
    }
  }

  private void judgeLog(ClusterStatus.LogAge log, boolean isBackingUp) {
    if (log.failed()) {
      ofNode(Kind.BACKUP, false, null, "The last backup of the log has failed. Erasures and the balancing of replicas "
          + "may wait until one succeeds. If a shard has no majority, erasures in other shards go on after 90 seconds "
          + "and leave a gap. \"borough backups\" says why it has failed; repair the cause.");
    } else if (log.ageMs() < 0) {
      ofNode(Kind.BACKUP, false, null, isBackingUp
          ? "The log has no base: the newest writes cannot be restored until the running backup is complete."
          : "The log is not backed up yet. That needs a complete backup, and backup.logEveryMs on every node.");
    } else if (log.ageMs() > 2 * log.everyMs() + LOG_UPLOAD_MS) {
      ofNode(Kind.BACKUP, false, null, "The last backup of the log began " + duration(log.ageMs()) + " ago. The "
          + "target or backup.bytesPerSecond may be too slow for the writes.");
    }
  }

  private void judgeAbandoned(RingSplit split) {
    if (split != null) {
      ofShards(Kind.SPLIT, false, null, List.of(split.parent().number()), "The split of shard " + split.parent()
          + " was abandoned, and nothing is lost. Repair the cause if it lasts: " + split.failure());
    }
  }

  private void judgeSetting(String name, Setting setting) {
    Limits limits = setting.limits();
    StringJoiner set = new StringJoiner(", and ");
    if (setting.paused()) {
      set.add("paused");
    }
    if (limits.rate() > 0) {
      set.add("limited to " + counted(limits.rate(), "attempt", "attempts") + " in " + limits.per().toMillis() + " ms");
    }
    if (limits.running() > 0) {
      set.add("limited to " + limits.running() + " at once");
    }
    ofNode(Kind.TASK_LIMIT, false, null, "By an operator's setting the tasks " + name + " are " + set
        + ". \"borough task-limits " + name + " --reset\" removes the setting.");
  }

  private void ofNode(Kind kind, boolean critical, String nodeId, String message) {
    ofShards(kind, critical, nodeId, List.of(), message);
  }

  private void ofShards(Kind kind, boolean critical, String nodeId, List<Integer> shards, String message) {
    concerns.add(new Concern(kind, critical, message, nodeId, shards, List.of()));
  }

  private void ofCount(Kind kind, boolean critical, String nodeId, long count, String one, String many, String rest) {
    if (count > 0) {
      ofNode(kind, critical, nodeId, counted(count, one, many) + " on " + nodeId + rest);
    }
  }

  private void ofPartitions(Kind kind, String nodeId, Affected affected, String one, String many, String rest) {
    if (affected != null && affected.count() > 0) { // a node of an earlier version reports fewer kinds
      concerns.add(new Concern(kind, false, counted(affected.count(), one, many) + " on " + nodeId + rest, nodeId,
          List.of(), affected.partitions()));
    }
  }

  private static String counted(long count, String one, String many) {
    return count + " " + (count == 1 ? one : many);
  }

  private static String have(List<Integer> shards) {
    return shards.size() == 1 ? "Shard " + shards.get(0) + " has" : "Shards " + listed(shards) + " have";
  }

  private static String listed(List<?> items) {
    if (items.size() == 1) {
      return items.get(0).toString();
    }
    int first = Math.min(MAX_LISTED, items.size() - 1);
    return items.stream().limit(first).map(String::valueOf).collect(Collectors.joining(", ")) + " and "
        + (items.size() == first + 1 ? items.get(first) : items.size() - first + " more");
  }

  private static String size(long bytes) {
    return bytes < 10L << 30 ? (bytes >> 20) + " MiB" : (bytes >> 30) + " GiB";
  }

  private static String duration(long ms) {
    Duration time = Duration.ofMillis(ms);
    if (time.toDays() >= 2) {
      return time.toDays() + " days";
    } else if (time.toHours() >= 2) {
      return time.toHours() + " hours";
    }
    return time.toMinutes() >= 2 ? time.toMinutes() + " minutes" : counted(time.toSeconds(), "second", "seconds");
  }
}
