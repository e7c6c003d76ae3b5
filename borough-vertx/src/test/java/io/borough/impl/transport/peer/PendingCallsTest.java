package io.borough.impl.transport.peer;

import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.UnitTest;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

@UnitTest
class PendingCallsTest {
  /** A service keeps a batch of calls until it has answered the last: 200 replies of 1 MiB filled a heap of 256. */
  @Test
  void aCallThatHasEndedDoesNotHoldItsReply() {
    PendingCalls.Call call = new PendingCalls(1, ByteBudget.ofHeap().account(1), Ticker.SYSTEM)
        .add(new BusId("a.1"), System.nanoTime(), Promise.promise(), new Ack());
    WeakReference<WireMessage> reply = answer(call);
    Awaitility.await().until(() -> {
      System.gc();
      return reply.get() == null;
    });
    assertThat(call.isPending()).isFalse();
  }

  /** The node's own gateway and verticles are callers too, and may take their replies slower than they are made. */
  @Test
  void aHandlersReplyFarBeyondTheBudgetIsDroppedAndItsStreamsAreReleased() {
    ByteBudget budget = new ByteBudget(1 << 20);
    PendingCalls calls = new PendingCalls(1, budget.account(1), Ticker.SYSTEM);
    List<WireMessage> released = new ArrayList<>();
    calls.onLateReply((from, reply) -> released.add(reply));
    Promise<WireMessage> caller = Promise.promise();
    PendingCalls.Call call = calls.add(new BusId("a.1"), System.nanoTime(), caller, new Ack());
    budget.account(1).reserve(2 << 20);
    HandlerReply reply = new HandlerReply(
        new PayloadParts(BodyCodec.KIND_BUFFER, "", Buffer.buffer(new byte[100_000]), List.of(), List.of()));

    call.reply(reply);

    assertThat(failureCode(caller.future())).isEqualTo(ErrorCode.CONNECTION_LOST);
    assertThat(released).containsExactly(reply);
    assertThat(budget.reserved()).isEqualTo(2 << 20);
  }

  /** The store's workers read faster than a busy gateway takes the values. */
  @Test
  void aLargeValueFarBeyondTheBudgetIsRefusedBecauseItCanBeReadAgain() {
    ByteBudget budget = new ByteBudget(1 << 20);
    Promise<WireMessage> caller = Promise.promise();
    ReadRequest read = new ReadRequest(ShardId.of(1), false, "p", List.of(Buffer.buffer("k")));
    PendingCalls.Call call =
        new PendingCalls(1, budget.account(1), Ticker.SYSTEM).add(new BusId("a.1"), 0, caller, read).carry(read);
    budget.account(1).reserve(2 << 20);

    call.reply(new ReadReply(List.of(new ReadResult(Buffer.buffer(new byte[100_000]), 1))));

    assertThat(failureCode(caller.future())).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(budget.reserved()).isEqualTo(2 << 20);
  }

  @Test
  void aReplyThatHasWaitedDoesNotCountAgainstItself() {
    Promise<WireMessage> caller = Promise.promise();
    PendingCalls.Call call = new PendingCalls(1, new ByteBudget(1_000).account(1), Ticker.SYSTEM)
        .add(new BusId("a.1"), System.nanoTime(), caller, new Ack());
    HandlerReply reply = new HandlerReply(
        new PayloadParts(BodyCodec.KIND_BUFFER, "", Buffer.buffer(new byte[100_000]), List.of(), List.of()));
    call.holdReply(reply.heldBytes());

    call.reply(reply);

    assertThat(caller.future().result()).isSameAs(reply);
  }

  /** On a node that is too slow for its deadlines, all replies that wait are of this kind. */
  @Test
  void aReplyThatWaitsCountsAfterItsCallHasTimedOutUntilTheServiceGivesItUp() {
    ByteBudget budget = new ByteBudget(1 << 20);
    PendingCalls calls = new PendingCalls(2, budget.account(1), Ticker.SYSTEM);
    WireMessage large = new HandlerReply(
        new PayloadParts(BodyCodec.KIND_BUFFER, "", Buffer.buffer(new byte[100_000]), List.of(), List.of()));
    PendingCalls.Call early = calls.add(new BusId("a.1"), 0, Promise.promise(), large);
    PendingCalls.Call late = calls.add(new BusId("a.1"), 0, Promise.promise(), large);

    early.holdReply(2_000);
    calls.expire(1);
    late.holdReply(3_000);
    assertThat(budget.reserved()).isEqualTo(5_000);

    early.reply(new Ack());
    late.fail(ByteBudget.exhausted());
    assertThat(budget.reserved()).isZero();
  }

  private static WeakReference<WireMessage> answer(PendingCalls.Call call) {
    WireMessage reply = new Ack();
    call.reply(reply);
    return new WeakReference<>(reply);
  }
}
