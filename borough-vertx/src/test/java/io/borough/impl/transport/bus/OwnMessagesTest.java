package io.borough.impl.transport.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The application's interceptors keep the power that they use on purpose. */
@UnitTest
@ExtendWith(VertxExtension.class)
class OwnMessagesTest {
  private static final OwnMessages.Address NODE = new OwnMessages.Address("borough.test.n", "borough.test.c", null);

  private final List<Object> received = new CopyOnWriteArrayList<>();
  private EventBus bus;
  private OwnMessages own;

  @BeforeEach
  void consume(Vertx vertx) {
    bus = vertx.eventBus();
    own = OwnMessages.of(vertx);
    await(own.consume(NODE, message -> received.add(Context.isOnEventLoopThread() ? message.body() : "elsewhere"))
        .completion());
  }

  @Test
  void anInterceptorThatDemandsTheApplicationsTokenKeepsStrangersOutBesideABrokenOne() {
    bus.addOutboundInterceptor(delivery -> {
      delivery.message().headers().add("token", "right");
      delivery.next();
    }).addInboundInterceptor(broken -> { }).addInboundInterceptor(delivery -> {
      assertThat(delivery.message().headers().get("token")).isEqualTo("right");
      delivery.next();
    });
    bus.send(NODE.name(), "of a stranger", new DeliveryOptions().addHeader("token", "wrong"));
    own.send(NODE, "of a node");
    Awaitility.await().until(() -> received.contains("of a node"));
    assertThat(received).containsExactly("of a node");
  }

  @Test
  void aMessageThatWasPickedOutArrivesOnceOnItsContextWhenItIsPassedOn() {
    Promise<DeliveryContext<Object>> held = Promise.promise();
    bus.addInboundInterceptor(delivery -> {
      if (!held.tryComplete(delivery)) {
        delivery.next();
      }
    });
    own.send(NODE, "held");
    own.send(NODE, "second");
    Awaitility.await().until(() -> received.contains("second"));
    await(held.future()).next();
    await(held.future()).next();
    own.send(NODE, "last");
    Awaitility.await().until(() -> received.contains("last"));
    assertThat(received).containsExactly("second", "held", "last");
  }

  @Test
  void interceptorsStillRefuseTheMessagesOfTheApplication() {
    await(bus.consumer("app", message -> received.add(message.body())).completion());
    bus.addInboundInterceptor(refuses -> { }).send("app", "of the application");
    own.send(NODE, "of a node");
    Awaitility.await().until(() -> received.contains("of a node"));
    assertThat(received).containsExactly("of a node");
  }
}
