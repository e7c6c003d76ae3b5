package io.borough.verticles.simulation;

import io.borough.impl.topology.RingSplit;
import io.borough.options.BoroughOptions;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.fault.Fault;
import io.borough.verticles.simulation.fault.FaultSchedule;
import io.borough.verticles.simulation.fault.Splits;
import io.borough.verticles.simulation.loop.Trace;
import io.borough.verticles.simulation.loop.World;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.Workloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ObjIntConsumer;
import java.util.random.RandomGenerator;

/**
 * A run that has passed. Its seed has chosen the nodes, their options, the workloads and the faults.
 *
 * @param digest of the trace
 * @param faults how many of each kind have begun
 * @param splits how many have ended in each way
 */
public record RandomRun(long seed, String digest, List<String> workloads, Map<Fault, Integer> faults,
    Map<RingSplit.State, Integer> splits) {
  private static final Duration FAULTY_TIME = Duration.ofSeconds(20);
  private static final int HAND_OVERS_PER_PREEMPTION = 30;

  /** Runs a seed, or throws an {@link AssertionError} with its trace and the command that repeats it. */
  public static RandomRun of(long seed) {
    List<String> names = new ArrayList<>();
    Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
    Map<RingSplit.State, Integer> ends = new EnumMap<>(RingSplit.State.class);
    String digest = Simulation.run(SimulationTest.class.getSimpleName(), seed, cluster -> {
      World world = cluster.world();
      Random random = new Random(world.random().nextLong());
      List<Workload> workloads = Workloads.choose(random, cluster.folder().resolve("backups"));
      workloads.forEach(workload -> names.add(workload.name()));
      FaultSchedule faults = new FaultSchedule(cluster, world.fork());
      world.trace().add("run", "workloads " + names);
      world.trace().add("run", "faults " + faults);
      ends.putAll(run(cluster, workloads, faults, random).counts());
      counts.putAll(faults.counts());
    });
    return new RandomRun(seed, digest, names, counts, ends);
  }

  private static Splits run(SimulatedCluster cluster, List<Workload> workloads, FaultSchedule faults, Random random) {
    chooseOptions(cluster, cluster.world().fork());
    workloads.forEach(workload ->
        cluster.options(workload::configure).onStart(node -> workload.deploy(node.borough(), node.vertx())));
    cluster.start(random.nextInt(FaultSchedule.MIN_NODES, FaultSchedule.MAX_NODES + 1));
    Users users = new Users(cluster, random);
    workloads.forEach(workload -> workload.start(users));

    Splits splits = new Splits(cluster);
    cluster.world().preempt((cluster.world().seed() & 2) == 0 ? 0 : HAND_OVERS_PER_PREEMPTION);
    faults.runFor(FAULTY_TIME);
    cluster.world().preempt(0);
    splits.end();

    Trace trace = cluster.world().trace();
    trace.add("run", "the calm phase begins");
    CalmPhase calm = new CalmPhase(cluster);
    calm.awaitNodes();
    users.finish();
    workloads.forEach(workload -> trace.add("run", workload.name() + " holds: " + workload.verify(users)));
    calm.verify();
    return splits;
  }

  /** Chooses between usual values and small ones, with which a short run reaches the limits. */
  private static void chooseOptions(SimulatedCluster cluster, RandomGenerator random) {
    // A scan whose end was lost holds up the purge after a split, which must end within the calm phase.
    cluster.options(all -> all.getStorage().setScanIdleMs(60_000));
    Options options = new Options(cluster, random);
    options.choose("shards", BoroughOptions::setShards, 1, 2, 2, 2, 3, 3);
    options.choose("redundancy", BoroughOptions::setRedundancy, 2, 2, 2, 2, 3, 4);
    options.choose("electionTimeoutMs", (all, value) -> all.getRaft().setElectionTimeoutMs(value), 400, 1_000);
    options.choose("maxEntryCommands", (all, value) -> all.getRaft().setMaxEntryCommands(value), 1, 3, 4_096, 4_096);
    options.choose("maxQueuedCommands", (all, value) -> all.getRaft().setMaxQueuedCommands(value), 16, 16_384, 16_384);
    options.choose("auditMs", (all, value) -> all.getRaft().setAuditMs(value), 3_000, 30_000);
    options.choose("idleTimeoutMs", (all, value) -> all.getStream().setIdleTimeoutMs(value), 4_000, 10_000);
    options.choose("downAfterMs", (all, value) -> all.getPlacement().setDownAfterMs(value), 1_500, 10_000);
    options.choose("replaceAfterMs / downAfterMs",
        (all, value) -> all.getPlacement().setReplaceAfterMs(value * all.getPlacement().getDownAfterMs()), 1, 30);
  }

  private record Options(SimulatedCluster cluster, RandomGenerator random) {
    void choose(String name, ObjIntConsumer<BoroughOptions> setter, int... values) {
      int value = values[random.nextInt(values.length)];
      cluster.options(all -> setter.accept(all, value));
      cluster.world().trace().add("option", name + " = " + value);
    }
  }

  public int faultCount() {
    return faults.values().stream().mapToInt(Integer::intValue).sum();
  }

  @Override
  public String toString() {
    return "seed " + seed + ": " + workloads + ", " + faultCount() + " faults, splits " + splits + ", trace " + digest;
  }
}
