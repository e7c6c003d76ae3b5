package io.borough.verticles.simulation.workload.script;

import io.borough.verticles.simulation.workload.script.Script.Action;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Step;
import io.borough.workflows.UndoableStep;
import io.borough.workflows.WorkflowDeclaration;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;

/** Runs a script's steps as those of a workflow. They share two names, whatever their kinds are. */
@SuppressWarnings("deprecation") // WorkflowDeclaration.of
record FlowSteps(Flow flow, Release release) implements Steps {
  static final List<Signal<Integer>> SIGNALS =
      List.of(Signal.of("left", Integer.class), Signal.of("right", Integer.class));
  static final Signal<Integer> UNHEEDED = Signal.of("unheeded", Integer.class);
  private static final Signal<Integer> NEVER = Signal.of("never", Integer.class);

  static WorkflowDeclaration<Script, Integer> declare(Function<Script, Release> releases) {
    return WorkflowDeclaration.of(Script.class, Integer.class,
            (flow, script) -> new FlowSteps(flow, releases.apply(script)).run(script))
        .signals(SIGNALS.get(0), SIGNALS.get(1), UNHEEDED, NEVER);
  }

  private int run(Script script) {
    if (script.paysFee()) {
      Booking fee = new Booking(script.number(), Booking.FEE, "", release.fee(), false);
      flow.task("fee", Books.class, books -> books.book(fee)).undo(books -> books.reverse(fee, fee.receipt())).await();
    }
    return Interpreter.run(script, this);
  }

  @Override
  public IntSupplier begin(Action action, Booking booking) {
    String name = "step" + action.variant();
    Signal<Integer> signal = SIGNALS.get(action.variant());
    Duration moment = Duration.ofMillis(action.id() % 200);
    return switch (action.kind()) {
      case TASK -> withUndo(flow.task(name, Books.class, books -> books.book(booking)), action, booking)::await;
      case CALL -> withUndo(flow.call(name, Ledger.class, LedgerActor.ALL.get(action.variant()),
          ledger -> ledger.book(booking)), action, booking)::await;
      case SLEEP -> awaiting(flow.sleep(name, moment), nothing -> 0);
      case SIGNAL -> flow.signal(signal)::await;
      case TIMED_SIGNAL -> awaiting(flow.signal(signal, Duration.ofDays(3_000)), value -> value.orElse(0));
      case LAPSE -> awaiting(flow.signal(NEVER, moment), value -> value.orElse(0));
    };
  }

  private static <T> IntSupplier awaiting(Step<T> step, ToIntFunction<T> outcome) {
    return () -> outcome.applyAsInt(step.await());
  }

  private static <S extends Books> Step<Integer> withUndo(UndoableStep<S, Integer> step, Action action,
      Booking booking) {
    int expected = booking.refused() ? 0 : booking.receipt();
    return switch (action.undo()) {
      case NONE -> step;
      case BY_ARGUMENTS -> step.undo(books -> books.reverse(booking, expected));
      case BY_RESULT -> step.undo((books, receipt) -> books.reverse(booking, receipt));
    };
  }

  @Override
  public void commit() {
    flow.commit("commit");
  }

  @Override
  public List<Integer> inAnyOrder(List<Integer> members) {
    return release.inHashOrder(members);
  }
}
