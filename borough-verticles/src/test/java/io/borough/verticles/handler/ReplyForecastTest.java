package io.borough.verticles.handler;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.borough.Payload;
import io.borough.Request;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.admission.ReplyForecast;
import io.borough.verticles.admission.RequestLimit;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class ReplyForecastTest {
  private static final int MIB = 1 << 20;
  private static final int MAX_OPEN = 1_024;

  private final ManualTicker ticker = new ManualTicker();
  private final ByteBudget budget = new ByteBudget(64 * MIB);
  private final ReplyForecast forecast = new ReplyForecast(ticker);

  private void reply(int count, int bytes) {
    for (int i = 0; i < count; i++) {
      forecast.replied(bytes, budget);
    }
  }

  private void replyIntoFullBudget(int bytes) {
    ByteBudget.Account account = budget.account(1);
    account.reserve(budget.maxBytes());
    reply(100, bytes);
    account.release(budget.maxBytes());
  }

  @Test
  void largeRepliesThatFindRoomLimitNothing() {
    reply(1_000, 8 * MIB);
    assertThat(forecast.hasRoom(() -> 1_000_000, budget)).isTrue();
  }

  @Test
  void afterRepliesWithoutRoomTheOpenRequestsMayFillHalfOfTheBudget() {
    replyIntoFullBudget(MIB);
    assertThat(forecast.hasRoom(() -> 31, budget)).isTrue();
    assertThat(forecast.hasRoom(() -> 33, budget)).isFalse();
  }

  @Test
  void oneRequestIsAdmittedWhateverItsReplyWillTake() {
    replyIntoFullBudget(100 * MIB);
    assertThat(forecast.hasRoom(() -> 0, budget)).isTrue();
  }

  @Test
  void theLimitEndsSoonWithSmallRepliesAndSlowlyWithLargeOnesThatFindRoom() {
    replyIntoFullBudget(MIB);
    reply(100, MIB);
    assertThat(forecast.hasRoom(() -> 40, budget)).isFalse();
    reply(10_000, MIB);
    assertThat(forecast.hasRoom(() -> 1_000_000, budget)).isTrue();

    replyIntoFullBudget(MIB);
    reply(100, 10);
    assertThat(forecast.hasRoom(() -> 1_000_000, budget)).isTrue();
  }

  /** One of the refused requests may be the one that would end the long polls. */
  @Test
  void longPollsAreNotLockedOutByALargeReplyOfSomeSecondsAgo() {
    replyIntoFullBudget(MIB);
    ticker.advance(Duration.ofSeconds(1));
    reply(1, MIB);
    ticker.advance(Duration.ofSeconds(2));
    assertThat(forecast.hasRoom(() -> 300, budget)).isFalse();
    ticker.advanceNanos(1);
    assertThat(forecast.hasRoom(() -> 300, budget)).isTrue();
  }

  @Test
  void aBurstForAHandlerThatAnswersLaterIsRefusedOnceItsRepliesHaveFoundNoRoom(Vertx vertx) {
    ClientRuntime client = new ClientRuntime(new BoroughOptions(), Ticker.SYSTEM, NodeClock.SYSTEM);
    await(client.open(vertx, "c1"));
    try {
      HandlerPool handlers = leadOnlyShard(vertx, client);
      Payload large = Payload.of(Buffer.buffer(new byte[MIB]));
      replaceHandler(vertx, handlers, request -> Future.succeededFuture(large));
      ByteBudget.Account others = client.budget().account(1);
      others.reserve(others.maxBytes());
      for (int i = 0; i < 50; i++) {
        await(ask(client));
      }
      others.release(others.maxBytes());

      Queue<Promise<Payload>> called = new ConcurrentLinkedQueue<>();
      replaceHandler(vertx, handlers, request -> Future.future(called::add));
      long count = client.budget().maxBytes() / MIB;
      List<Future<Payload>> burst = Stream.generate(() -> ask(client)).limit(count).toList();
      Awaitility.await().until(() -> called.size() + burst.stream().filter(Future::failed).count() == count);

      assertThat(called.size()).isCloseTo((int) count / 2, within(2));
      assertThat(burst).filteredOn(Future::failed).allMatch(refused -> failureCode(refused) == ErrorCode.OVERLOADED);
    } finally {
      await(client.close());
    }
  }

  private static void replaceHandler(Vertx vertx, HandlerPool pool, Function<Request, Future<Payload>> function) {
    await(FunctionHandler.undeployAll(vertx));
    await(vertx.deployVerticle(
        new HandlerVerticle(pool, new FunctionHandler(function), new RequestLimit(MAX_OPEN, 0))));
  }

  private static Future<Payload> ask(ClientRuntime client) {
    return client.request("orders", Payload.of("x"), new RequestOptions().setTimeoutMs(60_000));
  }

  private HandlerPool leadOnlyShard(Vertx vertx, ClientRuntime client) {
    RingNode self = new RingNode(nodeId("n1"), "i1", "127.0.0.1", 1, 2, 3, -1, "", 1, NodeState.UP);
    client.membership().setSelf(new NodeAnnouncement(client.messenger().busId(), true, self, "c1", List.of(), false));
    Awaitility.await().until(() -> client.membership().byNodeId(self.nodeId()) != null);
    client.routes().setRing(Ring.founded("borough", "c1", self, UUID.randomUUID(), 1, UUID::randomUUID));
    client.routes().setLeader(new LeaderHint(ShardId.of(1), self.nodeId(), 7));
    HandlerPool handlers = new HandlerPool(Ticker.SYSTEM, forecast);
    await(vertx.deployVerticle(new RequestDispatcherVerticle(client.handlerHost(), client.membership(),
        client.routes(), shard -> null, self.nodeId(), handlers, new DeploymentRegistry(Ticker.SYSTEM),
        new RequestLimit(MAX_OPEN, 0), vertx::getOrCreateContext)));
    return handlers;
  }
}
