package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.BoroughOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stop or an undeployment follows 5,000 sends at once. Their handler needs half a minute for them. */
@NodeTest
class SimulatedQueuedSendsTest {
  private static final List<Integer> SENT = IntStream.range(0, 5_000).boxed().toList();

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final List<Integer> handled = new ArrayList<>();
  private SimulatedCluster cluster;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aLeaderThatStopsFinishesItsSends(int nodes) {
    SimulatedNode leader = start(nodes, BoroughOptions.DEFAULT_STOP_TIMEOUT_MS, this::handle);
    cluster.await(leader.call(borough -> borough.expose("logs", "log/*")));
    sendAll(leader, "logs", borough -> Future.succeededFuture());
    cluster.await(leader.stop());

    assertAllAreHandledOnce();
  }

  @Test
  void aClientThatStopsFinishesItsSends() {
    start(1, BoroughOptions.DEFAULT_STOP_TIMEOUT_MS, this::handle);
    SimulatedNode client = cluster.addClient();
    cluster.await(client.started());
    cluster.await(client.call(borough -> borough.expose("logs", "log/*")));
    sendAll(client, "logs", borough -> Future.succeededFuture());
    cluster.await(client.stop());

    assertAllAreHandledOnce();
  }

  @Test
  void aHandlerThatIsUndeployedFinishesTheSendsToItsPattern() {
    SimulatedNode node = start(1, BoroughOptions.DEFAULT_STOP_TIMEOUT_MS, request -> Future.succeededFuture());
    String id = cluster.await(node.call(borough -> node.vertx().deployVerticle(new RequestVerticle("log/*") {
      @Override
      public Future<?> start() {
        return borough.expose("logs", "log/*");
      }

      @Override
      protected Future<Payload> handle(Request request) {
        return SimulatedQueuedSendsTest.this.handle(request);
      }
    })));
    cluster.await(sendAll(node, "logs", borough -> node.vertx().undeploy(id)));

    assertAllAreHandledOnce();
  }

  @Test
  void aStopGivesUpSendsThatNobodyAnswers() {
    assertStopsSoon(start(1, BoroughOptions.DEFAULT_STOP_TIMEOUT_MS, request -> Promise.<Payload>promise().future()));
  }

  @Test
  void aStopGivesUpSendsAtItsTimeout() {
    assertStopsSoon(start(1, 1_000, this::handle));
  }

  private void assertStopsSoon(SimulatedNode node) {
    cluster.await(node.call(borough -> borough.expose("logs", "log/*")));
    sendAll(node, "logs", borough -> Future.succeededFuture());
    Future<Void> stopped = node.stop();
    cluster.runFor(Duration.ofSeconds(20));
    assertThat(stopped.succeeded()).isTrue();
  }

  private void assertAllAreHandledOnce() {
    assertThat(handled.size()).isEqualTo(SENT.size());
    assertThat(handled.stream().sorted().toList()).isEqualTo(SENT);
  }

  private SimulatedNode start(int nodes, long stopTimeoutMs, Function<Request, Future<Payload>> handler) {
    cluster = scenario.cluster()
        .options(options -> options.setShards(1).setRedundancy(nodes - 1).setStopTimeoutMs(stopTimeoutMs))
        .onStart(node -> FunctionHandler.deploy(node.borough(), handler)).start(nodes);
    cluster.awaitSettled();
    return cluster.leaderOf("log/1");
  }

  private static Future<Void> sendAll(SimulatedNode node, String address, Function<Borough, Future<Void>> then) {
    return node.call(borough -> {
      SENT.forEach(number -> node.vertx().eventBus()
          .send(address, number.toString(), new DeliveryOptions().addHeader("partition", "log/1")));
      return then.apply(borough);
    });
  }

  private Future<Payload> handle(Request request) {
    return Vertx.currentContext().owner().timer(3_000).map(waited -> {
      handled.add(Integer.valueOf(request.payload().<String>body()));
      return Payload.of(null);
    });
  }
}
