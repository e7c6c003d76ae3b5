package io.borough.impl.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.Ack;
import io.borough.impl.topology.BusId;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.UnitTest;
import io.vertx.core.Promise;
import java.lang.ref.WeakReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

@UnitTest
class PendingCallsTest {
  /** A service keeps a batch of calls until it has answered the last: 200 replies of 1 MiB filled a heap of 256. */
  @Test
  void aCallThatHasEndedDoesNotHoldItsReply() {
    PendingCalls.Call call = new PendingCalls(1, ByteBudget.ofHeap().account(1))
        .add(new BusId("a.1"), System.nanoTime(), Promise.promise(), new Ack());
    WeakReference<WireMessage> reply = answer(call);
    Awaitility.await().until(() -> {
      System.gc();
      return reply.get() == null;
    });
    assertThat(call.isPending()).isFalse();
  }

  private static WeakReference<WireMessage> answer(PendingCalls.Call call) {
    WireMessage reply = new Ack();
    call.reply(reply);
    return new WeakReference<>(reply);
  }
}
