package io.borough.verticles.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import org.junit.jupiter.api.Test;

@UnitTest
class TalliesTest {
  private final Tallies tallies = new Tallies("counter", 1);

  @Test
  void repliesMayOvertakeEachOtherAndAFailedCallMayHaveCounted() {
    Promise<Long> slow = Promise.promise();
    Future<Void> first = tallies.add(0, slow::future);
    assertThat(add(2).succeeded()).isTrue();
    slow.complete(1L);
    assertThat(first.succeeded()).isTrue();
    tallies.add(0, () -> Future.failedFuture("no reply"));
    assertThat(add(4).succeeded()).isTrue();
  }

  @Test
  void aDoubledAStaleAndALostCountAreWrong() {
    assertThat(add(2).cause()).isInstanceOf(WrongResultException.class).hasMessageContaining("2, and not 1 to 1");
    assertThat(add(2).succeeded()).isTrue();
    assertThat(tallies.read(0, () -> Future.succeededFuture(1L)).cause()).isInstanceOf(WrongResultException.class);
    assertThat(add(2).cause()).isInstanceOf(WrongResultException.class);
  }

  private Future<Void> add(long reply) {
    return tallies.add(0, () -> Future.succeededFuture(reply));
  }
}
