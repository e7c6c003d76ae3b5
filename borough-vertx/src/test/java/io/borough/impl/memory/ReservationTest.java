package io.borough.impl.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;

@UnitTest
class ReservationTest {
  private final ByteBudget budget = new ByteBudget(1_000);
  private final ByteBudget.Account account = budget.account(0.5);
  private final RuntimeException failure = new IllegalStateException("the work has failed");

  /** A second release would take away the bytes of other holders, and the node would exceed its budget. */
  @Test
  void aReservationReleasesItsBytesOnce() {
    account.reserve(100);
    Reservation reservation = account.tryReservation(300);
    assertThat(budget.reserved()).isEqualTo(400);
    reservation.release();
    reservation.release();
    assertThat(account.reserved()).isEqualTo(100);
    assertThat(budget.reserved()).isEqualTo(100);
  }

  @Test
  void aRefusedReservationReservesNothing() {
    account.reserve(100);
    assertThat(account.tryReservation(401)).isNull();
    assertThat(budget.reserved()).isEqualTo(100);
  }

  @Test
  void bytesCountWhileTheWorkRunsAndAreReleasedBeforeItsResultIsSeen() {
    Promise<String> work = Promise.promise();
    Future<String> seen =
        account.tryReservation(300).releaseAfter(work::future).map(result -> result + budget.reserved());
    assertThat(budget.reserved()).isEqualTo(300);
    work.complete("reserved: ");
    assertThat(seen.result()).isEqualTo("reserved: 0");
  }

  @Test
  void workThatFailsReleasesItsBytes() {
    assertThat(account.tryReservation(300).releaseAfter(() -> Future.failedFuture(failure)).cause()).isSameAs(failure);
    assertThat(budget.reserved()).isZero();
  }

  @Test
  void workThatThrowsReleasesItsBytes() {
    Future<Void> result = account.tryReservation(300).releaseAfter(() -> {
      throw failure;
    });
    assertThat(result.cause()).isSameAs(failure);
    assertThat(budget.reserved()).isZero();
  }
}
