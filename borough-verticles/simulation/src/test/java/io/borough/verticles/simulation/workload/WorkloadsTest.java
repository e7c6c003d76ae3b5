package io.borough.verticles.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.simulation.loop.Choices;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class WorkloadsTest {
  @Test
  void aFurtherWorkloadChangesNoSeedsChoiceOfTheOthers() {
    List<Workload> all = Workloads.all();
    int withIt = 0;
    for (long seed = 0; seed < 200; seed++) {
      List<Workload> chosen = new ArrayList<>(Workloads.choose(new Choices(seed), all));
      withIt += chosen.remove(all.get(0)) ? 1 : 0;
      assertThat(chosen).as("the other workloads of seed %d", seed)
          .isEqualTo(Workloads.choose(new Choices(seed), all.subList(1, all.size())));
    }
    assertThat(withIt).as("the seeds that have the further workload").isBetween(20, 120);
  }
}
