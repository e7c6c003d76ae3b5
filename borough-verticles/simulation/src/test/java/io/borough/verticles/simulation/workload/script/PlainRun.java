package io.borough.verticles.simulation.workload.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.HandlerException;
import io.borough.verticles.simulation.workload.script.Script.Action;
import io.borough.verticles.simulation.workload.script.Script.Undo;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;

/** The model: a script that has run once, from top to bottom, with steps that end as they begin. */
final class PlainRun implements Steps {
  private final Script script;
  private final List<Booking> booked = new ArrayList<>(); // in the order of their beginning
  private final Set<Integer> undoableActions = new HashSet<>();
  private final List<IntSupplier> unawaited = new ArrayList<>();
  private final List<Integer> bookedAtCommits = new ArrayList<>();
  private final int[] signals = new int[FlowSteps.SIGNALS.size()];
  private Integer result;
  private String failure;

  PlainRun(Script script) {
    this.script = script;
    try {
      int returned = Interpreter.run(script, this);
      awaitTheRest();
      result = returned;
    } catch (HandlerException refusal) {
      failure = refusal.reason();
    }
  }

  @Override
  public IntSupplier begin(Action action, Booking booking) {
    return switch (action.kind()) {
      case TASK, CALL -> book(action, booking);
      case SLEEP, LAPSE -> () -> 0;
      case SIGNAL, TIMED_SIGNAL -> waitFor(action.variant());
    };
  }

  /** A wait takes its signal when it is first awaited. In an inferred run it does so when it begins. */
  private IntSupplier waitFor(int variant) {
    return new IntSupplier() {
      private int ordinal = script.runsNamed() ? 0 : ++signals[variant];

      @Override
      public int getAsInt() {
        ordinal = ordinal == 0 ? ++signals[variant] : ordinal;
        return ScriptActor.valueOfSignal(variant, ordinal);
      }
    };
  }

  private IntSupplier book(Action action, Booking booking) {
    if (!booking.refused()) {
      booked.add(booking);
    }
    if (action.undo() != Undo.NONE) {
      undoableActions.add(action.id());
    }
    IntSupplier step = new IntSupplier() {
      @Override
      public int getAsInt() {
        unawaited.remove(this);
        return booking.receipt();
      }
    };
    unawaited.add(step);
    return step;
  }

  @Override
  public void commit() {
    awaitTheRest();
    bookedAtCommits.add(booked.size());
  }

  private void awaitTheRest() {
    List.copyOf(unawaited).forEach(IntSupplier::getAsInt);
  }

  @Override
  public List<Integer> inAnyOrder(List<Integer> members) {
    return members;
  }

  /** Returns how many signals of a variant the script waits for. */
  int signals(int variant) {
    return signals[variant];
  }

  /**
   * Requires that a run has this one's end and effects, in any order. A cancelled run has a beginning of them that lies
   * before the first commit. The lines are without the fee.
   */
  void checkEffects(WorkflowStatus<Integer> last, List<Line> lines) {
    List<Booking> done = bookings(lines, false);
    List<Booking> toUndo = done;
    if (last.state() == WorkflowState.CANCELLED) {
      List<Booking> beforeCommit = booked.subList(0, bookedAtCommits.stream().findFirst().orElse(booked.size()));
      assertThat(done).as("the bookings of %s", script)
          .allMatch(each -> Collections.frequency(done, each) <= Collections.frequency(beforeCommit, each));
      assertThat(withoutMembers(done)).as("the bookings of %s", script)
          .containsExactlyInAnyOrderElementsOf(withoutMembers(booked.subList(0, done.size())));
    } else {
      assertThat(done).as("the bookings of %s", script).containsExactlyInAnyOrderElementsOf(booked);
      assertThat(last.result()).as("the result of %s", script).isEqualTo(result);
      assertThat(last.failure() == null ? null : last.failure().reason()).as("the failure of %s", script)
          .isEqualTo(failure);
      int committed = bookedAtCommits.isEmpty() ? 0 : bookedAtCommits.get(bookedAtCommits.size() - 1);
      toUndo = failure == null ? List.of() : booked.subList(committed, booked.size());
    }
    assertThat(bookings(lines, true)).as("the reversals of %s", script)
        .containsExactlyInAnyOrderElementsOf(undoable(toUndo));
  }

  /** Requires that nothing is booked or reversed more often than in this run. The lines are without the fee. */
  void checkNothingTwice(List<Line> lines) {
    for (List<Booking> found : List.of(bookings(lines, false), bookings(lines, true))) {
      assertThat(found).as("the bookings and reversals of %s", script)
          .allMatch(each -> Collections.frequency(found, each) <= Collections.frequency(booked, each));
    }
  }

  /** Requires that reversals follow all bookings, the last begun first. The lines are without the fee. */
  void checkOrder(List<Line> lines) {
    assertThat(lines.stream().map(Line::reverses).toList()).as("which lines of %s reverse", script).isSorted();
    List<Booking> expected = new ArrayList<>(undoable(booked.subList(0, bookings(lines, false).size())));
    Collections.reverse(expected);
    List<Booking> reversed = bookings(lines, true);
    assertThat(withoutMembers(reversed)).as("the order of the reversals of %s", script)
        .isEqualTo(withoutMembers(expected.subList(0, reversed.size())));
  }

  /**
   * Requires that the fee was paid once, and that an undone run has got just that amount back. A named run logs in
   * first, so it may be cancelled before any effect.
   */
  void checkFee(WorkflowStatus<Integer> last, List<Line> fees, List<Line> others) {
    if (script.runsNamed() && last.state() == WorkflowState.CANCELLED && fees.isEmpty() && others.isEmpty()) {
      return;
    }
    boolean isUndone = last.state() == WorkflowState.CANCELLED || failure != null && bookedAtCommits.isEmpty();
    List<Booking> paid = bookings(fees, false);
    assertThat(paid).as("the fees of %s", script).hasSize(script.paysFee() ? 1 : 0);
    assertThat(bookings(fees, true)).as("the refunded fees of %s", script).isEqualTo(isUndone ? paid : List.of());
  }

  private List<Booking> undoable(List<Booking> bookings) {
    return bookings.stream().filter(each -> undoableActions.contains(each.action())).toList();
  }

  private static List<Booking> bookings(List<Line> lines, boolean reversed) {
    return lines.stream().filter(line -> line.reverses() == reversed).map(Line::booking).toList();
  }

  private static List<Booking> withoutMembers(List<Booking> bookings) {
    return bookings.stream().map(Booking::withoutMember).toList();
  }
}
