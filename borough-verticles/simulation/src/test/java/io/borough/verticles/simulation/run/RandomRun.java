package io.borough.verticles.simulation.run;

import io.borough.verticles.simulation.CalmPhase;
import io.borough.verticles.simulation.Simulation;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.drill.Drills;
import io.borough.verticles.simulation.fault.Fault;
import io.borough.verticles.simulation.fault.FaultSchedule;
import io.borough.verticles.simulation.fault.Splits;
import io.borough.verticles.simulation.loop.Choices;
import io.borough.verticles.simulation.loop.World;
import io.borough.verticles.simulation.workload.Applications;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.Workloads;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A run that has passed. Its seed has chosen the nodes, their options and limits, the workloads and the faults.
 *
 * @param digest of the trace
 * @param faults how many of each kind have begun
 * @param probes how often each was reached
 */
public record RandomRun(long seed, String digest, List<String> workloads, Map<Fault, Integer> faults,
    Map<String, Integer> probes) {
  private static final Duration FAULTY_TIME = Duration.ofSeconds(20);

  /** Runs a seed, or throws an {@link AssertionError} with its trace and the command that repeats it. */
  public static RandomRun of(long seed) {
    if (Walks.areAlone()) {
      String digest = Simulation.run(SimulationTest.class.getSimpleName(), seed, RandomRun::walk);
      return new RandomRun(seed, digest, List.of(), Map.of(), Map.of());
    }
    return Drills.areChosen(new Choices(seed)) ? ofDrills(seed) : ofWorkloads(seed);
  }

  private static RandomRun ofDrills(long seed) {
    Map<String, Integer> reached = new TreeMap<>();
    String digest = Simulation.run(SimulationTest.class.getSimpleName(), seed, cluster -> {
      try (RunProbes probes = new RunProbes(cluster.world())) {
        probes.keepUsual("the bytes of idle actors", "the bytes of actors with requests"); // drills count evictions
        probes.keepUsual("the failures that pause a receiver"); // and they time retries
        Drills.run(cluster);
        reached.putAll(probes.counts());
      }
    });
    return new RandomRun(seed, digest, List.of(), Map.of(), reached);
  }

  private static RandomRun ofWorkloads(long seed) {
    List<Workload> workloads = Workloads.choose(new Choices(seed), Workloads.all());
    List<String> names = workloads.stream().map(Workload::name).toList();
    Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
    Map<String, Integer> reached = new TreeMap<>();
    String digest = Simulation.run(SimulationTest.class.getSimpleName(), seed, cluster -> {
      if (Walks.precedeWorkloads()) {
        walk(cluster);
      }
      try (RunProbes probes = new RunProbes(cluster.world())) {
        FaultSchedule faults = new FaultSchedule(cluster);
        cluster.world().trace().add("run", "workloads " + names);
        cluster.world().trace().add("run", "faults " + faults);
        run(cluster, workloads, faults);
        counts.putAll(faults.counts());
        reached.putAll(probes.counts());
      }
    });
    return new RandomRun(seed, digest, names, counts, reached);
  }

  private static void walk(SimulatedCluster cluster) {
    Walks.run(cluster.world().choices(), cluster.folder().resolve("walks"));
  }

  private static void run(SimulatedCluster cluster, List<Workload> workloads, FaultSchedule faults) {
    World world = cluster.world();
    new RandomOptions(cluster).apply();
    Splits.perhapsAutomatic(cluster);
    Applications applications = new Applications(cluster, workloads);
    Random nodes = world.choices().of("nodes");
    cluster.start(world.choices().isOn("a small cluster", 0.1) ? nodes.nextInt(1, FaultSchedule.MIN_NODES)
        : nodes.nextInt(FaultSchedule.MIN_NODES, FaultSchedule.MAX_NODES + 1));
    applications.start();

    Splits splits = new Splits(cluster);
    world.preempt(world.choices().oneOf("hand-overs per preemption", List.of(0, 0, 100, 30, 30, 10)));
    cluster.logs().setFailsPurges(true);
    faults.runFor(FAULTY_TIME);
    cluster.logs().setFailsPurges(false);
    world.preempt(0);
    splits.end();

    world.trace().add("run", "the calm phase begins");
    CalmPhase calm = new CalmPhase(cluster);
    calm.awaitNodes();
    applications.verify();
    calm.verify();
    calm.verifyNoMarks();
    calm.verifyNoLeaks();
    applications.verifyRestore();
  }

  public int faultCount() {
    return faults.values().stream().mapToInt(Integer::intValue).sum();
  }

  @Override
  public String toString() {
    return "seed " + seed + ": " + workloads + ", " + faultCount() + " faults, " + probes.size() + " probes, trace "
        + digest;
  }
}
