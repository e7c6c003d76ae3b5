package io.borough.impl.transport.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.transport.RefusalLog;
import io.borough.impl.transport.StalledPort;
import io.borough.impl.transport.VertxCluster;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.impl.MessageImpl;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A process that sends plain requests over a clustered event bus and reads no replies, at a budget of 32 MiB. */
@NodeTest
class PlainRepliesTest {
  private static final int MIB = 1 << 20;
  private static final Buffer LARGE = Buffer.buffer(new byte[MIB / 4]);
  private static final DeliveryOptions PATIENT = new DeliveryOptions().setSendTimeout(120_000);

  @RegisterExtension
  private static VertxCluster cluster = new VertxCluster();

  private static StalledPort port;
  private static Vertx node;
  private static Vertx deaf;
  private static Vertx healthy;

  private final String address = UUID.randomUUID().toString();
  private final ByteBudget budget = new ByteBudget(32 * MIB);
  private final RefusalLog refusals = new RefusalLog();
  private final PlainReplies replies = new PlainReplies(node, budget, refusals);
  private final AtomicInteger received = new AtomicInteger();
  private final AtomicInteger ran = new AtomicInteger();
  private final List<Message<?>> held = new ArrayList<>();
  private int sent;

  @BeforeAll
  static void startCluster() throws IOException {
    port = new StalledPort();
    node = cluster.start(new EventBusOptions().setPort(0).setClusterPingInterval(3_600_000) // no pong comes back
        .setSendBufferSize(64 << 10)); // a buffer that the kernel sizes may take a whole reply
    deaf = cluster.start(port.options());
    healthy = cluster.start();
  }

  @AfterAll
  static void closePort() throws IOException {
    port.close();
  }

  /** A request with the body "hold" is answered together with the next other request. */
  @BeforeEach
  void serve() {
    await(node.eventBus().<String>consumer(address, request -> {
      if (replies.admit(request)) {
        ran.incrementAndGet();
        held.add(request);
        if (!request.body().equals("hold")) {
          held.forEach(each -> replies.reply(each, LARGE, new DeliveryOptions().addHeader("of", "node")));
          held.clear();
        }
      }
      received.incrementAndGet();
    }).completion());
    assertThat(await(ask(deaf, "now")).headers().get("of")).isEqualTo("node");
    Awaitility.await().until(() -> budget.reserved() == 0 && received.get() == 1);
    port.stall();
  }

  @AfterEach
  void everythingIsReleased() {
    port.resume();
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> budget.reserved() == 0);
  }

  private Future<Message<Buffer>> ask(Vertx from, String body) {
    sent++;
    return from.eventBus().request(address, body, PATIENT);
  }

  /** Waits for every request that was sent, because a reply may arrive before its request counts as received. */
  private List<Future<Message<Buffer>>> askUnread(int count, String body) {
    List<Future<Message<Buffer>>> asked = Stream.generate(() -> ask(deaf, body)).limit(count).toList();
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> received.get() == sent);
    return asked;
  }

  private static List<ErrorCode> failureCodesOf(List<Future<Message<Buffer>>> asked) {
    port.resume();
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> asked.stream().allMatch(Future::isComplete));
    return asked.stream().filter(Future::failed)
        .map(each -> ErrorCode.valueOf(new JsonObject(each.cause().getMessage()).getString("code"))).toList();
  }

  @Test
  void theRequestsOfAProcessThatDoesNotReadAreRefusedAndOtherProcessesAreServed() {
    List<Future<Message<Buffer>>> asked = askUnread(200, "now");
    int refused = 201 - ran.get();

    assertThat(budget.reserved()).isBetween(1L, 8L * MIB);
    assertThat(await(ask(healthy, "now")).body()).isEqualTo(LARGE);
    assertThat(failureCodesOf(asked)).isNotEmpty().hasSize(refused).containsOnly(ErrorCode.OVERLOADED);
    assertThat(await(ask(deaf, "now")).body()).isEqualTo(LARGE);
  }

  @Test
  void requestsThatHaveRunAndWhoseRepliesFindNoRoomEndAsUnknown() {
    List<Future<Message<Buffer>>> asked = askUnread(200, "hold");
    askUnread(1, "now");

    assertThat(budget.reserved()).isBetween(1L, 8L * MIB);
    assertThat(failureCodesOf(asked)).isNotEmpty().containsOnly(ErrorCode.CONNECTION_LOST);
  }

  @Test
  void oneUnreadReplyThatTakesTheWholeShareShutsNoOtherProcessOut() {
    Buffer huge = Buffer.buffer(new byte[6 * MIB]);
    await(node.eventBus().consumer(address + ".huge", request -> replies.reply(request, huge, new DeliveryOptions()))
        .completion());
    Future<Message<Buffer>> unread = deaf.eventBus().request(address + ".huge", "", PATIENT);
    Awaitility.await().until(() -> budget.reserved() > 8 * MIB || unread.isComplete());
    assertThat(unread.isComplete()).as("%s", unread).isFalse();

    assertThat(await(ask(healthy, "now")).body()).isEqualTo(LARGE);
    Future<Message<Buffer>> behindIt = askUnread(1, "now").get(0);
    assertThat(failureCodesOf(List.of(unread, behindIt))).containsExactly(ErrorCode.OVERLOADED);
  }

  /** The address is part of every answer, also of a failure. */
  @Test
  void aRequestWithAVeryLongReplyAddressIsNotRunAndNotAnswered() {
    deaf.eventBus().addOutboundInterceptor(new Handler<>() {
      @Override
      public void handle(DeliveryContext<Object> delivery) {
        deaf.eventBus().removeOutboundInterceptor(this);
        ((MessageImpl<?, ?>) delivery.message()).setReplyAddress("x".repeat(MIB));
        delivery.next();
      }
    });
    askUnread(1, "now");

    assertThat(ran).hasValue(1);
    assertThat(refusals.count()).isEqualTo(1);
  }

  @Test
  void failuresAreBoundedTooAndThoseThatAreDroppedAreCounted() {
    askUnread(8_000, "now");

    assertThat(budget.reserved()).isLessThan(8L * MIB);
    assertThat(refusals.count()).isPositive();
    assertThat(await(ask(healthy, "now")).body()).isEqualTo(LARGE);
  }
}
