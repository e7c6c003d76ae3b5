package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.async.Ticker;
import io.borough.info.ShardInfo;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.bus.NodeTransport;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with the event loops that a node's own Vert.x has on larger machines. */
@NodeTest
class NodeLoopsTest {
  private static final Buffer KEY = Buffer.buffer("turns");
  /** The first one runs on the messenger's loop. */
  private static final List<String> SERVICES = List.of("routing", "raft", "storage", "handler");
  private static final int PARTITIONS = 30;
  private static final int TURNS = 10; // of each partition, from each node

  private final List<Node> nodes = new ArrayList<>();

  @TempDir
  private Path folder;

  private LocalCluster cluster;

  /** A node, and the thread on which each of its services has taken messages. */
  private record Node(Vertx vertx, Map<String, Thread> services) {
    long loopsOfCalls() {
      return SERVICES.stream().map(services::get).distinct().count();
    }
  }

  private static final class Counter extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return turn.get(KEY).map(stored -> {
        turn.put(KEY, (stored == null ? Buffer.buffer() : stored.copy()).appendByte((byte) 1));
        return Payload.of(null);
      });
    }
  }

  @BeforeEach
  void prepare() {
    cluster = new LocalCluster(folder).withShards(3).withoutFailOver().withRequestTimeoutMs(30_000);
  }

  @AfterEach
  void stop() {
    cluster.close();
    await(Future.join(nodes.stream().map(node -> node.vertx.close()).toList()));
  }

  private Node start(int loops) {
    Vertx vertx = Vertx.builder().with(new VertxOptions().setEventLoopPoolSize(loops))
        .withTransport(new NodeTransport(new PortGuards(Ticker.SYSTEM))).build();
    Node node = new Node(vertx, new ConcurrentHashMap<>());
    nodes.add(node);
    vertx.eventBus().addInboundInterceptor(delivery -> { // an inbox has the address borough.SERVICE.BUS-ID
      node.services.put(delivery.message().address().split("\\.")[1], Thread.currentThread());
      delivery.next();
    });
    Borough borough = cluster.add(vertx, cluster.options(nodes.size()));
    await(borough.deployActor("counter-*", Counter::new, new ActorOptions().setInstances(2)));
    return node;
  }

  @Test
  void theWorkOfCallsIsSpreadOverTheLoopsThatEachNodeHas() {
    List<Node> started = List.of(start(8), start(4), start(2));
    cluster.awaitSettled();
    Awaitility.await("each node leads a shard").atMost(120, TimeUnit.SECONDS).until(() -> await(cluster.node(0).ring())
        .shards().stream().skip(1).map(ShardInfo::leader).filter(Objects::nonNull).distinct().count() == 3);

    await(Future.all(cluster.nodes().stream().flatMap(borough -> IntStream.range(0, PARTITIONS * TURNS)
        .mapToObj(i -> borough.request("counter-" + i % PARTITIONS, Payload.of(null)))).toList()));

    for (int i = 0; i < PARTITIONS; i++) {
      assertThat(await(cluster.node(i % 3).partition("counter-" + i).get(KEY)).length()).isEqualTo(3 * TURNS);
    }
    assertThat(started).allSatisfy(node -> assertThat(node.services.keySet()).containsAll(SERVICES));
    assertThat(started.stream().map(Node::loopsOfCalls)).containsExactly(4L, 3L, 2L);
  }
}
