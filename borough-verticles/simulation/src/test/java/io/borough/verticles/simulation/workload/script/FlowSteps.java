package io.borough.verticles.simulation.workload.script;

import io.borough.verticles.simulation.workload.script.Logins.Session;
import io.borough.verticles.simulation.workload.script.Script.Action;
import io.borough.verticles.simulation.workload.script.Script.Kind;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Step;
import io.borough.workflows.UndoableStep;
import io.borough.workflows.WorkflowDeclaration;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;

/**
 * Runs a script's steps as those of a workflow. In an inferred run they share two names, whatever their kinds are.
 * A named run names each booking after its action, member and round. It logs in before each loop over a set, and its
 * bookings carry the token of that login and the approver of the last signal, which a restore changes.
 */
final class FlowSteps implements Steps {
  /** A signal is a multiple of this, which is its approver, plus the value that the script sees. */
  static final int APPROVERS = 1 << 16;
  static final List<Signal<Integer>> SIGNALS =
      List.of(Signal.of("left", Integer.class), Signal.of("right", Integer.class));
  static final Signal<Integer> UNHEEDED = Signal.of("unheeded", Integer.class);
  static final Signal<Integer> GO = Signal.of("go", Integer.class);
  private static final Signal<Integer> NEVER = Signal.of("never", Integer.class);

  private final Flow flow;
  private final Script script;
  private final Release release;
  private final Map<String, Integer> rounds = new HashMap<>(); // by the beginnings of names
  private String login = "";
  private int approver;

  private FlowSteps(Flow flow, Script script, Release release) {
    this.flow = flow;
    this.script = script;
    this.release = release;
  }

  static WorkflowDeclaration<Script, Integer> declare(Function<Script, Release> releases) {
    return WorkflowDeclaration
        .named(Script.class, Integer.class, (flow, script) -> new FlowSteps(flow, script, releases.apply(script)).run())
        .signals(SIGNALS.get(0), SIGNALS.get(1), UNHEEDED, GO, NEVER);
  }

  private int run() {
    if (release.lacksSteps()) {
      return 0;
    } else if (script.beginsLate()) {
      flow.signal(GO).await();
    }
    if (script.paysFee()) {
      int amount = script.runsNamed() ? logIn().rates().get(1) : release.fee();
      Booking fee = new Booking(script.number(), Booking.FEE, "", amount, false);
      flow.callTask("fee", Books.class, books -> books.book(fee, null)).undo(books -> books.reverse(fee, fee.receipt()))
          .await();
    }
    return Interpreter.run(script, this);
  }

  private Session logIn() {
    Session session = flow.callTask(withRound("login"), Logins.class, Logins::logIn).await();
    login = session.token();
    return session;
  }

  private String withRound(String name) {
    return name + "-" + rounds.merge(name, 1, Integer::sum);
  }

  /** The named steps of the second variant have names that are too long to be stored. */
  private String nameOf(Action action, Booking booking) {
    return !script.runsNamed() || action.kind() == Kind.SLEEP ? "step" + action.variant()
        : withRound("book-".repeat(1 + 9 * action.variant()) + action.id() + "-" + booking.member());
  }

  /** Returns whether a stored step of a named run may be an action's. A long name has lost the action's id. */
  static boolean mayBeOf(String step, Action action) {
    return step.startsWith(action.variant() == 0 ? "book-" + action.id() + "-" : "book-book-");
  }

  private int read(int signal) {
    approver = signal / APPROVERS;
    return signal % APPROVERS;
  }

  @Override
  public IntSupplier begin(Action action, Booking booking) {
    String name = nameOf(action, booking);
    String token = script.runsNamed() ? login + " of " + approver : null;
    Signal<Integer> signal = SIGNALS.get(action.variant());
    Duration moment = Duration.ofMillis(action.id() % 200);
    return switch (action.kind()) {
      case TASK ->
          withUndo(flow.callTask(name, Books.class, books -> books.book(booking, token)), action, booking)::await;
      case CALL -> withUndo(flow.call(name, Ledger.class, LedgerActor.ALL.get(action.variant()),
          ledger -> ledger.book(booking, token)), action, booking)::await;
      case SLEEP -> awaiting(flow.sleep(name, moment), nothing -> 0);
      case SIGNAL -> awaiting(flow.signal(signal), this::read);
      case TIMED_SIGNAL -> awaiting(flow.signal(signal, Duration.ofDays(3_000)), value -> read(value.orElse(0)));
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
    if (script.runsNamed()) {
      logIn();
    }
    return release.inHashOrder(members);
  }
}
