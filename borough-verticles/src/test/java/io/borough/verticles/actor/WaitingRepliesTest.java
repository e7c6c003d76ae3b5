package io.borough.verticles.actor;

import static io.borough.verticles.actor.ActorNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.memory.ByteBudget;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.admission.ReplyForecast;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replies between the actor's answer and the confirmation that this node still leads. */
@UnitTest
@ExtendWith(VertxExtension.class)
class WaitingRepliesTest {
  private static final Buffer KEY = Buffer.buffer("key");
  private static final int LARGE_BYTES = 4 << 20;
  private static final Buffer LARGE = Buffer.buffer(new byte[LARGE_BYTES]);
  private static final int REFUSAL_BYTES = 60_000;
  private static final int MEDIUM_BYTES = 2_000;

  private final Queue<Promise<Payload>> later = new ConcurrentLinkedQueue<>();
  private ActorNode node;
  private volatile Context actorContext;
  private volatile WeakReference<Buffer> lastFreshBody;
  private volatile Runnable beforeAnswer = () -> { };

  /** Answers with the very objects in which it counts its turns, or with many bytes. */
  private final class Counter extends PartitionActor {
    private final JsonObject state = new JsonObject().put("turns", 0);
    private final Buffer marks = Buffer.buffer();

    @Override
    public Future<Payload> turn(Turn turn) {
      state.put("turns", state.getInteger("turns") + 1);
      marks.appendString("x");
      String wanted = turn.payload().body();
      if (!List.of("medium", "later", "fresh").contains(wanted)) { // a write needs room of its own
        turn.put(KEY, KEY);
      }
      return answer(wanted);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return answer(read.payload().body());
    }

    private Future<Payload> answer(String wanted) {
      beforeAnswer.run();
      if (wanted.equals("later")) {
        actorContext = Vertx.currentContext();
        return Future.future(later::add);
      } else if (wanted.equals("refusal")) {
        JsonObject body = new JsonObject().put("why", "x".repeat(REFUSAL_BYTES));
        return Future.failedFuture(new HandlerException(409, "REFUSED", "refused on purpose", body));
      }
      return Future.succeededFuture(Payload.of(switch (wanted) {
        case "" -> null;
        case "large" -> LARGE;
        case "fresh" -> freshBody();
        case "medium" -> "x".repeat(MEDIUM_BYTES);
        case "marks" -> marks;
        default -> state;
      }));
    }
  }

  private Buffer freshBody() {
    Buffer body = Buffer.buffer(new byte[LARGE_BYTES]);
    lastFreshBody = new WeakReference<>(body);
    return body;
  }

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, Counter::new, new DeploymentOptions(), 100_000);
    node.answered(node.turn(""));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Future<Payload> read(String body) {
    return node.client.request("actor-a", Payload.of(body), new RequestOptions().setRead(true).setTimeoutMs(60_000));
  }

  /** The turn's write may never be applied. */
  @ParameterizedTest
  @CsvSource({"state, {\"turns\":1}", "marks, x"})
  void aReplyDoesNotShowWhatALaterTurnHasDoneToItsBody(String field, String expected) {
    Future<Payload> read = read(field);
    Awaitility.await().until(() -> !node.questions.isEmpty());
    node.turn("");
    Awaitility.await().until(() -> !node.writes.isEmpty());

    assertThat(node.answered(read).<Object>body()).hasToString(expected);
  }

  /** The budget counts the reply once. */
  @Test
  void aReplyThatWaitsDoesNotKeepTheBodyThatItWasCopiedFrom() {
    Future<Payload> read = read("fresh");
    Awaitility.await().until(() -> !node.questions.isEmpty());
    Awaitility.await().until(() -> {
      System.gc();
      return lastFreshBody.get() == null;
    });
    assertThat(node.answered(read).<Buffer>body().length()).isEqualTo(LARGE_BYTES);
  }

  /** The budget does not count a refused reply at all, and so nothing would bound these bodies. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTurnThatWaitsDoesNotKeepTheBodyThatItsActorReturnedLater(boolean refused) {
    Future<Payload> call =
        node.client.request("actor-a", Payload.of("later"), new RequestOptions().setTimeoutMs(60_000));
    Awaitility.await().until(() -> !later.isEmpty());
    node.answersReads = false;
    ByteBudget.Account others = node.client.budget().account(1);
    others.reserve(refused ? 2 * others.maxBytes() : 0);
    actorContext.runOnContext(returned -> later.remove().complete(Payload.of(freshBody())));
    Awaitility.await().until(() -> {
      System.gc();
      return lastFreshBody != null && lastFreshBody.get() == null;
    });
    assertThat(call.isComplete()).isFalse();
  }

  @Test
  void theBodyOfARefusalCountsWhileItWaits() {
    Future<Payload> read = read("refusal");
    Awaitility.await().until(() -> !node.questions.isEmpty());
    assertThat(node.client.budget().reserved()).isGreaterThan(REFUSAL_BYTES);
    assertThatThrownBy(() -> node.answered(read)).hasMessageContaining("refused on purpose");
    Awaitility.await().until(() -> node.client.budget().reserved() == 0);
  }

  /** A failed turn would end the actor, and with it the streams of all its subscribers. */
  @Test
  void aBudgetThatOthersHaveFilledFailsNoTurnWithoutWrites() {
    ByteBudget.Account others = node.client.budget().account(1);
    beforeAnswer = () -> others.reserve(others.maxBytes());
    assertThat(node.answered(node.turn("medium")).<String>body()).hasSize(MEDIUM_BYTES);
  }

  /** Actors that answer later have all been called before the first of their replies takes any room. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeReplyThatFindsTheBudgetOverdrawnIsRefusedAndNothingIsWritten(boolean read) {
    ByteBudget.Account others = node.client.budget().account(1);
    beforeAnswer = () -> others.reserve(2 * others.maxBytes());
    Future<Payload> large =
        node.client.request("actor-a", Payload.of("large"), new RequestOptions().setRead(read).setTimeoutMs(60_000));
    Awaitility.await().until(() -> large.isComplete() || !node.questions.isEmpty() || !node.writes.isEmpty());
    assertThat(node.writes).isEmpty();
    assertThatThrownBy(() -> node.answered(large)).hasMessageContaining(ByteBudget.exhausted().getMessage());
    assertThat(failureOf(large)).isEqualTo(ErrorCode.OVERLOADED);
    Awaitility.await().until(() -> node.client.budget().reserved() == others.reserved());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void actorsWhoseRepliesHaveFoundTheBudgetFullAreCalledForFewerRequests(boolean read) {
    int open = (int) (node.client.budget().maxBytes() / 2 / (LARGE_BYTES / 8)) + 2; // one large reply is enough then
    RequestOptions options = new RequestOptions().setRead(read).setTimeoutMs(60_000);
    for (int i = 0; i < open; i++) {
      node.client.request("actor-" + i, Payload.of("later"), options);
    }
    Awaitility.await().until(() -> later.size() == open);
    ByteBudget.Account others = node.client.budget().account(1);
    others.reserve(others.maxBytes());
    Awaitility.await().untilAsserted(() -> assertThatThrownBy(() -> node.answered(node.turn("fresh")))
        .hasMessageContaining(ReplyForecast.exhausted().getMessage()));
  }

  @Test
  void theOpenReadsOfOnePartitionLeaveRoomForTheRepliesOfOthers() {
    int open = (int) (node.client.budget().maxBytes() / 2 / (LARGE_BYTES / 8)) * 2;
    for (int i = 0; i < open; i++) {
      read("later");
    }
    Awaitility.await().until(() -> later.size() == open);
    ByteBudget.Account others = node.client.budget().account(1);
    others.reserve(others.maxBytes());
    later.remove().complete(Payload.of(LARGE));
    Awaitility.await().until(() -> !node.questions.isEmpty());
    others.release(others.maxBytes());
    node.answered(node.client.request("actor-b", Payload.of(""), new RequestOptions()));
  }

  @Test
  void turnsAndReadsThatHaveEndedLeaveRoomForOthers() {
    ByteBudget.Account others = node.client.budget().account(1);
    others.reserve(others.maxBytes());
    for (int i = 0; i < others.maxBytes() / 2 / LARGE_BYTES + 10; i++) {
      node.answered(read("large"));
      node.answered(node.turn("fresh"));
    }
  }

  /** A context whose worker pool was closed runs no more tasks, and so answers nothing. */
  @Test
  void aReplyThatWaitsWhenItsActorIsUndeployedDoesNotCountAnyMore() {
    read("large");
    Awaitility.await().until(() -> !node.questions.isEmpty());
    node.undeploy();
    Awaitility.await().until(() -> node.client.budget().reserved() == 0);
  }

  @Test
  void readsAreRefusedOnceTheRepliesThatWaitHaveTheCallersShare() {
    long count = node.client.budget().maxBytes() / 2 / LARGE_BYTES + 2;
    List<Future<Payload>> reads = Stream.generate(() -> read("large")).limit(count).toList();

    assertThat(failureOf(reads.get(reads.size() - 1))).isEqualTo(ErrorCode.OVERLOADED);
    reads.subList(0, reads.size() - 1).forEach(node::answered);
    Awaitility.await().until(() -> node.client.budget().reserved() == 0);
  }
}
