package io.borough.verticles.simulation.workload;

import io.borough.options.Role;
import io.borough.verticles.simulation.CalmPhase;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.fault.Splits;
import io.borough.verticles.simulation.loop.Choices;
import io.borough.verticles.simulation.workload.backup.Backups;
import io.borough.verticles.simulation.workload.backup.RestorePoint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** The workloads of one run on their cluster, each with its own users. */
public final class Applications {
  private static final int CLIENTS = 2;

  private final SimulatedCluster cluster;
  private final Map<Workload, Users> users = new LinkedHashMap<>();
  private boolean hasLog;

  /** Gives the workloads' options and code to a cluster that has not started. */
  public Applications(SimulatedCluster cluster, List<Workload> workloads) {
    this.cluster = cluster;
    if (workloads.stream().anyMatch(Workload::needsBackups) || cluster.world().choices().isOn("backups", 0.3)) {
      backUp(workloads.stream().anyMatch(each -> each.needsBackups() && !(each instanceof Backups)));
    }
    for (Workload workload : workloads) {
      users.put(workload, new Users(cluster, workload.name()));
      workload.prepare(users.get(workload));
      cluster.options(workload::configure).onStart(node -> workload.deploy(node.borough(), node.vertx()));
    }
  }

  /** Chooses the options of backups. Workloads that read the past get a log, and several backups. */
  private void backUp(boolean needsPast) {
    Choices choices = cluster.world().choices();
    int keep = choices.oneOf("option backup.keep", needsPast ? List.of(3, 7) : List.of(1, 2, 2, 3));
    int logEveryMs = choices.oneOf("option backup.logEveryMs", List.of(needsPast ? 3_000 : 0, 1_000, 2_000, 3_000));
    int everyMs = choices.oneOf("option backup.everyMs", List.of(0, 0, needsPast ? 0 : 5_000));
    cluster.world().trace().add("option", "keep = " + keep + ", logEveryMs = " + logEveryMs + ", everyMs = " + everyMs);
    hasLog = logEveryMs > 0;
    cluster.logs().setKeepsPurged(needsPast || choices.isOn("purged entries are kept", 0.6));
    cluster.options(options -> {
      if (options.getRole() != Role.CLIENT) {
        options.getBackup().setTo(cluster.folder().resolve(Users.BACKUPS).toString()).setKeep(keep)
            .setLogEveryMs(logEveryMs).setEveryMs(everyMs);
      }
    });
  }

  /** Adds clients to the cluster, which has started, and begins the calls. */
  public void start() {
    List<SimulatedNode> clients = Stream.generate(cluster::addClient).limit(CLIENTS).toList();
    clients.forEach(client -> cluster.await(client.started()));
    users.forEach(Workload::startAlone);
    users.forEach(Workload::start);
  }

  /** Ends the calls, once the faults have ended, and checks each workload's invariants. */
  public void verify() {
    cluster.logs().setKeepsPurged(true);
    users.values().forEach(Users::calm);
    users.values().forEach(Users::finish);
    users.forEach(Workload::finish);
    Splits.awaitAutomatic(cluster);
    if (hasLog) {
      cluster.runUntil("the backup of the log", () -> cluster.ring().moments().hasBase(cluster.ring().backups())
          && !cluster.ring().moments().ended().hasFailed());
    }
    users.forEach((workload, its) -> cluster.world().trace().add("run", workload.name() + " holds: "
        + workload.verify(its)));
  }

  /**
   * Replaces the cluster by one that is restored from its backups, and has the workloads check that. A restore costs
   * time, so a run makes one only by chance, unless a workload needs backups.
   */
  public void verifyRestore() {
    Choices choices = cluster.world().choices();
    boolean isWanted = users.keySet().stream().anyMatch(Workload::needsBackups) || choices.isOn("a restore", 0.6);
    Path folder = cluster.folder().resolve(Users.BACKUPS);
    if (!isWanted || Files.notExists(folder)) {
      return;
    }
    SimulatedCluster next = cluster.replace();
    RestorePoint point = RestorePoint.restore(cluster, folder, next.firstDataFolder());
    if (point == null) {
      return;
    }
    next.start(choices.oneOf("restored nodes", List.of(1, 1, 1, 2, 3)));
    next.await(next.addClient().started());
    CalmPhase calm = new CalmPhase(next);
    AtomicLong resumedMs = new AtomicLong();
    Map<Workload, Restored> restored = new LinkedHashMap<>();
    users.keySet().forEach(each -> restored.put(each,
        new Restored(new Users(next, "restored " + each.name()), point.fromMs(), point.toMs(), resumedMs::get)));
    restored.values().forEach(each -> each.users().calm());
    restored.forEach(Workload::verifyResting);
    cluster.world().trace().add("run", "the restored cluster is resumed");
    next.await(next.clients().get(0).call(node -> node.admin().resume()));
    resumedMs.set(cluster.world().nowMs());
    restored.forEach(Workload::verifyResumed);
    calm.verify();
    calm.verifyNoMarks();
    calm.verifyNoLeaks();
  }
}
