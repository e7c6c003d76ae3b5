package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.transport.VertxCluster;
import io.borough.impl.transport.frame.Frame;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.testing.BufferSink;
import io.borough.testing.FunctionHandler;
import io.borough.testing.Futures;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nodes serve whatever their application does on its event bus. Three nodes and a client are on three clustered Vert.x
 * instances. On a fourth, which is not clustered, a node and a client use sockets, and another such pair uses the bus.
 * These four start and stop while interceptors pass nothing on.
 */
@NodeTest
@TestMethodOrder(OrderAnnotation.class)
class ApplicationBusTest {
  /** A lost frame may be noticed only during a later call, so the cases that lose some come last. */
  private static final int LOSES_FRAMES = Order.DEFAULT + 1;
  private static final Buffer KEY = Buffer.buffer("key");
  private static final Handler<DeliveryContext<Object>> SWALLOWS = delivery -> { };

  @RegisterExtension
  private static VertxCluster clustered = new VertxCluster();

  private static final List<Vertx> INSTANCES = new ArrayList<>();
  private static final List<Borough> NODES = new ArrayList<>();

  private final List<Runnable> undo = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path folder) {
    INSTANCES.addAll(List.of(clustered.start(), clustered.start(), clustered.start(), Vertx.vertx()));
    plainBus().addInboundInterceptor(SWALLOWS).addOutboundInterceptor(SWALLOWS);
    await(INSTANCES.get(0).eventBus().consumer("borough.borough.hello", message -> { }).completion());
    await(INSTANCES.get(1).eventBus().consumer("borough.borough.hello." + NodeAnnouncement.VERSION, message -> { })
        .completion());
    LocalCluster model = new LocalCluster(folder).withShards(1).withoutFailOver().withRequestTimeoutMs(20_000);
    for (int i = 0; i < INSTANCES.size(); i++) {
      Borough node = start(i, model.options(i).setTransport(i < 3 ? Transport.BUS : Transport.SOCKETS));
      await(FunctionHandler.deploy(node, ApplicationBusTest::echo));
    }
    BoroughOptions client = new BoroughOptions().setRole(Role.CLIENT).setRequestTimeoutMs(20_000);
    start(2, new BoroughOptions(client).setTransport(Transport.BUS));
    start(3, new BoroughOptions(client).setTransport(Transport.SOCKETS)
        .setBase(List.of("127.0.0.1:" + await(NODES.get(3).ring()).nodes().get(0).port())));
    Borough inner = start(3, model.options(4).setClusterName("inner").setTransport(Transport.BUS));
    await(FunctionHandler.deploy(inner, ApplicationBusTest::echo));
    start(3, client.setClusterName("inner").setTransport(Transport.BUS));
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> await(NODES.get(0).ring()).isSettled());
    plainBus().removeInboundInterceptor(SWALLOWS).removeOutboundInterceptor(SWALLOWS);
  }

  private static Borough start(int instance, BoroughOptions options) {
    Borough node = Borough.create(INSTANCES.get(instance), options);
    NODES.add(node);
    await(node.start());
    return node;
  }

  @AfterAll
  static void stop() {
    plainBus().addInboundInterceptor(SWALLOWS).addOutboundInterceptor(SWALLOWS);
    await(Future.join(NODES.stream().map(Borough::stop).toList()));
    await(INSTANCES.get(3).close());
  }

  @AfterEach
  void undo() {
    undo.forEach(Runnable::run);
    undo.clear();
  }

  private static Future<Payload> echo(Request request) {
    return Future.succeededFuture(Payload.of(null).stream("body", request.payload().stream("body")));
  }

  private static EventBus plainBus() {
    return INSTANCES.get(3).eventBus();
  }

  private static Stream<EventBus> buses() {
    return INSTANCES.stream().map(Vertx::eventBus);
  }

  private void inbound(EventBus bus, Handler<DeliveryContext<Object>> interceptor) {
    bus.addInboundInterceptor(interceptor);
    undo.add(() -> bus.removeInboundInterceptor(interceptor));
  }

  private void outbound(EventBus bus, Handler<DeliveryContext<Object>> interceptor) {
    bus.addOutboundInterceptor(interceptor);
    undo.add(() -> bus.removeOutboundInterceptor(interceptor));
  }

  /** A request with a stream is not repeated, so it fails when a single frame is lost or overtaken. */
  private static void assertAllServe() {
    for (Borough node : NODES) {
      await(node.partition("p").put(KEY, Buffer.buffer(node.nodeId())));
      assertThat(await(node.partition("p").get(KEY))).hasToString(node.nodeId());
      BufferSink echo = new BufferSink();
      await(node.request("p", Payload.of(null).stream("body", ListStream.ofNumbers(5, "", null)))
          .compose(reply -> reply.stream("body").pipeTo(echo)));
      assertThat(echo.text()).isEqualTo("01234");
    }
  }

  private static void awaitAllServe() {
    Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions()
        .untilAsserted(ApplicationBusTest::assertAllServe);
  }

  private static Handler<DeliveryContext<Object>> passesIf(Predicate<DeliveryContext<Object>> condition) {
    return delivery -> {
      if (condition.test(delivery)) {
        delivery.next();
      }
    };
  }

  static Stream<Named<Handler<DeliveryContext<Object>>>> interceptors() {
    AtomicInteger count = new AtomicInteger();
    return Stream.of(
        Named.of("reads the body's class", passesIf(delivery -> delivery.body().getClass() != null)),
        Named.of("casts the body", passesIf(delivery -> (JsonObject) delivery.message().body() == null)),
        Named.of("throws now and then", passesIf(delivery -> 1 / (count.incrementAndGet() % 3) >= 0)),
        Named.of("demands a header", passesIf(delivery -> delivery.message().headers().contains("token"))),
        Named.of("adds a header", passesIf(delivery -> delivery.message().headers().add("a", "b") != null)),
        Named.of("allows only its addresses", passesIf(delivery -> delivery.message().address().startsWith("app."))),
        Named.of("refuses", delivery -> delivery.fail(403, "forbidden")),
        Named.of("never goes on", SWALLOWS),
        Named.of("goes on late", delivery -> INSTANCES.get(3).setTimer(1 + count.incrementAndGet() % 50,
            late -> delivery.next())),
        Named.of("goes on in another thread", delivery -> ForkJoinPool.commonPool().execute(delivery::next)),
        Named.of("goes on twice", delivery -> {
          delivery.next();
          delivery.next();
        }));
  }

  @ParameterizedTest
  @MethodSource("interceptors")
  void nodesOfOneProcessOrWithSocketsServeBesideAnInterceptorAndAfterIt(Handler<DeliveryContext<Object>> interceptor) {
    inbound(plainBus(), interceptor);
    assertAllServe();
    undo();
    outbound(plainBus(), interceptor);
    assertAllServe();
    undo();
    assertAllServe();
  }

  @Test
  void theFirstNodeOfAVertxStartsWhileInterceptorsPassNothingOn(@TempDir Path folder) {
    Vertx vertx = Vertx.vertx();
    vertx.eventBus().addInboundInterceptor(SWALLOWS).addOutboundInterceptor(SWALLOWS);
    Borough node = Borough.create(vertx,
        new LocalCluster(folder).withShards(1).withRequestTimeoutMs(20_000).options(0).setTransport(Transport.BUS));
    undo.add(() -> await(node.stop()));
    undo.add(() -> await(vertx.close()));
    await(node.start());
    await(node.partition("p").put(KEY, KEY));
  }

  @Test
  void nodesOfSeveralProcessesServeBesideInterceptorsThatStumbleOverTheBody() {
    buses().forEach(bus -> {
      inbound(bus, passesIf(delivery -> delivery.body().getClass() != null));
      inbound(bus, passesIf(delivery -> delivery.message().body().getClass() != null));
      outbound(bus, passesIf(delivery -> ((JsonObject) delivery.body()).isEmpty()));
    });
    assertAllServe();
  }

  @Test
  @Order(LOSES_FRAMES)
  void nodesServeBesideInterceptorsThatAddAndCheckATokenLater() {
    INSTANCES.forEach(vertx -> outbound(vertx.eventBus(), delivery -> vertx.runOnContext(later -> {
      delivery.message().headers().add("token", "right");
      delivery.next();
    })));
    INSTANCES.forEach(vertx -> inbound(vertx.eventBus(), delivery -> vertx.executeBlocking(() -> {
      passesIf(checked -> checked.message().headers().contains("token")).handle(delivery);
      return null;
    })));
    awaitAllServe();
  }

  @Test
  @Order(LOSES_FRAMES)
  void nodesServeBesideTheCodecsOfTheApplication() {
    buses().forEach(bus -> {
      bus.codecSelector(body -> "missing").unregisterCodec(Frame.Codec.NAME);
      undo.add(() -> bus.codecSelector(body -> null));
    });
    awaitAllServe();
  }

  @Test
  void nodesServeBesideConsumersOfTheirAddressesAndMessagesToThem() {
    Set<String> addresses = ConcurrentHashMap.newKeySet();
    buses().forEach(bus -> inbound(bus, delivery -> {
      addresses.add(delivery.message().address());
      delivery.next();
    }));
    assertAllServe();
    undo();
    assertThat(addresses).anyMatch(each -> each.startsWith("borough.raft.")).anyMatch(each -> each.contains(".n."));
    addresses.removeIf(each -> each.contains(".n.")); // a consumer of frames takes its share of them
    buses().forEach(bus -> List.copyOf(addresses).forEach(address -> {
      MessageConsumer<Object> consumer = bus.consumer(address, message -> { });
      await(consumer.completion());
      undo.add(() -> await(consumer.unregister()));
      bus.send(address, "text").publish(address, null).publish(address, new byte[3]);
    }));
    assertAllServe();
  }

  @Test
  @Order(LOSES_FRAMES)
  void anInterceptorThatCastsTheFramesOfOthersShowsInTheHealthUntilItIsGone() {
    inbound(INSTANCES.get(2).eventBus(), passesIf(delivery -> ((JsonObject) delivery.message().body()).isEmpty()));
    List<Borough> cutOff = List.of(NODES.get(2), NODES.get(4));
    Awaitility.await().atMost(Futures.PATIENCE).untilAsserted(() -> cutOff.forEach(node -> {
      NODES.forEach(each -> each.partition("p").get(KEY));
      assertThat(await(node.readiness()).causes()).contains("bus: ", "inbound", getClass().getName());
    }));
    undo();
    cutOff.forEach(node -> assertThat(await(node.readiness()).causes()).doesNotContain("bus: "));
    awaitAllServe();
  }
}
