package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.Waits;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Overload on virtual time, in which a call that blocks holds up every thread, as on a machine with one core. */
@NodeTest
class SimulatedOverloadTest extends OverloadContract {
  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private SimulatedNode node;
  private Borough borough;

  @BeforeEach
  void start() {
    node = scenario.cluster().options(options -> options.setShards(1)).start(1).node(0);
    borough = scenario.borough(node);
    deploy(new ActorOptions());
  }

  @Override
  Borough node() {
    return borough;
  }

  @Override
  Vertx vertx() {
    return node.vertx();
  }

  @Override
  Waits waits() {
    return scenario;
  }

  @Override
  void block(long nanos) {
    node.life().ticker().environment().park(nanos);
  }

  @Override
  long turnMs() {
    return 25;
  }

  @Override
  Duration loadTime() {
    return Duration.ofSeconds(20);
  }

  @Test
  void aBurstThatTakesMostOfItsTimeIsNotRefused() {
    assertThatAllAreAnswered(170, number -> send(spread(number), "block"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"actor/%d", "handled/%d"})
  void moreLongCallsThanAreBegunAtOnceAreAllAnswered(String partitions) {
    assertThatAllAreAnswered(2_500, number -> send(partitions.formatted(number), "long"));
  }

  @ParameterizedTest
  @CsvSource({"9, 500", "3, 1500"})
  void callersWhoseRequestsAllEndJustInTimeAreNotRefused(int callers, long turnMs) {
    scenario.await(borough.deployActor("slow", () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        return vertx().timer(turnMs).mapEmpty();
      }
    }, new ActorOptions()));

    assertThatAllAreAnswered(callers,
        number -> send("slow", "").compose(first -> send("slow", "")).compose(second -> send("slow", "")));
  }

  @Test
  void turnsThatCallOtherActorsDoNotKeepThemFromBeginning() {
    assertThatAllAreAnswered(1_500, number -> send(spread(number), "ask actor/inner" + number));
  }

  /** Requests that have left the line get tasks of their own, which a request that arrives then must not pass. */
  @Test
  void aHandlerGetsTheRequestsThatHaveWaitedInTheirOrder() {
    List<Integer> handled = new ArrayList<>();
    AtomicInteger sent = new AtomicInteger();
    Runnable send = () -> node.call(caller -> caller.request("handled", Payload.of(sent.incrementAndGet())));
    borough.requestHandler(request -> {
      handled.add(request.payload().body());
      if (handled.size() % 100 == 1 && handled.size() < 1_000) {
        block(Duration.ofMillis(100).toNanos()); // the next round begins a millisecond later, amid these requests
        for (int i = 0; i < 100; i++) {
          scenario.cluster().world().after(i * 15_000, send);
        }
      }
      return Future.succeededFuture();
    });
    send.run();
    scenario.until(() -> handled.size() == 1_001);
    assertThat(handled).isSorted();
  }

  @Test
  void aStallRefusesNothingThatIsSentAfterIt() {
    OpenLoad load = load(0.5, number -> {
      if (number == 100) {
        block(Duration.ofSeconds(3).toNanos());
      }
      return send(spread(number), "block");
    });
    assertThat(load.refused() + load.failed()).as("%s", load).isZero();
  }

  @Test
  void noRefusalOutlastsAnOverload() {
    assertThat(load(3, number -> send(spread(number), "block")).refused()).isPositive();
    assertThatAllAreAnswered(2_000, number -> send(spread(number), "cheap"));
  }

  /** The first sends fill most of their time, so the leader refuses those that follow them. */
  @Test
  void noSendFromTheEventBusIsLostToRefusals() {
    scenario.await(borough.expose("actors", "actor/*", new BusOptions().setTimeoutMs(21_000)));
    for (int i = 0; i < 2_000; i++) {
      vertx().eventBus().send("actors", "block", new DeliveryOptions().addHeader("partition", spread(i)));
    }
    scenario.until(Duration.ofSeconds(70), () -> effects.get() == 2_000);
  }

  @Test
  void sendsWhoseTurnsAreSlowWithoutAnOverloadKeepTheirWindow() {
    scenario.await(borough.expose("actors", "actor/*", new BusOptions().setTimeoutMs(8_000)));
    for (int i = 0; i < 1_200; i++) {
      vertx().eventBus().send("actors", "long", new DeliveryOptions().addHeader("partition", spread(i)));
    }
    scenario.until(Duration.ofSeconds(10), () -> effects.get() == 1_200);
  }

  @Test
  void anActivationThatTakesMostOfItsRequestsTimeIsNoOverload() {
    scenario.await(borough.deployActor("cold/*", () -> new PartitionActor() {
      @Override
      public Future<Void> activate(ReadTurn state) {
        return vertx().timer(600);
      }

      @Override
      public Future<Payload> turn(Turn turn) {
        return Future.succeededFuture();
      }
    }, new ActorOptions()));
    for (int i = 0; i < 10; i++) {
      scenario.await(borough.request("cold/" + i, Payload.of(null), new RequestOptions().setTimeoutMs(1_000)));
    }
  }

  @Test
  void aBacklogOfTimersLeavesCallersTheirShare() {
    for (int i = 0; i < 1_500; i++) {
      borough.partition("actor/timer" + i).setTimer("t", scenario.now().plusSeconds(1), null);
    }
    OpenLoad load = load(0.25, number -> send(spread(number), "block"));
    assertThat(triggers.get()).as("the timers that have run").isBetween(400L, 1_499L);
    assertThat(load.refused() + load.failed()).as("%s", load).isZero();
  }
}
