package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.FeedRecorder;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feeds at their limits, on one node with a small window and more shards than a feed has large pages or scans. */
@NodeTest
class FeedLimitsTest {
  private static final int WINDOW_BYTES = 4 << 20;
  private static final Buffer KEY = Buffer.buffer("key");
  private static final Buffer LARGE = Buffer.buffer(new byte[300_000]); // more than a page

  private static LocalCluster cluster;
  private static Borough node;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new LocalCluster(folder).withShards(5);
    BoroughOptions options = cluster.options(0);
    options.getFeed().setWindowBytes(WINDOW_BYTES);
    node = cluster.add(options);
    cluster.awaitSettled();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Writes more than the window holds. */
  private static long flood(Partition partition) {
    long revision = 0;
    for (int i = 0; i < WINDOW_BYTES / LARGE.length() + 3; i++) {
      revision = await(partition.put(KEY, LARGE));
    }
    return revision;
  }

  @Test
  void writesThatAreLargerThanAPageArriveFromAllShardsAsChangesAndInASnapshot() {
    try (FeedRecorder changes = FeedRecorder.started(node.changes("large/", new ChangeOptions()).pause())) {
      IntStream.range(0, 12).forEach(i -> await(node.partition("large/" + i).put(KEY, LARGE)));
      changes.feed().resume();
      try (FeedRecorder snapshot = new FeedRecorder(node.changes("large/", new ChangeOptions().setSnapshot(true)))) {
        assertThat(FeedRecorder.replay(changes.until(read -> read.items().size() == 12).changes()))
            .isEqualTo(FeedRecorder.replay(snapshot.until(read -> read.kinds().contains(Kind.SNAPSHOT_END)).changes()))
            .hasSize(12);
      }
    }
  }

  @Test
  void aReaderThatFallsOutOfTheWindowFailsOrStartsOver() {
    Partition partition = node.partition("slow/1");
    try (FeedRecorder fails = FeedRecorder.started(partition.changes(new ChangeOptions()).pause());
        FeedRecorder startsOver =
            FeedRecorder.started(node.changes("slow/", new ChangeOptions().setStartOver(true)).pause())) {
      ChangeCursor before = fails.feed().cursor();
      flood(partition); // the first page of each paused feed is from here
      long last = flood(partition);
      fails.feed().resume();
      startsOver.feed().resume();

      assertThat(fails.failure()).isEqualTo(ErrorCode.COMPACTED);
      assertThat(fails.feed().cursor().includes(partition.name(), last)).isFalse();
      assertThat(failureCode(partition.changes(new ChangeOptions().setAfter(before)).started()))
          .isEqualTo(ErrorCode.COMPACTED);
      assertThat(startsOver.untilWrite(partition.name(), last).kinds())
          .endsWith(Kind.SNAPSHOT_BEGIN, Kind.PUT, Kind.SNAPSHOT_END);
    }
  }

  @Test
  void aTurnsChangesHaveItsRequestsId() {
    node.turns("turn/*", turn -> {
      turn.put(KEY, Buffer.buffer(turn.id()));
      return Future.succeededFuture(Payload.of("done"));
    });
    try (FeedRecorder reader = FeedRecorder.started(node.changes("turn/", new ChangeOptions()))) {
      await(node.request("turn/1", Payload.of("x"), new RequestOptions().setRequestId("named")));
      await(node.request("turn/1", Payload.of("x")));
      assertThat(reader.until(read -> read.items().size() == 2).changes())
          .allMatch(change -> change.value().toString().equals(change.requestId()))
          .extracting(Change::requestId).startsWith("named");
    }
  }

  @Test
  void aFeedEndsWithItsNodeAndANodeWithoutAWindowServesNone(@TempDir Path folder) {
    try (LocalCluster own = new LocalCluster(folder).withShards(1)) {
      BoroughOptions without = own.options(0);
      without.getFeed().setWindowBytes(0);
      assertThat(new FeedRecorder(Borough.create(without).changes("", new ChangeOptions())).failure())
          .isEqualTo(ErrorCode.NOT_STARTED);
      Borough lone = own.add(without);
      assertThat(new FeedRecorder(lone.changes("", new ChangeOptions())).failure()).isEqualTo(ErrorCode.UNSUPPORTED);

      await(lone.partition("p").put(KEY, KEY));
      FeedRecorder open = FeedRecorder.started(lone.changes("", new ChangeOptions().setSnapshot(true)).pause());
      await(lone.stop());
      assertThat(open.failure()).isEqualTo(ErrorCode.STOPPED);
    }
  }

  @Test
  void aShardThatIsDownDoesNotHoldUpTheOthersAndIsReadWhenItIsBack(@TempDir Path folder) {
    try (LocalCluster own = new LocalCluster(folder).withShards(3)) {
      Borough stays = own.add(own.options(0).setRedundancy(0));
      Borough leaves = own.add(own.options(1).setRedundancy(0));
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> nameOn(leaves, stays) != null);
      own.awaitSettled();
      String down = nameOn(leaves, stays);
      String up = nameOn(stays, stays);
      try (FeedRecorder reader = FeedRecorder.started(stays.changes("", new ChangeOptions()))) {
        await(leaves.stop());
        reader.untilWrite(up, await(stays.partition(up).put(KEY, KEY)));
        await(leaves.start());
        own.awaitSettled();
        assertThat(reader.untilWrite(down, await(stays.partition(down).put(KEY, KEY))).changes())
            .extracting(Change::partition).containsExactly(up, down);
      }
    }
  }

  /** Returns a partition that a node leads, or null. */
  private static String nameOn(Borough holder, Borough asked) {
    return IntStream.range(0, 20).mapToObj(i -> "p" + i)
        .filter(name -> holder.nodeId().equals(await(asked.partition(name).info()).leader())).findFirst().orElse(null);
  }
}
