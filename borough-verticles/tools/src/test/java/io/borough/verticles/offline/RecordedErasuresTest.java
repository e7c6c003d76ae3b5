package io.borough.verticles.offline;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.testing.UnitTest;
import io.borough.verticles.backup.ErasureLedger;
import io.borough.verticles.cli.Run;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.kit.RandomMarkers;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which backups an erasure reaches when its cluster was restored or recovered. */
@UnitTest
class RecordedErasuresTest {
  private final Vertx vertx = Vertx.vertx();
  private final RandomMarkers markers = new RandomMarkers();

  @TempDir
  private Path folder;

  private ScriptedLog log;
  private ErasureLedger ledger;
  private Ring successor;

  @BeforeEach
  void restoreACluster() throws IOException {
    log = new ScriptedLog(folder);
    ledger = new ErasureLedger(vertx, Ticker.SYSTEM, new NodeId("n1"), log.target());
    for (String name : List.of("p", "q")) {
      log.write(1_000, Command.of(name, new Mutation.Put(Buffer.buffer("k"), Buffer.buffer(markers.of(name)))));
    }
    log.backup(2_000);
    successor = restore("successor");
  }

  @AfterEach
  void close() {
    ledger.close();
    log.close();
    await(vertx.close());
  }

  private Ring restore(String name) throws IOException {
    return new Restore(log.target(), log.target().log().chain(log.id()).toNewest(), bytes -> { })
        .into(folder.resolve(name), name);
  }

  private Set<String> restoredPartitions() throws IOException {
    restore("again");
    return markers.in(folder.resolve("again")).keySet();
  }

  private Ring ringOf(String clusterId) {
    return new Ring("borough", clusterId, 1, successor.nodes(), successor.shards(), List.of());
  }

  private void erase(Ring in, String partition, long timeMs) {
    List<OpenErasure> erasures = List.of(new OpenErasure(partition, true, 1L << 41, 9, timeMs, 0));
    await(ledger.begun(in, erasures));
    await(ledger.purged(in, erasures));
  }

  private Run run(String... arguments) {
    return Run.of(Stream.concat(Stream.of(arguments), Stream.of("--from", log.target().toString(), "--of-cluster",
        log.id().cluster())).toArray(String[]::new));
  }

  @Test
  void theOperatorChoosesWhetherARelativesErasureCountsAndAStrangerErasesNothing() throws IOException {
    erase(successor, "p", 3_000);
    erase(ringOf(UUID.randomUUID().toString()), "q", 3_000);
    Path without = folder.resolve("without");
    Path with = folder.resolve("with");

    assertThat(List.of(run("restore", "--data", with.toString()), run("export", "p"))).allSatisfy(run -> {
      assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCodes.FAILED);
      assertThat(run.err()).contains("1970-01-01T00:00:03Z", "--erasures-of-relatives");
    });
    assertThat(with).doesNotExist();
    assertThat(run("export", "q").out()).contains(markers.of("q"));

    assertThat(run("restore", "--data", without.toString(), "--erasures-of-relatives", "apply").exitCode()).isZero();
    assertThat(markers.in(without)).containsOnlyKeys("q");
    assertThat(run("export", "p", "--erasures-of-relatives", "apply").err()).contains("was erased at");
    assertThat(run("restore", "--data", with.toString(), "--erasures-of-relatives", "ignore").exitCode()).isZero();
    assertThat(markers.in(with)).containsOnlyKeys("p", "q");
    assertThat(run("export", "p", "--erasures-of-relatives", "ignore").out()).contains(markers.of("p"));
    assertThat(await(ledger.holders(successor)).apply(new CompleteErasure("", 0, 0, 3_000, 3_500, 0)))
        .containsExactly(log.id().toString());
  }

  @Test
  void aHistoryThatARelativesErasureWouldCutNeedsTheChoiceToo() throws IOException {
    log.write(2_500, Command.of("p", new Mutation.Put(Buffer.buffer("later"), Buffer.buffer("v"))));
    log.moment(2_600);
    erase(successor, "p", 3_000);

    assertThat(List.of(run("history", "p"), run("history", "*", "--names")))
        .allSatisfy(run -> assertThat(run.err()).contains("--erasures-of-relatives"));
    assertThat(run("history", "p", "--erasures-of-relatives", "ignore").out()).contains("later");
  }

  @Test
  void aClusterThatGoesOnKeepsWhatItsCopyHasErased() throws IOException {
    erase(successor, "p", 3_000);
    log.moment(4_000);

    assertThat(restoredPartitions()).containsExactlyInAnyOrder("p", "q");
  }

  @Test
  void anErasureReachesTheBackupsThatARecoveredRingHasForgotten() throws IOException {
    erase(ringOf(log.target().manifest(log.id()).clusterId()), "p", 3_000);
    log.target().prune(log.id(), 1);

    assertThat(restoredPartitions()).containsExactly("q");
  }
}
