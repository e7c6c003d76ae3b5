package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Partition;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.storage.feed.history.FeedLogs;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NodeTest
class FeedHistoryTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final int PUTS = 40;
  private static final Buffer VALUE = Buffer.buffer(new byte[20_000]); // so that the puts take several pages and files

  @TempDir
  private Path folder;

  @Test
  void aCursorOutlivesARestartAndNoFilesRemainWithoutTheOption() throws IOException {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1)) {
      BoroughOptions options = cluster.options(0);
      options.getFeed().setHistoryBytes(8 << 20);
      Partition partition = cluster.add(options).partition("p");
      List<Change> live = new CopyOnWriteArrayList<>();
      ChangeStream feed = partition.changes(new ChangeOptions()).handler(live::add);
      await(feed.started());
      ChangeOptions resume = new ChangeOptions().setAfter(feed.cursor());
      IntStream.range(0, PUTS).forEach(put -> await(partition.put(KEY, VALUE)));
      await(partition.cancelTimer("none")); // a revision without a change
      await(partition.put(KEY, KEY, Duration.ofMillis(1)));
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> live.size() == PUTS + 2);
      assertThat(live.get(PUTS + 1).kind()).isEqualTo(Change.Kind.EXPIRED);

      await(cluster.node(0).stop());
      Partition restarted = cluster.add(options).partition("p");
      List<Change> replayed = new CopyOnWriteArrayList<>();
      await(restarted.changes(resume).handler(replayed::add).started());
      await(restarted.delete(KEY));
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> replayed.size() == PUTS + 3);
      assertThat(replayed).startsWith(live.toArray(Change[]::new));

      await(cluster.node(1).stop());
      options.getFeed().setHistoryBytes(0);
      options.getFeed().setWindowBytes(PUTS * VALUE.length() / 2);
      assertThat(failureCode(cluster.add(options).partition("p").changes(resume).started()))
          .isEqualTo(ErrorCode.COMPACTED);
      try (Stream<Path> groups = Files.list(Path.of(options.getDataDir(), "shards"))) {
        assertThat(groups).isNotEmpty().noneMatch(group -> Files.exists(group.resolve(FeedLogs.FOLDER)));
      }
    }
  }
}
