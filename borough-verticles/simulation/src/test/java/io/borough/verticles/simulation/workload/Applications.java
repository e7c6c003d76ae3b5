package io.borough.verticles.simulation.workload;

import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The workloads of one run on their cluster, each with its own users. */
public final class Applications {
  private static final int CLIENTS = 2;

  private final SimulatedCluster cluster;
  private final Map<Workload, Users> users = new LinkedHashMap<>();

  /** Gives the workloads' options and code to a cluster that has not started. */
  public Applications(SimulatedCluster cluster, List<Workload> workloads) {
    this.cluster = cluster;
    if (workloads.stream().anyMatch(Workload::needsBackups) || cluster.world().choices().isOn("backups", 0.3)) {
      cluster.options(this::backUp);
    }
    for (Workload workload : workloads) {
      users.put(workload, new Users(cluster, workload.name()));
      workload.prepare(users.get(workload));
      cluster.options(workload::configure).onStart(node -> workload.deploy(node.borough(), node.vertx()));
    }
  }

  private void backUp(BoroughOptions options) {
    if (options.getRole() != Role.CLIENT) {
      options.getBackup().setTo(cluster.folder().resolve(Users.BACKUPS).toString()).setKeep(3).setLogEveryMs(3_000);
    }
  }

  /** Adds clients to the cluster, which has started, and begins the calls. */
  public void start() {
    List<SimulatedNode> clients = Stream.generate(cluster::addClient).limit(CLIENTS).toList();
    clients.forEach(client -> cluster.await(client.started()));
    users.forEach(Workload::start);
  }

  /** Ends the calls, once the faults have ended, and checks each workload's invariants. */
  public void verify() {
    users.values().forEach(Users::calm);
    users.values().forEach(Users::finish);
    users.forEach((workload, its) -> cluster.world().trace().add("run", workload.name() + " holds: "
        + workload.verify(its)));
  }
}
