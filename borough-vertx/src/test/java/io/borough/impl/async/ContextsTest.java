package io.borough.impl.async;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class ContextsTest {
  @Test
  void aPromiseCallsItsListenersOnItsContextWhicheverThreadCompletesIt(Vertx vertx) throws Exception {
    Context context = Contexts.create(vertx);
    CompletableFuture<Context> calledOn = new CompletableFuture<>();
    Promise<Void> promise = Contexts.promise(context);
    promise.future().onComplete(done -> calledOn.complete(Vertx.currentContext()));
    promise.complete();
    assertThat(calledOn.get(30, TimeUnit.SECONDS)).isSameAs(context);
  }

  @Test
  void aTimerFiresOnItsContextWhicheverThreadSetsIt(Vertx vertx) throws Exception {
    Context context = Contexts.create(vertx);
    CompletableFuture<Context> firedOn = new CompletableFuture<>();
    Contexts.setTimer(context, 1, timer -> firedOn.complete(Vertx.currentContext()));
    assertThat(firedOn.get(30, TimeUnit.SECONDS)).isSameAs(context);
  }

  @Test
  void dispatchCallsAtOnceAndReportsWhatTheHandlerThrows(Vertx vertx) throws Exception {
    List<String> seen = new ArrayList<>();
    Context context = Contexts.create(vertx).exceptionHandler(failure -> seen.add(failure.getMessage()));
    CompletableFuture<List<String>> afterCall = new CompletableFuture<>();
    context.runOnContext(now -> {
      Contexts.dispatch(context, "thrown", message -> {
        throw new IllegalStateException(message);
      });
      afterCall.complete(List.copyOf(seen));
    });
    assertThat(afterCall.get(30, TimeUnit.SECONDS)).containsExactly("thrown");
  }
}
