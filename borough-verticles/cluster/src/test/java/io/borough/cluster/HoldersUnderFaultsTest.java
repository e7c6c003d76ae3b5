package io.borough.cluster;

import static io.borough.cluster.HolderProcess.GUARDED;
import static io.borough.cluster.HolderProcess.LAST;
import static io.borough.cluster.HolderProcess.REFUSED;
import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.KeyRange;
import io.borough.Payload;
import io.borough.impl.invariant.Invariants;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Holders in processes are paused beyond their lease, and killed. The guarded partition's feed shows what it took. */
@ProcessTest
class HoldersUnderFaultsTest {
  private static final List<String> JVM_FLAGS =
      List.of("-Xmx128m", "-ea:io.borough...", "-D" + Invariants.STRICT_PROPERTY + "=true");

  private final List<ForkedNode> holders = new ArrayList<>();
  private final List<Write> taken = new CopyOnWriteArrayList<>();
  private final List<Throwable> feedFailures = new CopyOnWriteArrayList<>();

  private LocalCluster cluster;

  @TempDir
  Path folder;

  private record Write(long token, long pid) {}

  @AfterEach
  void close() {
    ForkedNode.killAll(holders);
    cluster.close();
  }

  @Test
  void theGuardedPartitionNeverTakesALowerTokenAfterAHigherOne() throws IOException {
    pauseAndKill("lock", 1, 2, 1);
  }

  @Test
  void aSingletonMovesFromAPausedAndFromAKilledProcess() throws IOException {
    pauseAndKill("singleton", 1, 2, 1);
  }

  @Test
  @LongTest
  void tokensOnlyGrowThroughManyPausesAndKillsOnThreeNodes() throws IOException {
    pauseAndKill("lock", 3, 3, 8);
  }

  private void pauseAndKill(String kind, int nodes, int processes, int rounds) throws IOException {
    cluster = new LocalCluster(folder.resolve("nodes")).withShards(1);
    Borough node = cluster.start(nodes).node(0);
    cluster.nodes().forEach(each -> each.turns(GUARDED + "/*", turn -> {
      JsonObject write = turn.payload().body();
      return Fences.check(turn, "fence", write.getLong("token")).map(checked -> turn.put(LAST, write.toBuffer()))
          .map(Payload.of("written"));
    }));
    ChangeStream feed = node.partition(GUARDED + "/" + kind)
        .changes(new ChangeOptions().setRange(KeyRange.prefix(LAST))).exceptionHandler(feedFailures::add)
        .handler(change -> {
          JsonObject write = change.value().toJsonObject();
          taken.add(new Write(write.getLong("token"), write.getLong("pid")));
        });
    await(feed.started());
    for (int i = 0; i < processes; i++) {
      holders.add(new ForkedNode(Files.createDirectories(folder.resolve("holder-" + i)), JVM_FLAGS,
          List.of(HolderProcess.addressOf(node), kind)).withMain(HolderProcess.class)
          .running(System.getProperty("java.class.path")).launch()); // so few processes do not repay a class archive
    }
    holders.forEach(ForkedNode::awaitReady);
    Write last = awaitSuccessor(new Write(0, 0));

    for (int round = 1; round <= rounds; round++) {
      Write paused = last;
      holderOf(paused).pause();
      Write killed = awaitSuccessor(paused);
      holderOf(paused).resume();
      if (kind.equals("lock")) { // a singleton may be undeployed before it writes again
        until(() -> await(node.partition(REFUSED).get(Buffer.buffer(kind + paused.token()))) != null);
      }
      ForkedNode victim = holderOf(killed);
      victim.kill();
      last = awaitSuccessor(killed);
      if (round < rounds) {
        victim.launch().awaitReady();
      }
    }
    await(feed.close());
    assertThat(feedFailures).isEmpty();
    assertThat(taken.stream().map(Write::token).toList()).isSorted();
    assertThat(taken.stream().distinct().map(Write::token)).as("one holder for each token").doesNotHaveDuplicates();
  }

  private ForkedNode holderOf(Write write) {
    return holders.stream().filter(holder -> holder.pid() == write.pid()).findFirst().orElseThrow();
  }

  /** Returns the first write of another process with a higher token. */
  private Write awaitSuccessor(Write previous) {
    Callable<Write> first = () -> taken.stream()
        .filter(write -> write.token() > previous.token() && write.pid() != previous.pid())
        .filter(write -> holders.stream().anyMatch(holder -> holder.isAlive() && holder.pid() == write.pid()))
        .findFirst().orElse(null);
    return Awaitility.await().atMost(Duration.ofMinutes(1)).until(first, write -> write != null);
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(condition);
  }
}
