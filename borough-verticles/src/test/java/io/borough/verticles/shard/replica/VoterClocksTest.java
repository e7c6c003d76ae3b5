package io.borough.verticles.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.NodeClock;
import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.impl.topology.BusId;
import io.borough.testing.UnitTest;
import io.borough.verticles.raft.ManualLoop;
import io.borough.verticles.raft.ManualMessenger;
import io.borough.verticles.raft.group.FakeReplica;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which time of day a majority of clocks tells, and how far away that majority is. */
@UnitTest
class VoterClocksTest {
  private static final long NOON = 1_700_000_000_000L;

  @Test
  void oneWrongClockOfThreeIsOutvoted() {
    assertThat(VoterClocks.medianOf(List.of(NOON + 40, NOON, 1_000L), 3)).isEqualTo(NOON);
    assertThat(VoterClocks.medianOf(List.of(NOON, 2 * NOON, NOON + 40), 3)).isEqualTo(NOON + 40);
  }

  /** While the third voter is down, the lower of two clocks may be the wrong one as well as the higher. */
  @Test
  void twoClocksThatDifferTellNothing() {
    assertThat(VoterClocks.medianOf(List.of(NOON, 1_000L), 3)).isNull();
    assertThat(VoterClocks.medianOf(List.of(NOON, NOON + 3_600_000), 2)).isNull();
    assertThat(VoterClocks.medianOf(List.of(NOON + 900, NOON), 3)).isEqualTo(NOON);
    assertThat(VoterClocks.medianOf(List.of(1_000L, NOON, NOON + 10, 2 * NOON), 5)).isEqualTo(NOON);
  }

  @Test
  void twoWrongClocksOfFiveDoNotOutvoteTheThirdThatIsKnown() {
    assertThat(VoterClocks.medianOf(List.of(1_000L, 1_000L, NOON), 5)).isNull();
    assertThat(VoterClocks.medianOf(List.of(NOON - 10, NOON, NOON + 10), 5)).isEqualTo(NOON);
    assertThat(VoterClocks.medianOf(List.of(1_000L, NOON, NOON + 10), 4)).as("one of four").isEqualTo(NOON);
  }

  @Test
  void aSlowAnswerChangesAKnownClockOnlyIfItContradictsIt() {
    assertThat(VoterClocks.distanceOf(null, NOON + 890, 0, 900)).isEqualTo(NOON + 440);
    assertThat(VoterClocks.distanceOf(NOON, NOON + 890, 0, 900)).isEqualTo(NOON);
    assertThat(VoterClocks.distanceOf(NOON, NOON + 950, 0, 900)).isEqualTo(NOON + 500);
    assertThat(VoterClocks.distanceOf(NOON + 440, NOON + 1, 0, 2)).isEqualTo(NOON);
  }

  @Test
  void aRoundTripThatAColdNodeHasOverestimatedIsTimedAgainUntilItIsShort() {
    ManualLoop loop = new ManualLoop();
    ManualMessenger bus = new ManualMessenger(loop);
    VoterClocks clocks = new VoterClocks(bus, BusId::new, new NodeClock() {
      @Override
      public long wallMs() {
        return NOON;
      }

      @Override
      public long nanos() {
        return loop.ticker().nanos();
      }
    });
    Replica replica = new FakeReplica(loop, "abc").replica();
    TermsConfirmed answer = new TermsConfirmed(List.of(), NOON);
    clocks.poll(List.of(replica));
    loop.advanceMs(30);
    bus.calls(ConfirmTerms.class).forEach(call -> call.reply(answer));
    assertThat(clocks.roundTripNanos(replica.peers())).isEqualTo(30_000_000);
    assertThat(bus.calls(ConfirmTerms.class)).as("not at every call").hasSize(2);

    bus.onCall(call -> call.reply(answer));
    for (int i = 0; i < 3; i++) {
      loop.advanceMs(100);
      assertThat(clocks.roundTripNanos(replica.peers())).isZero();
    }
    assertThat(bus.calls(ConfirmTerms.class)).hasSize(4);
  }

  @Test
  void anOwnClockThatStepsBetweenTwoReadingsIsOutvoted() {
    ManualLoop loop = new ManualLoop();
    ManualMessenger bus = new ManualMessenger(loop);
    AtomicInteger readingsUntilStep = new AtomicInteger();
    VoterClocks clocks = new VoterClocks(bus, BusId::new, new NodeClock() {
      @Override
      public long wallMs() {
        return readingsUntilStep.getAndDecrement() > 0 ? NOON : 2 * NOON;
      }

      @Override
      public long nanos() {
        return 0;
      }
    });
    Replica replica = new FakeReplica(loop, "abc").replica();
    clocks.poll(List.of(replica));
    bus.calls(ConfirmTerms.class).forEach(call -> call.reply(new TermsConfirmed(List.of(), NOON)));

    for (int readings = 0; readings < 3; readings++) {
      readingsUntilStep.set(readings);
      assertThat(new VoterClocks.OfReplica(clocks, replica).medianMs()).isEqualTo(NOON);
    }
  }

  @Test
  void aClockIsWrongUnlessAMajorityAgreesWithIt() {
    assertThat(VoterClocks.aheadOfMedianMs(List.of())).isZero();
    assertThat(VoterClocks.aheadOfMedianMs(List.of(0L, -5_000L))).isZero();
    assertThat(VoterClocks.aheadOfMedianMs(List.of(0L, 0L, 5_000L))).isZero();
    assertThat(VoterClocks.aheadOfMedianMs(List.of(5_000L, 5_010L))).isEqualTo(5_000);
    assertThat(VoterClocks.aheadOfMedianMs(List.of(-5_000L))).as("one of two").isEqualTo(-5_000);
    assertThat(VoterClocks.aheadOfMedianMs(List.of(0L, 5_000L, 5_000L))).as("two of four").isEqualTo(5_000);
  }

  @Test
  void aMinorityTellsNothing() {
    assertThat(VoterClocks.medianOf(List.of(NOON), 3)).isNull();
    assertThat(VoterClocks.medianOf(List.of(NOON), 2)).isNull();
    assertThat(VoterClocks.medianOf(List.of(), 0)).isNull();
    assertThat(VoterClocks.medianOf(List.of(NOON), 1)).isEqualTo(NOON);
  }

  /** The middle of a slow answer's round trip makes an equal clock seem ahead, which must not date writes. */
  @ParameterizedTest
  @CsvSource({"0, 0", "20, 220", "-420, -220"})
  void theOwnClockIsTheMedianUnlessTheAnswersContradictIt(long aheadMs, long medianAheadMs) {
    ManualLoop loop = new ManualLoop();
    ManualMessenger bus = new ManualMessenger(loop);
    long begunNanos = loop.ticker().nanos();
    VoterClocks clocks = new VoterClocks(bus, BusId::new, new NodeClock() {
      @Override
      public long wallMs() {
        return NOON + nanos() / 1_000_000;
      }

      @Override
      public long nanos() {
        return loop.ticker().nanos() - begunNanos;
      }
    });
    VoterClocks.OfReplica voters = new VoterClocks.OfReplica(clocks, new FakeReplica(loop, "abc").replica());
    clocks.poll(List.of(voters.replica()));
    loop.advanceMs(400);
    assertThat(voters.medianMs()).isNull();
    bus.calls(ConfirmTerms.class).forEach(call -> call.reply(new TermsConfirmed(List.of(), NOON + 400 + aheadMs)));
    assertThat(voters.medianMs()).isEqualTo(NOON + 400 + medianAheadMs);
    assertThat(clocks.ownAheadMs()).as("what the round trip does not explain").isEqualTo(-Long.signum(aheadMs) * 20);
  }
}
