package io.borough.verticles.chore;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@link Chore} and {@link Chores}. */
@UnitTest
class ChoreTest {
  private final ManualTicker ticker = new ManualTicker();
  private final List<Promise<Void>> begun = new ArrayList<>();

  private Future<Void> step() {
    return Future.future(begun::add);
  }

  private static Future<Void> throwing() {
    throw ErrorCode.UNAVAILABLE.failure("no leader");
  }

  @Test
  void noStepBeginsDuringAnotherOneOrDuringThePauseAfterIt() {
    Chore chore = new Chore(ticker, 100);
    chore.run(this::step);
    ticker.advanceMs(500);
    chore.run(this::step);
    assertThat(chore.isRunning()).isTrue();

    begun.get(0).complete();
    ticker.advanceMs(99);
    chore.run(this::step);
    assertThat(chore.isRunning()).isFalse();
    assertThat(begun).hasSize(1);

    ticker.advanceMs(1);
    chore.run(this::step);
    assertThat(begun).hasSize(2);
  }

  @Test
  void aStepThatThrowsPausesForASecondAndIsExplainedUntilOneSucceeds() {
    Chore chore = new Chore(ticker, 0);
    chore.run(ChoreTest::throwing);
    ticker.advanceMs(999);
    assertThat(chore.isReady()).isFalse();
    assertThat(chore.explain("it waits")).isEqualTo("it waits: no leader");

    ticker.advanceMs(1);
    chore.run(Future::succeededFuture);
    assertThat(chore.isReady()).isTrue();
    assertThat(chore.explain("it waits")).isEqualTo("it waits");
  }

  @Test
  void eachKeyHasOneStepAtATimeAndIsFreeWhenTheStepHasEnded() {
    Chores<String> chores = new Chores<>();
    Future<Boolean> runsAfterwards = chores.run("a", this::step).map(ended -> chores.isRunning("a"));
    assertThat(chores.run("a", this::step).succeeded()).isTrue();
    chores.run("b", this::step);
    assertThat(begun).hasSize(2);

    begun.get(0).complete();
    assertThat(runsAfterwards.result()).isFalse();
    assertThat(chores.isRunning("b")).isTrue();
    assertThat(chores.run("a", ChoreTest::throwing).failed()).isTrue();
    assertThat(chores.isRunning("a")).isFalse();
  }
}
