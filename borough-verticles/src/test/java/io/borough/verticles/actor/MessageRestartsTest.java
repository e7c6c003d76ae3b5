package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.async.NodeClock;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.testing.RunningTime;
import io.borough.verticles.NodeProvider;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ids and the order of messages on nodes that have just started. */
@NodeTest
class MessageRestartsTest {
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(60_000);
  private static final Duration DELAY = Duration.ofSeconds(4);

  private final Map<String, String> ids = Collections.synchronizedMap(new LinkedHashMap<>()); // by body
  private volatile Duration skipped = Duration.ZERO; // changes only while no node runs

  private final NodeClock clock = new NodeClock() {
    @Override
    public long wallMs() {
      return System.currentTimeMillis() + skipped.toMillis();
    }

    @Override
    public long nanos() {
      return System.nanoTime() + skipped.toNanos();
    }
  };

  private final class Actor extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      String body = turn.payload().body();
      if (turn.partition().equals("box/b")) {
        ids.put(body, turn.id());
      } else if (body.equals("backlog")) {
        IntStream.range(0, 1_024).forEach(i -> turn.sendAfter(DELAY, "box/sink", Payload.of("ignored")));
      } else if (turn.sender() == null) {
        turn.sendAfter(body.equals("first") ? DELAY : Duration.ZERO, "box/b", Payload.of(body));
      }
      return Future.succeededFuture();
    }
  }

  private Borough start(LocalCluster cluster) {
    cluster.nodes().clear();
    Borough node = NodeProvider.dataNode(null, cluster.withShards(1).options(0), RunningTime.TICKER, clock);
    cluster.nodes().add(node);
    await(node.start());
    await(node.deployActor("box/*", Actor::new, new ActorOptions()));
    return node;
  }

  @Test
  void theFirstMessagesOfTwoClustersHaveDifferentIds(@TempDir Path folder) {
    for (String body : List.of("one", "two")) {
      try (LocalCluster cluster = new LocalCluster(folder.resolve(body))) {
        await(start(cluster).request("box/a", Payload.of(body), PATIENT));
        Awaitility.await().until(() -> ids.containsKey(body));
      }
    }
    assertThat(ids.values()).doesNotHaveDuplicates().allMatch(id -> id.matches("[0-9a-f]{64}"));
  }

  @Test
  void aMessageThatFellDueWhileItsNodeWasDownKeepsItsPlace(@TempDir Path folder) {
    try (LocalCluster cluster = new LocalCluster(folder)) {
      Borough node = start(cluster);
      IntStream.range(0, 8).forEach(i -> await(node.request("box/other", Payload.of("backlog"), PATIENT)));
      await(node.request("box/a", Payload.of("first"), PATIENT));
      await(node.stop());
      skipped = DELAY.plusSeconds(1); // the log's clock may lose a second

      await(start(cluster).request("box/a", Payload.of("second"), PATIENT));

      Awaitility.await().until(() -> ids.size() == 2);
      assertThat(ids.keySet()).containsExactly("first", "second");
    }
  }
}
