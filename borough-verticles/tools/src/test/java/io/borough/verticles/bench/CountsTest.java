package io.borough.verticles.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.bench.ThreadCounter.Use;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@UnitTest
class CountsTest {
  @Test
  void threadsAreSummedByTheirKindsAndCompilersAreInNoTotal() {
    List<Use> threads = List.of(
        new Use("n1@group-1-StateMachineUpdater", 30_000, 10, 0),
        new Use("n1@group-2-StateMachineUpdater", 30_000, 20, 0),
        new Use("vert.x-eventloop-thread-0", 40_000, 5, 0),
        new Use("vert.x-eventloop-thread-0", 0, 0, 1_000),
        new Use("C2 CompilerThread0", 900_000, 70, 0));

    assertThat(new Counts(Use.decode(Use.encode(threads)), 6, 30, 45).per(10)).isEqualTo(new JsonObject("""
        {"cpuMicros": 10.0, "wakeUps": 3.5, "allocatedBytes": 100.0, "appliedEntries": 0.6, "commandsPerEntry": 5.0,
         "writtenRecords": 4.5, "busiestThread": {"kind": "event loop 0", "cpuMicros": 4.0}, "kinds": [
          {"kind": "applier", "cpuMicros": 6.0, "wakeUps": 3.0, "allocatedBytes": 0.0},
          {"kind": "compilers", "cpuMicros": 90.0, "wakeUps": 7.0, "allocatedBytes": 0.0},
          {"kind": "event loop 0", "cpuMicros": 4.0, "wakeUps": 0.5, "allocatedBytes": 100.0}]}"""));
  }

  @Test
  void aSystemWithoutProcHasNoTimesAndSaysSo(@TempDir Path folder) {
    ThreadCounter counter = new ThreadCounter(folder.resolve("absent"));
    counter.begin();

    JsonObject counts = new Counts(counter.end(), 0, 0, 0).per(1);

    assertThat(counts.getString("missing")).contains("/proc");
    assertThat(counts.getDouble("allocatedBytes")).isPositive();
    assertThat(counts.encode()).doesNotContain("cpuMicros", "wakeUps");
  }
}
