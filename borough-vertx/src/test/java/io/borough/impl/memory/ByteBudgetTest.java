package io.borough.impl.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.peer.PendingCalls;
import io.borough.testing.UnitTest;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;

@UnitTest
class ByteBudgetTest {
  private final ByteBudget budget = new ByteBudget(1_000);

  @Test
  void anAccountTakesItsShareAndAllAccountsTheBudget() {
    ByteBudget.Account one = budget.account(0.5);
    ByteBudget.Account other = budget.account(0.5);
    ByteBudget.Account third = budget.account(0.5);
    assertThat(one.tryReserve(400)).isTrue();
    assertThat(one.tryReserve(101)).isFalse();
    assertThat(one.tryReserve(100)).isTrue();
    assertThat(one.isFull()).isTrue();
    assertThat(other.isFull()).isFalse();
    assertThat(other.tryReserve(400)).isTrue();
    assertThat(third.tryReserve(101)).as("more than the budget has left").isFalse();
    assertThat(third.tryReserve(100)).isTrue();
    assertThat(other.isFull()).as("the budget is taken").isTrue();
    one.release(500);
    other.release(400);
    third.release(100);
    assertThat(budget.reserved()).isZero();
  }

  @Test
  void aShareThatIsAQuotientOfBytesGivesThoseBytes() {
    for (long mib = 32; mib <= 4_096; mib++) {
      ByteBudget sized = new ByteBudget(mib << 20);
      assertThat(sized.account(1.0 * (2 << 20) / sized.maxBytes()).maxBytes()).as("of %d MiB", mib).isEqualTo(2 << 20);
    }
  }

  /** Otherwise a value that is larger than a share could never be read or written on a small node. */
  @Test
  void anEmptyAccountTakesWhatIsLargerThanItsShare() {
    ByteBudget.Account account = budget.account(0.1);
    assertThat(account.tryReserve(900)).isTrue();
    assertThat(account.tryReserve(1)).isFalse();
    account.release(900);
    assertThat(account.tryReserve(1_001)).isFalse();
    assertThat(budget.reserved()).isZero();
  }

  /** A caller keeps its message for another attempt, so that many open writes of large values take as many bytes. */
  @Test
  void openCallsCountTheirMessagesUntilTheyEnd() {
    ByteBudget larger = new ByteBudget(100_000);
    PendingCalls calls = new PendingCalls(100, larger.account(0.5), Ticker.SYSTEM);
    WriteRequest write = new WriteRequest(ShardId.of(1), null, new byte[30_000]);
    PendingCalls.Call call = calls.add(null, Long.MAX_VALUE, Promise.promise(), write);
    assertThat(calls.add(null, Long.MAX_VALUE, Promise.promise(), write)).isNull();
    assertThat(larger.reserved()).isEqualTo(30_000);
    call.reply(write);
    assertThat(larger.reserved()).isZero();
    assertThat(calls.size()).isZero();
  }

  /** The ring must stay writable, or no node could be replaced while callers fill this one. */
  @Test
  void writesOfTheRingAreNotCounted() {
    assertThat(ByteBudget.costOf(new WriteRequest(ShardId.SYSTEM, null, new byte[30_000]))).isZero();
  }
}
