package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.actor.ActorNode.failureOf;
import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.message.RaftMessages.ReadsConfirmed;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** When the calls of a turn leave its node. The test decides what the Raft group answers, and when. */
@UnitTest
@ExtendWith(VertxExtension.class)
class TurnCallsTest {
  private static final Buffer KEY = Buffer.buffer("key");

  private final Queue<Open> open = new ConcurrentLinkedQueue<>();
  private final Queue<Object> received = new ConcurrentLinkedQueue<>(); // the bodies that actor-b has got
  private Vertx vertx;
  private ActorNode node;

  private record Open(Turn turn, Promise<Payload> reply) {
    Future<Payload> call() {
      return turn.request("actor-b", Payload.of("credit"), new RequestOptions());
    }
  }

  private final class Actor extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      if (turn.partition().equals("actor-b")) {
        received.add(turn.payload().body());
        return Future.succeededFuture();
      }
      turn.put(KEY, KEY);
      Promise<Payload> reply = Promise.promise();
      open.add(new Open(turn, reply));
      return reply.future();
    }
  }

  @BeforeEach
  void start(Vertx given) {
    vertx = given;
    node = new ActorNode(vertx, Actor::new);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Open begin() {
    node.sendOnce("actor-a", false, 30_000);
    return take(open);
  }

  private void confirmLeadership() {
    take(node.questions).reply(new ReadsConfirmed(List.of()));
  }

  private void denyLeadership() {
    take(node.questions).fail(ErrorCode.NOT_LEADER.failure("deposed on purpose"));
  }

  /** Begins a turn while the write of the turn before it is on its way to the log. */
  private Open beginPipelined() {
    Open first = begin();
    node.sendOnce("actor-a", false, 30_000);
    Awaitility.await().until(() -> node.metric("turns.waiting") == 1);
    first.reply().complete();
    return take(open);
  }

  @Test
  void theCallsOfADeposedLeadersTurnAreNotSent() {
    Open turn = begin();
    Future<Payload> request = turn.call();
    denyLeadership();
    Future<Long> write = turn.turn().otherPartition("plain").put(KEY, KEY);
    denyLeadership();
    assertThat(List.of(failureOf(request), failureOf(write))).containsOnly(ErrorCode.UNAVAILABLE);
    assertThat(received).isEmpty();
    assertThat(node.writes).isEmpty();
  }

  @Test
  void theCallOfAPipelinedTurnIsNotSentWhenTheFormerWriteIsLost() {
    Future<Payload> request = beginPipelined().call();
    confirmLeadership();
    take(node.writes).fail(ErrorCode.LEADERSHIP_LOST.failure("lost on purpose"));
    assertThat(failureOf(request)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(received).isEmpty();
  }

  @Test
  void theCallOfAPipelinedTurnIsSentWhenTheFormerWriteIsApplied() {
    node.answered(beginPipelined().call());
    assertThat(received).containsExactly("credit");
  }

  /** The call is no part of the turn, which its caller's node runs again. */
  @Test
  void aCallThatHasLeftStaysWhenTheTurnsWriteIsRefusedAndIsMadeAgain() {
    Future<Payload> request = node.turn("");
    Open first = take(open);
    node.answered(first.call());
    first.reply().complete();
    take(node.writes).fail(ErrorCode.NOT_LEADER.failure("deposed on purpose"));
    Open second = take(open);
    node.answered(second.call());
    second.reply().complete();
    node.answered(request);
    assertThat(received).containsExactly("credit", "credit");
  }

  @Test
  void aTurnThatHasTimedOutCallsOnlyWhileItsNodeLeads() {
    node.close();
    node = new ActorNode(vertx, Actor::new, new ActorOptions().setTurnTimeoutMs(50));
    Future<Payload> request = node.turn("");
    Open late = take(open);
    assertThat(failureOf(request)).isEqualTo(ErrorCode.TURN_FAILED);
    Future<Payload> deposed = late.call();
    denyLeadership();
    assertThat(failureOf(deposed)).isEqualTo(ErrorCode.UNAVAILABLE);
    node.answered(late.call());
    assertThat(received).containsExactly("credit");
  }

  /** A commit handler may be called when another node leads. */
  @Test
  void aTurnThatHasTakenEffectCallsUnchecked() {
    Open turn = begin();
    Promise<Payload> told = Promise.promise();
    turn.turn().onCommit(revision -> turn.call().onComplete(told));
    turn.reply().complete();
    Inbound<WriteRequest> write = take(node.writes);
    write.reply(new WriteReply(2));
    await(told.future()); // nobody answers a question about the leadership
  }

  @Test
  void aBodyIsSentAsItWasAtTheCall() {
    JsonObject json = new JsonObject().put("cents", 1);
    Buffer bytes = Buffer.buffer("one");
    Turn turn = begin().turn();
    List<Future<Payload>> calls = List.of(turn.request("actor-b", Payload.of(json), new RequestOptions()),
        turn.request("actor-b", Payload.of(bytes), new RequestOptions()));
    json.put("cents", 2);
    bytes.setString(0, "two");
    calls.forEach(node::answered);
    assertThat(received).containsExactlyInAnyOrder(new JsonObject().put("cents", 1), Buffer.buffer("one"));
  }

  @Test
  void aCircleOfCallsIsFoundByAProbe() {
    Open first = begin();
    node.sendOnce("actor-c", false, 30_000);
    Open second = take(open);
    List<Future<Payload>> calls = List.of(first.turn().request("actor-c", Payload.of(null), new RequestOptions()),
        second.turn().request("actor-a", Payload.of(null), new RequestOptions()));
    confirmLeadership();
    confirmLeadership();
    assertThat(failureOf(Future.all(calls))).isEqualTo(ErrorCode.WOULD_DEADLOCK);
  }

  /** The first attempt may have been applied, and the withdrawn one has not looked for its stored reply. */
  @Test
  void aWithdrawnRepetitionLeavesTheOutcomeUnknown() {
    Queue<Inbound<StoredReplyRequest>> repeated = new ConcurrentLinkedQueue<>();
    await(node.client.messenger().handle(
        new MessageDispatcher(Service.STORAGE).on(StoredReplyRequest.class, repeated::add)));
    Future<Payload> request = node.turn("");
    take(open).reply().complete();
    take(node.writes).fail(ErrorCode.LEADERSHIP_LOST.failure("unknown on purpose"));
    take(repeated).fail(ErrorCode.WOULD_DEADLOCK.failure("withdrawn on purpose"));
    assertThat(failureOf(request)).isEqualTo(ErrorCode.LEADERSHIP_LOST);
  }
}
