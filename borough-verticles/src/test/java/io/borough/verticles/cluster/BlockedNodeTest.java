package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.info.ShardInfo;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose own event loop is blocked: by a callback of a caller that has no context, which runs there. */
@NodeTest
@LongTest
class BlockedNodeTest {
  private static final Buffer KEY = Buffer.buffer("key");

  @TempDir
  private Path folder;

  /** Raft's threads go on, so that the other voters would keep it as the leader for as long as it is blocked. */
  @Test
  void aBlockedNodeLeadsNothing() throws InterruptedException {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster")).onDefaultTransport().start(3)) {
      Borough node = cluster.node(0);
      Borough other = cluster.node(1);
      Awaitility.await().until(() -> await(other.ring()).shards().stream()
          .anyMatch(shard -> node.nodeId().equals(shard.leader())));
      CountDownLatch blocked = new CountDownLatch(1);
      CountDownLatch released = new CountDownLatch(1);
      node.ring().onComplete(ring -> {
        blocked.countDown();
        try {
          assertThat(released.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      });
      assertThat(blocked.await(30, TimeUnit.SECONDS)).isTrue();
      try {
        Awaitility.await().atMost(30, TimeUnit.SECONDS).until(() -> await(other.ring()).shards().stream()
            .map(ShardInfo::leader).noneMatch(leader -> leader == null || leader.equals(node.nodeId())));
        for (int i = 0; i < 32; i++) {
          await(other.partition("partition-" + i).put(KEY, KEY));
        }
      } finally {
        released.countDown();
      }
      cluster.awaitSettled();
      await(node.partition("partition-0").put(KEY, KEY));
    }
  }
}
