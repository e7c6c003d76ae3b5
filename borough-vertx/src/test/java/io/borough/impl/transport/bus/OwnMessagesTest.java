package io.borough.impl.transport.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.transport.VertxCluster;
import io.borough.impl.transport.frame.Frame;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The application's interceptors decide about the messages of other processes. */
@NodeTest
class OwnMessagesTest {
  private static final String NODE = "borough.test.n";

  @RegisterExtension
  private static VertxCluster clustered = new VertxCluster();
  private static Vertx here;
  private static Vertx there;

  private final List<Object> received = new CopyOnWriteArrayList<>();
  private final String address = NODE + UUID.randomUUID();

  @BeforeAll
  static void start() {
    here = clustered.start();
    there = clustered.start();
  }

  @AfterEach
  void removeAllInterceptors() {
    for (EventBus bus : List.of(here.eventBus(), there.eventBus())) {
      BusInternals.INBOUND.interceptorsOf(bus).forEach(bus::removeInboundInterceptor);
      BusInternals.OUTBOUND.interceptorsOf(bus).forEach(bus::removeOutboundInterceptor);
    }
  }

  private void consume(OwnMessages own) {
    await(own.consume(address, message -> received.add(Context.isOnEventLoopThread()
        ? message.headers().get("token") : "on another thread")).completion());
  }

  private static boolean hasToken(DeliveryContext<Object> delivery) {
    return "right".equals(delivery.message().headers().get("token"));
  }

  private static Frame frame() {
    return new Frame.Codec().decodeFromWire(0, Buffer.buffer().appendInt(4).appendInt(0));
  }

  static Stream<Named<Handler<DeliveryContext<Object>>>> guards() {
    return Stream.of(
        Named.of("decides on a worker", delivery -> Vertx.currentContext().executeBlocking(() -> {
          if (hasToken(delivery)) {
            delivery.next();
          }
          return null;
        })),
        Named.of("throws", delivery -> {
          Objects.requireNonNull(delivery.message().headers().get("token"));
          delivery.next();
        }),
        Named.of("reads the body's class first", delivery -> {
          if (delivery.body().getClass() != null && hasToken(delivery)) {
            delivery.next();
          }
        }),
        Named.of("looks for a token in the body too", delivery -> {
          if (hasToken(delivery) || ((JsonObject) delivery.message().body()).containsKey("token")) {
            delivery.next();
          }
        }));
  }

  @ParameterizedTest
  @MethodSource("guards")
  void aGuardAdmitsOnlyFramesWithTheTokenThatTheirSenderHasFetched(Handler<DeliveryContext<Object>> guard) {
    List.of(here, there).forEach(each -> OwnMessages.registerCodec(each.eventBus()));
    here.eventBus().addInboundInterceptor(guard);
    consume(OwnMessages.of(here));
    await(OwnMessages.of(there).send(address, frame()));
    there.eventBus().addOutboundInterceptor(delivery -> there.setTimer(1, fetched -> {
      delivery.message().headers().add("token", "right");
      delivery.next();
    }));
    await(OwnMessages.of(there).send(address, frame()));
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> !received.isEmpty());
    assertThat(received).containsExactly("right");
  }

  @Test
  void framesAreSentAndNotPublished() {
    OwnMessages own = OwnMessages.of(here);
    Promise<Boolean> sent = Promise.promise();
    await(own.consume(address, message -> sent.complete(message.isSend())).completion());
    own.send(address, frame());
    assertThat(await(sent.future())).isTrue();
  }

  @Test
  void theWritesOfSwallowedFramesEndAndAreReported() {
    OwnMessages own = new OwnMessages(here, BusInternals.INBOUND, BusInternals.OUTBOUND, 1);
    here.eventBus().addOutboundInterceptor(swallows -> { });
    for (int i = 0; i < 3; i++) {
      await(own.send(address, frame()));
    }
    assertThat(own.trouble()).contains("outbound", getClass().getName());
  }

  @Test
  void messagesArriveOnAVertxWhoseFieldsAreMissing() {
    OwnMessages own = new OwnMessages(here, null, null, 1);
    consume(own);
    own.send(address, frame());
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> !received.isEmpty());
    here.eventBus().addInboundInterceptor(delivery -> ForkJoinPool.commonPool().execute(delivery::next));
    Promise<Boolean> onItsThread = Promise.promise();
    await(own.onWakeUp("inbox", () -> onItsThread.complete(Context.isOnEventLoopThread()), Runnable::run).completion());
    own.wake("inbox");
    assertThat(await(onItsThread.future())).isTrue();
    assertThat(own.trouble()).isNull();
  }

  @Test
  void anInterceptorThatThrowsStillRefusesTheMessagesOfTheApplication() {
    OwnMessages own = OwnMessages.of(here);
    consume(own);
    await(here.eventBus().localConsumer("app", message -> received.add(message.body())).completion());
    here.exceptionHandler(expected -> { }).eventBus().addInboundInterceptor(delivery -> {
      throw new SecurityException();
    }).send("app", "of the application", new DeliveryOptions().setLocalOnly(true));
    own.send(address, frame());
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> received.contains(null));
    assertThat(received).hasSize(1);
  }
}
