package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.testing.SmokeTest;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.Workloads;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The default seeds, which are the same in every build. {@code -Dborough.seed} runs another one in their place. */
@NodeTest
@SmokeTest
class SimulationTest {
  /** Each has several shards, most kinds of faults, and the two workloads that {@link MutationTest} needs. */
  static final List<Long> SEEDS = List.of(380L, 409L, 54_396L);

  @Test
  void everyInvariantHoldsUnderFaults() {
    if (Seeds.isRepetition()) {
      System.out.println(RandomRun.of(Seeds.forTest()));
      return;
    }
    List<RandomRun> runs = SEEDS.stream().map(RandomRun::of).toList();
    runs.forEach(System.out::println);
    assertThat(runs).flatMap(RandomRun::workloads).as("the workloads of the default seeds")
        .containsAll(Workloads.all(Path.of("unused")).stream().map(Workload::name).toList());
  }
}
