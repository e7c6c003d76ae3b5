package io.borough.examples.values;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.borough.Borough;
import io.borough.Exchange;
import io.borough.Internal;
import io.borough.Page.Row;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Table;
import io.borough.Value;
import io.borough.ValueDeclaration;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.codec.BoroughModule;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.testing.Trials;
import io.borough.verticles.cluster.values.RandomValues;
import io.borough.verticles.kit.HttpApi;
import io.borough.web.BoroughWeb;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.Workflows;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Period;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drawn values of a sealed type without annotations arrive equal, by each way that a value can go. */
@NodeTest
@BoroughTest(nodes = 1, strict = true, callSeconds = 60)
class EveryWayTest {
  private static final int TRIES = Integer.getInteger("borough.valueTries", 25); // for each way
  private static final ObjectMapper OWN = new ObjectMapper().registerModule(new BoroughModule());
  private static final ValueDeclaration<Event> KEPT = ValueDeclaration.of("kept", Event.class, null);
  private static final Signal<Event> NEXT = Signal.of("next", Event.class);
  private static final AtomicLong NAMES = new AtomicLong();

  sealed interface Event {}

  record Opened() implements Event {}

  sealed interface Money extends Event {}

  record Charge(BigDecimal amount, YearMonth month, Optional<String> note, double share) implements Money {}

  record Refund(long cents, Instant at, Duration after, Result<Charge> of, UUID id) implements Money {}

  record Batch(List<Event> events, Map<LocalDate, Set<DayOfWeek>> days, Optional<Money> last) implements Event {}

  record Plan(SequencedMap<String, Result<ZonedDateTime>> steps, SequencedSet<Long> order,
      Pair<Money, List<Pair<Integer, Period>>> both) implements Event {}

  record Pair<A, B>(A first, B second) {}

  sealed interface Result<T> {}

  record Ok<T>(T value) implements Result<T> {}

  record Failed<T>(String reason) implements Result<T> {}

  interface Echo {
    Event echo(Event event);
  }

  interface Keeper {
    Event echo(Event event);

    void pass(String way, Event event);

    void keep(Event event);

    @Shared
    Optional<Event> kept();

    Future<Event> viaTable(YearMonth month, Event event);

    @Shared
    Future<ReadStream<Row<YearMonth, Event>>> rows();

    @Internal
    void done(Event event);
  }

  static final class KeeperActor extends ServiceActor implements Keeper {
    private final Value<Event> kept = declareValue(KEPT);
    private final Table<YearMonth, Event> table = declareTable("table", YearMonth.class, Event.class);

    @Override
    public Event echo(Event event) {
      return event;
    }

    @Override
    public void pass(String way, Event event) {
      switch (way) {
        case "state" -> kept.set(event);
        case "message" -> turn().send(Keeper.class, turn().partition(), other -> other.keep(event));
        case "timer" -> turn().setTimer("later", Duration.ZERO, Keeper.class, self -> self.keep(event));
        default -> turn().callBlockingTask("echo", Echo.class, echo -> echo.echo(event))
            .onSuccess(Keeper.class, Keeper::done);
      }
    }

    @Override
    public void keep(Event event) {
      kept.set(event);
    }

    @Override
    public void done(Event event) {
      kept.set(event);
    }

    @Override
    public Optional<Event> kept() {
      return Optional.ofNullable(kept.get());
    }

    @Override
    public Future<Event> viaTable(YearMonth month, Event event) {
      table.put(month, event);
      return table.get(month);
    }

    @Override
    public Future<ReadStream<Row<YearMonth, Event>>> rows() {
      return Future.succeededFuture(table.scan());
    }
  }

  interface Relay extends Workflow<Event, Batch> {
    Future<Void> next(Event event);
  }

  static final class RelayActor extends WorkflowActor<Event, Batch> implements Relay {
    RelayActor() {
      super(WorkflowDeclaration.named(Event.class, Batch.class, RelayActor::run).signals(NEXT));
    }

    static Batch run(Flow flow, Event input) {
      Event called = flow.callPlain("call", Keeper.class, "keeper/steps", keeper -> keeper.echo(input)).await();
      Event computed = flow.callBlockingTask("task", Echo.class, echo -> echo.echo(called)).await();
      return new Batch(List.of(computed, flow.signal(NEXT).await()), Map.of(), Optional.empty());
    }

    @Override
    public Future<Void> next(Event event) {
      return deliver(NEXT, event);
    }
  }

  static final class Mirror extends RequestVerticle {
    Mirror() {
      super("mirror");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return request.payload().rawBody() == null ? request.answerEach(Event.class, Event.class, Future::succeededFuture)
          : Future.succeededFuture(Payload.of(request.payload().body(Event.class)));
    }
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    node.tasks(Echo.class, _ -> event -> event, new TaskOptions());
    node.view("kept", 1, "keeper/*", ViewFunction.ofValue(KEPT, (name, event) -> List.of(ViewRow.of(name, event))));
    return Future.all(node.deployService("keeper/*", Keeper.class, KeeperActor::new, new ActorOptions()),
        node.deployService("relay/*", Relay.class, RelayActor::new, new ActorOptions()),
        node.deploy(Mirror::new, new DeploymentOptions()));
  }

  /** Gets a value and a new name, and returns what has arrived. */
  private interface Way {
    Event pass(Event event, String name) throws Exception;
  }

  private static void check(Way way) {
    Trials.run(TRIES, values -> {
      Event sent = (Event) new RandomValues(values).of(Event.class);
      Event arrived = way.pass(sent, "%08d".formatted(NAMES.incrementAndGet()));
      assertThat(arrived).isEqualTo(sent);
      if (sent instanceof Plan plan && arrived instanceof Plan same && plan.steps() != null && plan.order() != null) {
        assertThat(same.steps()).containsExactlyEntriesOf(plan.steps());
        assertThat(same.order()).containsExactlyElementsOf(plan.order());
      }
    });
  }

  private static String jsonOf(Event event) throws IOException {
    return Buffer.buffer(OWN.writerFor(Event.class).writeValueAsBytes(event)).toString(); // escapes surrogates
  }

  @Test
  void aCallKeepsAValue(Borough borough) {
    check((event, _) -> borough.service(Keeper.class, "keeper/calls").echo(event));
    check((event, _) -> borough.request("mirror", Payload.of(event)).await().body(Event.class));
  }

  @ParameterizedTest
  @ValueSource(strings = {"state", "message", "timer", "task"})
  void laterWorkKeepsAValue(String way, Borough borough) {
    check((event, name) -> {
      Keeper keeper = borough.service(Keeper.class, "keeper/" + name);
      keeper.pass(way, event);
      return Awaitility.await().pollInterval(Duration.ofMillis(2)).atMost(Duration.ofMinutes(1))
          .until(keeper::kept, Optional::isPresent).orElseThrow();
    });
  }

  @Test
  void aTableAndItsStreamKeepAValue(Borough borough) {
    check((event, name) -> {
      Keeper keeper = borough.service(Keeper.class, "keeper/" + name);
      assertThat(keeper.viaTable(YearMonth.of(2027, 1), event).await()).isEqualTo(event);
      return keeper.rows().compose(rows -> rows.collect(Collectors.toList())).await().getFirst().value();
    });
  }

  @Test
  void aRunKeepsAValueAsItsInputStepsSignalAndResult(Borough borough) {
    check((event, name) -> {
      Relay relay = borough.service(Relay.class, "relay/" + name);
      relay.start(event).compose(_ -> relay.next(event)).await();
      List<Event> both = Workflows.result(borough, Relay.class, "relay/" + name).await().events();
      assertThat(both.getLast()).isEqualTo(event);
      return both.getFirst();
    });
  }

  @Test
  void aViewKeepsAValue(Borough borough) {
    View view = borough.view("kept");
    check((event, name) -> {
      borough.service(Keeper.class, "keeper/" + name).keep(event);
      return view.awaitCurrent(Duration.ofMinutes(1))
          .compose(_ -> view.list(new ScanOptions().setPrefix(ViewRow.keyOf("keeper/" + name)))).await()
          .rows().getFirst().valueAs(Event.class);
    });
  }

  @Test
  void anExchangeKeepsAValue(Borough borough) {
    check((event, _) -> {
      Exchange<Event, Event> exchange = borough.exchange("mirror", Event.class, Event.class);
      Future<List<Event>> answers = exchange.collect(Collectors.toList());
      exchange.end(event);
      return answers.await().getFirst();
    });
  }

  @Test
  void theEventBusKeepsAValue(BoroughCluster cluster) {
    Vertx vertx = cluster.node(0).vertx();
    DeliveryOptions echo = new DeliveryOptions().addHeader("partition", "keeper/bus").addHeader("action", "echo");
    cluster.node(0).borough().expose("keepers", "keeper/*").await();
    check((event, _) -> vertx.eventBus().<Event>request("keepers", event, echo).await().body());
    check((event, _) -> OWN.readValue(vertx.eventBus()
        .<JsonObject>request("keepers", new JsonObject(jsonOf(event)), echo)
        .await().body().encode(), Event.class));
  }

  @Test
  void aPagesRouteKeepsAValue(Borough borough, BoroughCluster cluster) {
    Vertx vertx = cluster.node(0).vertx();
    Router router = Router.router(vertx);
    router.post("/keepers/:name/:method").handler(BoroughWeb.serviceHandler(borough, Keeper.class, "keeper/:name"));
    HttpServer server = vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1").await();
    try {
      HttpApi http = new HttpApi("http://127.0.0.1:" + server.actualPort());
      check((event, _) -> OWN.readValue(http.send("POST", "/keepers/page/echo", jsonOf(event), "Content-Type",
          "application/json").body(), Event.class));
    } finally {
      server.close().await();
    }
  }
}
