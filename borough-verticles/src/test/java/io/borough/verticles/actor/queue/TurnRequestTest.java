package io.borough.verticles.actor.queue;

import static io.borough.testing.Ids.busId;
import static io.borough.testing.Ids.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.topology.ShardId;
import io.borough.testing.BrokenInvariants;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.TestInbound;
import io.borough.verticles.admission.RequestLimit;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@UnitTest
class TurnRequestTest {
  private static TurnRequest timer(long remainingMs) {
    FireTimer due = new FireTimer(ShardId.of(1), "p", List.of(new DueTimer("p", Buffer.buffer("t"), 1)), 1, false);
    ManualTicker ticker = new ManualTicker();
    long deadlineNanos = ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(remainingMs);
    return TurnRequest.ofTimers(new TestInbound<>(due, busId("a"), deadlineNanos, Promise.promise(), ticker),
        new LeaderHint(ShardId.of(1), nodeId("n1"), 7));
  }

  private static TurnRequest request(boolean named, long term, boolean read, boolean repeated) {
    PayloadParts nothing = new PayloadParts(0, null, Buffer.buffer(), List.of(), List.of());
    HandlerRequest sent =
        new HandlerRequest(ShardId.of(1), "p", nothing, Buffer.buffer("id"), named, true, List.of(), term);
    return new TurnRequest(new TestInbound<>(sent, busId("a"), System.nanoTime(), Promise.promise()), sent,
        new LeaderHint(ShardId.of(1), nodeId("n1"), 7), read, repeated);
  }

  /** A request that the network has delayed would count twice when another node has answered it meanwhile. */
  @Test
  void aRequestThatWasSentToAnotherLeaderMayHaveBeenAnswered() {
    assertThat(request(false, 7, false, false).mayBeKnown()).isFalse();
    assertThat(request(false, 5, false, false).mayBeKnown()).isTrue();
    assertThat(request(false, 0, false, false).mayBeKnown()).as("of an earlier build").isTrue();
    assertThat(request(true, 7, false, false).mayBeKnown()).isTrue();
    assertThat(request(false, 7, false, true).mayBeKnown()).isTrue();
    assertThat(request(true, 5, true, false).mayBeKnown()).as("reads run again").isFalse();
  }

  /** The slots of other requests keep the count above zero, so the count alone would not show it. */
  @Test
  void aRequestThatFreesItsSlotTwiceBreaksAnInvariant() {
    RequestSlots slots = new RequestSlots(new RequestLimit(2, 0));
    TurnRequest read = request(false, 7, true, false);
    assertThat(List.of(slots.tryTake(read), slots.tryTake(timer(1)))).containsOnly(true);
    slots.release(read.again());
    assertThat(BrokenInvariants.during(() -> slots.release(read))).singleElement().asString().contains("frees a slot");
  }

  /** Otherwise a turn that hangs would come again each second, and keep its partition from all others. */
  @Test
  void whyATimersTurnHasFailedIsStoredThoughItTookAllItsTime() {
    assertThat(timer(15_000).isLate()).as("no time for another turn").isTrue();
    assertThat(timer(15_000).with(new TimerBatch.Item(null, 0, "hangs")).isLate()).isFalse();
  }

  /** The actor's activation may have taken half a minute before the turn. */
  @Test
  void aTimersTurnLeavesTimeToStoreItsOutcome() {
    assertThat(timer(60_000).callMs()).isEqualTo(30_000);
    assertThat(timer(25_000).callMs()).isEqualTo(15_000);
    assertThat(timer(0).callMs()).isPositive();
  }
}
