package io.borough.verticles.simulation;

import static io.borough.impl.invariant.Invariants.broken;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.BrokenInvariants;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The checks that every run shares can fail, and a failure says how to repeat it. */
@NodeTest
class FailedRunsTest {
  private static final Buffer KEY = Buffer.buffer("k");

  @Test
  void anErrorInALogFailsWithTheCommandAndTheTrace() {
    assertThatThrownBy(() -> Simulation.run(cluster -> {
      cluster.start(1).node(0).life().execute(() ->
          EscapingLogger.of(FailedRunsTest.class).error("{} is broken", cluster.node(0).nodeId()));
    })).hasMessageContainingAll("-Dtest=FailedRunsTest ", "-Dborough.seed=" + Seeds.forTest() + " ")
        .hasMessageFindingMatch("\\d\\.\\d{6} n1 +ERROR FailedRunsTest: n1 is broken");
  }

  @Test
  void theFirstBrokenInvariantIsReportedInPlaceOfItsConsequences() {
    BrokenInvariants.during(() -> assertThatThrownBy(() -> Simulation.run(cluster -> {
      Future.succeededFuture().map(any -> broken("the cause")).otherwise(swallowed -> broken("a consequence"));
      throw new IllegalStateException("another consequence");
    })).hasMessageContaining("-Dborough.seed=" + Seeds.forTest() + " ")
        .cause().hasMessageContaining("the cause (FailedRunsTest.java:"));
  }

  @Test
  void memoryThatIsNotReleasedFailsTheCalmPhase() {
    assertThatThrownBy(() -> Simulation.run(cluster -> {
      cluster.start(1).node(0).messenger().budget().account(1).reserve(7);
      new CalmPhase(cluster).verify();
    })).hasMessageContaining("n1 has reserved 7 bytes");
  }

  @Test
  void aReplicaThatHasLostAWriteFailsTheCalmPhase() {
    assertThatThrownBy(() -> Simulation.run(cluster -> {
      SimulatedNode node = cluster.start(3).node(0);
      new CalmPhase(cluster).verify(); // the checkpoint must have the shard's arc
      ShardStore store = node.shards().replicas().of(cluster.ring().shardOf("p").groupId()).store();
      Path earlier = cluster.folder().resolve("earlier");
      store.checkpoint(earlier);
      cluster.await(node.call(borough -> borough.partition("p").put(KEY, KEY)));
      new CalmPhase(cluster).verify();
      cluster.world().trace().add("run", "n1 loses the write");
      long term = store.appliedTerm();
      long index = store.appliedIndex();
      store.install(earlier);
      store.passOver(term, index);
      new CalmPhase(cluster).verify();
    })).hasMessageContainingAll("n1 loses the write", "differ: only");
  }
}
