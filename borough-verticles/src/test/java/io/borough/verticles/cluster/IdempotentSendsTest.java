package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.impl.node.AbstractNode;
import io.borough.options.BusOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On real nodes, many sends are in flight while the term of a leader ends, or while workers take them. */
@NodeTest
class IdempotentSendsTest {
  private static final int COUNT = 1_000;
  private static final int UNANSWERED = 300;
  private static final int SHARED = 20;
  private static final String NAME = "device/1";
  private static final Buffer KEY = Buffer.buffer("last");

  private final List<Integer> seen = new CopyOnWriteArrayList<>();
  private final Promise<Borough> holder = Promise.promise();
  private final Promise<Payload> late = Promise.promise();

  @Test
  void aSendThatOutlivesASplitIsRepeatedWithAllLaterOnes(@TempDir Path folder) {
    try (LocalCluster cluster = new LocalCluster(folder)) {
      sendAcross(cluster.onDefaultTransport().withShards(1).start(1), leader -> {
        await(leader.admin().split(1));
        late.complete(Payload.of(null));
      });
    }
  }

  /** Takes long because a node that stops waits for its open request. */
  @LongTest
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theNewLeaderGetsTheUnansweredSendAndAllLaterOnes(boolean onEventBus, @TempDir Path folder) {
    try (LocalCluster cluster = new LocalCluster(folder)) {
      sendAcross((onEventBus ? cluster.onDefaultTransport() : cluster).withShards(1).start(3),
          leader -> await(leader.stop()));
    }
  }

  @Test
  void oneInstanceOnAWorkerTakesAllSendsOfAPartition(@TempDir Path folder) {
    Set<RequestVerticle> called = ConcurrentHashMap.newKeySet();
    Promise<Void> arrived = Promise.promise();
    try (LocalCluster cluster = new LocalCluster(folder)) {
      Borough node = cluster.withShards(1).start(1).nodes().get(0);
      await(node.deploy(NAME, () -> new RequestVerticle() {
        @Override
        protected Future<Payload> handle(Request request) {
          called.add(this);
          seen.add(request.payload().<Integer>body());
          if (seen.size() >= SHARED) {
            arrived.tryComplete();
          }
          return late.future();
        }
      }, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER).setInstances(4)));
      await(node.partition(NAME).put(KEY, KEY)); // the leader is known
      await(node.expose("readings", NAME, new BusOptions().setIdempotent(true).setTimeoutMs(600_000)));
      EventBus bus = ((AbstractNode) node).cluster().callsOf(NAME).vertx().eventBus();
      IntStream.range(0, SHARED).forEach(number -> bus.send("readings", number));
      await(arrived.future());
      late.complete(Payload.of(null));

      assertThat(called).hasSize(1);
      assertThat(seen).isEqualTo(IntStream.range(0, SHARED).boxed().toList());
    }
  }

  private void sendAcross(LocalCluster cluster, Consumer<Borough> interruption) {
    cluster.nodes().forEach(node -> await(FunctionHandler.deploy(node, request -> put(node, request))));
    Borough client = cluster.client();
    try {
      await(client.start());
      sendAcross(client, interruption);
    } finally {
      await(client.stop());
    }
  }

  private void sendAcross(Borough client, Consumer<Borough> interruption) {
    await(client.expose("readings", NAME, new BusOptions().setIdempotent(true).setTimeoutMs(600_000)));
    EventBus bus = ((AbstractNode) client).cluster().callsOf(NAME).vertx().eventBus();
    IntStream.range(0, COUNT).forEach(number -> bus.send("readings", number));
    Future<?> answered = bus.request("readings", COUNT, new DeliveryOptions().setSendTimeout(600_000));
    interruption.accept(await(holder.future()));
    await(answered);

    assertThat(await(client.partition(NAME).get(KEY)).getInt(0)).isEqualTo(COUNT);
    assertThat(seen.lastIndexOf(UNANSWERED)).isGreaterThan(seen.indexOf(UNANSWERED));
    assertThat(seen.subList(seen.lastIndexOf(UNANSWERED), seen.size()))
        .containsSubsequence(IntStream.rangeClosed(UNANSWERED, COUNT).boxed().toList());
  }

  private Future<Payload> put(Borough node, Request request) {
    int number = request.payload().<Integer>body();
    seen.add(number);
    return number == UNANSWERED && holder.tryComplete(node) ? late.future()
        : request.partition().put(KEY, Buffer.buffer().appendInt(number)).map(Payload.of(null));
  }
}
