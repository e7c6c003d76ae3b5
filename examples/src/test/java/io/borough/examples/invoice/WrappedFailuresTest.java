package io.borough.examples.invoice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestClock;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A refusal stays a refusal when it has passed through a future of the JDK. */
@NodeTest
@BoroughTest(strict = true, callSeconds = 60)
class WrappedFailuresTest {
  private static final Queue<String> ATTEMPTS = new ConcurrentLinkedQueue<>();
  private static final Queue<Throwable> INTERCEPTED = new ConcurrentLinkedQueue<>();
  private static final WorkflowDeclaration<String, String> ORDER = WorkflowDeclaration.named(String.class, String.class,
      (flow, way) -> switch (way) {
        case "method" -> declined().join();
        case "stage" -> flow.callTask("pay", Bank.class, bank -> bank.charge(way)).await();
        default -> flow.callBlockingTask("pay", BlockingBank.class, bank -> bank.charge(way)).await();
      });

  interface Bank {
    Future<String> charge(String way);
  }

  interface BlockingBank {
    String charge(String way);
  }

  interface Order extends Workflow<String, String> {}

  private static final class OrderActor extends WorkflowActor<String, String> implements Order {
    OrderActor() {
      super(ORDER);
    }

    @Override
    protected void advanced(WorkflowStatus<String> status) {
      if (turn().partition().equals("order/hook")) {
        declined().join();
      }
    }
  }

  private static CompletableFuture<String> declined() {
    return failing(new HandlerException(402, "DECLINED", "the card was declined"));
  }

  private static CompletableFuture<String> failing(Throwable failure) {
    return CompletableFuture.<String>failedFuture(failure).thenApply(String::trim);
  }

  private static Future<Payload> reply(CompletableFuture<String> stage) {
    return Future.fromCompletionStage(stage).map(Payload::of);
  }

  @Deploy
  static Future<?> deploy(Borough borough) {
    borough.tasks(Bank.class, task -> way -> {
      ATTEMPTS.add(way);
      return Future.fromCompletionStage(declined());
    }, new TaskOptions());
    borough.tasks(BlockingBank.class, task -> way -> {
      ATTEMPTS.add(way);
      try {
        return way.equals("join") ? declined().join() : declined().get();
      } catch (ExecutionException | InterruptedException e) {
        throw new RuntimeException(e);
      }
    }, new TaskOptions());
    borough.interceptIncoming((call, next) -> call.partition().equals("incoming") ? reply(declined())
        : next.proceed().onFailure(INTERCEPTED::add));
    borough.turns("turn", turn -> reply(declined()));
    Future<String> handler = FunctionHandler.deploy(borough, request -> switch (request.partition().name()) {
      case "rejection" -> reply(failing(ErrorCode.NOT_FOUND.failure("no such card")));
      case "relay" -> borough.request("turn", Payload.of(null)).recover(received -> reply(failing(received)));
      default -> reply(declined());
    });
    return Future.all(handler, borough.deployService("order/*", Order.class, OrderActor::new, new ActorOptions()));
  }

  @ParameterizedTest
  @CsvSource({"stage, 1", "join, 1", "get, 1", "method, 0"})
  void aWrappedRefusalEndsItsTaskAndFailsItsRun(String way, int attempts, Borough borough, TestClock clock) {
    Order order = borough.service(Order.class, "order/" + way);
    order.start(way).await();
    clock.advance(Duration.ofMinutes(1));

    assertThat(ATTEMPTS).filteredOn(way::equals).hasSize(attempts);
    assertThat(order.status().await().state()).isEqualTo(WorkflowState.FAILED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"turn", "handler", "incoming", "outgoing"})
  void aCallerGetsAWrappedRefusal(String partition, Borough borough) {
    borough.interceptOutgoing((call, next) -> call.partition().equals("outgoing") ? reply(declined()) : next.proceed());
    assertThatThrownBy(() -> borough.request(partition, Payload.of(null)).await())
        .isInstanceOfSatisfying(HandlerException.class, refusal -> assertThat(refusal.status()).isEqualTo(402));
  }

  @ParameterizedTest
  @CsvSource({"rejection, NOT_FOUND", "relay, HANDLER_FAILED"})
  void onlyAHandlersOwnFailureIsItsAnswer(String partition, ErrorCode code, Borough borough) {
    assertThatThrownBy(() -> borough.request(partition, Payload.of(null)).await())
        .isInstanceOfSatisfying(BoroughException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }

  /** A refused outcome of a step would not come again. */
  @Test
  void aWorkflowsHookCannotRefuseByAWrapperEither(Borough borough) {
    assertThatThrownBy(() -> borough.service(Order.class, "order/hook").start("method").await())
        .hasMessageContaining("cannot refuse");
  }

  @Test
  void anInterceptorSeesTheRefusalItself(Borough borough) {
    INTERCEPTED.clear();
    borough.request("handler", Payload.of(null)).otherwiseEmpty().await();
    assertThat(INTERCEPTED).singleElement().isInstanceOf(HandlerException.class);
  }
}
