package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The window is so small that replays come from the files, and no fault of this class may lose them. */
@NodeTest
class FeedReplayTest {
  private final BoroughCluster cluster;

  FeedReplayTest(BoroughCluster cluster) {
    this.cluster = cluster;
  }

  @Configure
  static void configure(BoroughOptions options) {
    options.setRequestTimeoutMs(60_000).getFeed().setWindowBytes(64 << 10).setHistoryBytes(16 << 20);
  }

  @Test
  @BoroughTest(timeoutSeconds = 120)
  void aReplayFromAnyCursorEqualsAScanAfterTheOnlyNodeHasCrashed() {
    try (FeedTrial trial = new FeedTrial(cluster.borough(), cluster.random().nextLong())) {
      for (int repeats = 0; repeats < 3; repeats++) {
        trial.awaitWritten(50);
        await(cluster.loseNextReply());
      }
      crashAll();
      trial.awaitWritten(100);
      assertThat(trial.verify(6)).as("compacted cursors").isZero();
    }
  }

  @Test
  @LongTest
  @BoroughTest(nodes = 3, timeoutSeconds = 120)
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aReplayFromAnyCursorEqualsAScanAfterRandomFaults() {
    Random random = cluster.random();
    try (FeedTrial trial = new FeedTrial(cluster.borough(), random.nextLong())) {
      for (int fault = 0; fault < Integer.getInteger("borough.feedFaults", 40); fault++) {
        trial.awaitWritten(50 + random.nextInt(200));
        TestNode node = cluster.node(random.nextInt(3));
        switch (random.nextInt(7)) {
          case 0 -> during(trial, node::crash, node::restart);
          case 1 -> during(trial, node::isolate, node::heal);
          case 2 -> during(trial, node::pause, node::resume);
          case 3 -> cluster.deposeLeaderOf("any/" + fault);
          case 4 -> crashAll();
          case 5 -> during(trial, node::stop, node::restart);
          default -> await(cluster.loseNextReply());
        }
      }
      assertThat(trial.verify(40)).as("compacted cursors").isZero();
    }
  }

  private void during(FeedTrial trial, Runnable fault, Runnable repair) {
    fault.run();
    trial.awaitWritten(100);
    repair.run();
    cluster.awaitSettled();
  }

  private void crashAll() {
    cluster.nodes().forEach(TestNode::crash);
    cluster.nodes().forEach(TestNode::restart);
  }
}
