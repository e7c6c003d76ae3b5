package io.borough.verticles.simulation.drill;

import io.borough.Payload;
import io.borough.impl.probe.Probes;
import io.borough.testing.FunctionHandler;
import io.borough.verticles.backup.PaceWalk;
import io.borough.verticles.shard.monitor.MonitorWalk;
import io.borough.verticles.simulation.CalmPhase;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.loop.Choices;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A run without workloads, in which a quiet cluster meets one fault after another. Overlapping faults excuse nearly
 * every delay and refusal. Here nothing does, so each step has one right outcome, and a least and a greatest duration.
 */
public final class Drills {
  private static final String ONLY = System.getProperty("borough.workloads");
  private static final List<Consumer<Stage>> ALL = List.of(
      ReplicaDrills::reopen, // first, since the pauses grow with every failure
      StatusDrills::figures,
      StatusDrills::busyPartitions,
      StatusDrills::lostLeadership,
      StatusDrills::wrongClock,
      ReadDrills::silentVoter,
      ReadDrills::deposedLeader,
      ReadDrills::slowStore,
      LeaderDrills::transfer,
      LeaderDrills::openRequest,
      LeaderDrills::busCut,
      LeaderDrills::brokenLink,
      LeaderDrills::stop,
      ReplicaDrills::lateMessages,
      ReplicaDrills::hangingDisk,
      DiskDrills::fullFollowers,
      DiskDrills::fullLeader,
      ReplicaDrills::divergence,
      BackupDrills::withoutTarget,
      BackupDrills::lateMessages,
      BackupDrills::sources,
      SplitDrills::abandoned,
      SplitDrills::committed);

  private Drills() {}

  /** Returns whether a seed runs the drills. With {@code -Dborough.workloads=Drills} every seed does. */
  public static boolean areChosen(Choices choices) {
    return ONLY == null ? choices.isOn("drills", 0.08) : ONLY.equals("Drills");
  }

  /** Starts a cluster, and runs all drills in it. */
  public static void run(SimulatedCluster cluster) {
    Choices choices = cluster.world().choices();
    MonitorWalk.run(choices.of("the walk of monitors"));
    new PaceWalk().run(choices.of("the walk of a pace"));
    int nodes = choices.oneOf("the nodes of drills", List.of(3, 3, 4, 5));
    long electionMs = choices.oneOf("the election timeout of drills", List.of(400, 1_000));
    cluster.options(options -> {
      options.setShards(1).setRedundancy(nodes - 1).getStorage().setMinFreeBytes(DiskDrills.MIN_BYTES);
      options.getRaft().setElectionTimeoutMs(electionMs).setAuditMs(ReplicaDrills.AUDIT_MS)
          .setMaxQueuedCommands(ReadDrills.MAX_READS);
    }).onStart(node -> FunctionHandler.deploy(node.borough(),
        request -> node.vertx().timer(Long.parseLong(request.payload().body())).map(Payload.of(null))))
        .start(nodes);
    cluster.world().setSteady(true);
    RandomGenerator random = choices.of("drills");
    for (int drill = 0; drill < ALL.size(); drill++) {
      Stage stage = new Stage(cluster, random, electionMs);
      cluster.world().trace().add("run", "drill " + drill + " begins");
      ALL.get(drill).accept(stage);
    }
    CalmPhase calm = new CalmPhase(cluster);
    calm.verify();
    calm.verifyNoLeaks();
    Probes.reached("all drills have passed");
  }
}
