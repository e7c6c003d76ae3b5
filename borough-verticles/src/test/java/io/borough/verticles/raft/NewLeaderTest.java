package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Deactivation;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a change of a shard's leader must not lose: the expiry of entries, and the commit handlers of turns. */
@NodeTest
class NewLeaderTest {
  private static final String APPENDED = "RaftServerImpl.appendEntries.logComplete";
  private static final Buffer KEY = Buffer.buffer("k");
  private static final Duration TTL = Duration.ofMillis(1_500);

  @TempDir
  private Path folder;

  /** Pauses the followers with its turn, until it is deactivated because its leader has stepped down. */
  private static final class PausingActor extends PartitionActor {
    private final List<Long> commits;
    private final CompletableFuture<Void> resumed;

    PausingActor(List<Long> commits, CompletableFuture<Void> resumed) {
      this.commits = commits;
      this.resumed = resumed;
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      turn.put(KEY, KEY).onCommit(commits::add);
      resumed.completeOnTimeout(null, 60, TimeUnit.SECONDS); // so that the cluster can stop after a failure
      CodeInjectionForTesting.put(APPENDED, (local, remote, args) -> resumed.thenApply(now -> true).join());
      return Future.succeededFuture(Payload.of(null));
    }

    @Override
    public void deactivate(Deactivation why) {
      resumed.complete(null);
    }
  }

  private static Future<Payload> readKey(Turn turn) {
    return turn.get(KEY).map(value -> Payload.of(value == null ? "absent" : "present"));
  }

  @Test
  void nobodySeesWhatHasExpiredWhileTheShardHadNoLeader() {
    BoroughOptions options = new LocalCluster(folder).options(0).setShards(1).setRequestTimeoutMs(30_000);
    Borough first = Borough.create(options);
    Instant expired;
    try {
      await(first.start());
      Partition many = first.partition("many"); // more than one entry of the log removes, and older than the others
      await(Future.all(IntStream.range(0, 5_000).mapToObj(i -> many.put(Buffer.buffer("k" + i), KEY, TTL)).toList()));
      await(Future.all(List.of("get", "scan", "turn", "condition").stream()
          .map(name -> first.partition(name).put(KEY, KEY, TTL)).toList()));
      expired = Instant.now().plus(TTL).plusMillis(100);
    } finally {
      await(first.stop());
    }
    Awaitility.await().until(() -> Instant.now().isAfter(expired));

    Borough node = Borough.create(options).turns("turn", NewLeaderTest::readKey);
    try {
      await(node.start());
      Future<Buffer> value = node.partition("get").get(KEY);
      Future<List<Entry>> listed = node.partition("scan").list(new ScanOptions());
      Future<Payload> turn = node.request("turn", Payload.of(null));
      Future<Long> ifAbsent = node.partition("condition").compareAndPut(KEY, KEY, 0);
      assertThat(await(value)).isNull();
      assertThat(await(listed)).isEmpty();
      assertThat(await(turn).<String>body()).isEqualTo("absent");
      assertThat(await(ifAbsent)).isPositive();
    } finally {
      await(node.stop());
    }
  }

  /** The followers log the write and do not say so, until their leader has stepped down. */
  @Test
  void aCommitHandlerIsCalledThoughFollowersPauseWhileTheWriteIsOnItsWay() {
    List<Long> commits = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster")).withShards(1)) {
      for (int i = 0; i < 3; i++) {
        BoroughOptions options = cluster.options(i);
        options.getRaft().setElectionTimeoutMs(400); // the leader steps down, and stands again, after several of them
        cluster.add(options);
      }
      cluster.awaitSettled();
      for (int i = 0; i < 3; i++) {
        await(cluster.node(i).deployActor("p", () -> new PausingActor(commits, resumed), new ActorOptions()));
      }
      Payload reply = await(cluster.node(0).request("p", Payload.of(null), new RequestOptions().setTimeoutMs(60_000)));
      assertThat(reply.headers().get("borough-replayed")).isEqualTo("true");
      long revision = await(cluster.node(0).partition("p").getEntry(KEY)).revision();
      Awaitility.await().untilAsserted(() -> assertThat(commits).containsExactly(revision));
    } finally {
      resumed.complete(null);
      CodeInjectionForTesting.remove(APPENDED);
    }
  }
}
