package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Internal;
import io.borough.ServiceActor;
import io.borough.Timer;
import io.borough.impl.recording.DescribedCall;
import io.borough.impl.schema.ActorSchemas;
import io.borough.impl.schema.Difference;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.schema.SchemaComparison;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A library can build a generic service with named timers and stored results on the public API. */
@NodeTest
class SimulatedLibrarySupportTest {
  private static final String VERSION = "version-1";
  private static final List<BigDecimal> PRICES = List.of(new BigDecimal("0.10000000000000000000010"));
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final List<String> timers = new ArrayList<>();
  private final List<Buffer> results = new ArrayList<>();

  interface Run<I> {
    Future<Void> start(I input);

    Future<Void> block();

    @Internal
    Future<Void> ended();
  }

  interface Quote extends Run<String> {}

  interface Prices {
    Future<List<BigDecimal>> of(String product);
  }

  private class QuoteActor extends ServiceActor implements Quote {
    QuoteActor(String timer) {
      declareTimer(timer);
    }

    @Override
    public Future<Void> start(String product) {
      turn().setNamedTimer(VERSION, Duration.ofDays(365)).callTask("ask", Prices.class, prices -> prices.of(product))
          .onSuccess(Quote.class, (Quote me) -> me.ended());
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> block() {
      turn().setNamedTimer(VERSION, Duration.ZERO);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> ended() {
      results.add(DescribedCall.resultJson(turn().taskResult().payload()));
      return Future.succeededFuture();
    }

    @Override
    protected Future<Void> timer(Timer timer) {
      timers.add(timer.id());
      return Future.failedFuture("the run is blocked");
    }
  }

  private <T> T call(Function<Borough, Future<T>> call) {
    return scenario.cluster().await(scenario.cluster().node(0).call(call));
  }

  private void startRun() {
    SimulatedCluster cluster = scenario.cluster();
    cluster.onStart(node -> {
      node.borough().tasks(Prices.class, task -> product -> Future.succeededFuture(PRICES), new TaskOptions());
      return node.borough().deployService("quote/*", Quote.class, () -> new QuoteActor(VERSION), new ActorOptions());
    });
    cluster.start(1);
    call(node -> node.service(Quote.class, "quote/1").start("tea"));
  }

  @Test
  void aNamedTimerIsCountedByItsNameAlsoWhileItFails() {
    startRun();
    assertThat(call(node -> node.admin().pending("quote/*")).count(VERSION)).isEqualTo(1);
    call(node -> node.service(Quote.class, "quote/1").block());
    scenario.until(PATIENCE, () -> timers.size() >= 3);
    assertThat(timers).containsOnly(VERSION);
    assertThat(call(node -> node.admin().pending("quote/*")).count(VERSION)).isEqualTo(1);
  }

  @Test
  void codeThatDropsATimersNameStrandsItsTimers() {
    List<Difference> found = SchemaComparison.ofActor("quote/*",
        List.of(ActorSchemas.of(new QuoteActor(VERSION), new ActorOptions())),
        ActorSchemas.of(new QuoteActor("version-2"), new ActorOptions()));
    assertThat(found).singleElement().returns(Difference.Kind.STRANDS_PENDING, Difference::kind)
        .returns(VERSION, Difference::name);
  }

  @Test
  void aStoredResultIsReadWithItsGenericTypeAndAllItsDigits() {
    startRun();
    scenario.until(PATIENCE, () -> !results.isEmpty());
    DescribedCall<List<BigDecimal>> call = DescribedCall.of(Prices.class, prices -> prices.of("tea"));
    assertThat(call.method()).isEqualTo("of");
    assertThat(call.arguments()).hasToString("[\"tea\"]");
    assertThat(call.readResult(results.get(0))).isEqualTo(PRICES);
    assertThatThrownBy(() -> call.readResult(Buffer.buffer("{}"))).isInstanceOf(IllegalArgumentException.class);
    assertThat(DescribedCall.of(Quote.class, Quote::block).readResult(Buffer.buffer("null"))).isNull();
  }
}
