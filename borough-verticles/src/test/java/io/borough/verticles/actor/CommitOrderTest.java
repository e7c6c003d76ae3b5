package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.testing.UnitTest;
import io.borough.verticles.simulation.loop.World;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What later writes wait for, and how long. */
@UnitTest
class CommitOrderTest {
  private final World world = new World(1);
  private final Context context = CallerContext.ofNode(world.start("a").vertx());
  private final CommitOrder order = new CommitOrder(context, () -> { });
  private final Promise<Runnable> outcome = Promise.promise();
  private final List<String> reported = new ArrayList<>();

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void anOutcomeThatNobodyAnswersHoldsLaterWritesForSecondsAndIsThenNeverReported() {
    runFor(4, () -> {
      addUnknown(outcome.future());
      order.add(Future.succeededFuture(new WriteReply(2)), null).onSuccess(applied -> reported.add("second"));
    });
    assertThat(reported).isEmpty();

    runFor(2, () -> { });
    runFor(1, () -> outcome.complete(() -> reported.add("first")));
    assertThat(reported).containsExactly("second");
    assertThat(order.isEmpty()).isTrue();
  }

  @Test
  void aLaterWriteThatWasNotAppliedDoesNotEndTheWaitForAnOutcome() {
    runFor(30, () -> {
      addUnknown(outcome.future());
      addUnknown(Future.failedFuture("not applied"));
    });
    runFor(1, () -> outcome.complete(() -> reported.add("first")));
    assertThat(reported).containsExactly("first");
    assertThat(order.isEmpty()).isTrue();
  }

  /** A commit handler may complete what the open turn awaits, whose write may then be applied at once. */
  @Test
  void aWriteThatAHandlerCausesIsReportedAfterTheOtherHandlers() {
    runFor(1, () -> {
      Promise<WriteReply> first = Promise.promise();
      order.add(first.future(), null).onSuccess(applied -> {
        order.add(Future.succeededFuture(new WriteReply(2)), null).onSuccess(next -> reported.add("second"));
        reported.add("first");
      });
      first.complete(new WriteReply(1));
    });
    assertThat(reported).containsExactly("first", "second");
  }

  private void addUnknown(Future<Runnable> late) {
    order.add(Future.failedFuture(ErrorCode.TIMEOUT.failure("not committed in time")), () -> late);
  }

  private void runFor(int seconds, Runnable first) {
    context.runOnContext(now -> first.run());
    world.runFor(Duration.ofSeconds(seconds));
  }
}
