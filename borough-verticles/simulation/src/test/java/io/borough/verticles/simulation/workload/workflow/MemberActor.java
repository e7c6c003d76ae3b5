package io.borough.verticles.simulation.workload.workflow;

import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.verticles.simulation.workload.workflow.Move.Action;
import io.borough.verticles.simulation.workload.workflow.Move.Join;
import io.borough.verticles.simulation.workload.workflow.Provider.Supplies;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Step;
import io.borough.workflows.UndoableStep;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.WorkflowStatus;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Makes the random {@link Move moves} of each round, and then continues or returns. A run begins the steps of a
 * move in any order. Its tasks and children get a token that follows from the time, the outcomes and the signals so
 * far, all of which a restore may change.
 */
final class MemberActor extends WorkflowActor<Member.Input, Member.Notes> implements Member {
  static final String STOCK = "family-stock/1";
  static final String DONE = "done";
  static final Signal<String> NEWS = Signal.of("news", String.class);

  private final Value<Diary> diary = declareValue("diary", Diary.class, new Diary(List.of(), List.of(), 0));
  private final BiConsumer<String, Round> observer;

  /** The observer gets the partition and its round after each event, also of a turn that will have no effect. */
  MemberActor(WorkflowDeclaration<Input, Notes> declaration, BiConsumer<String, Round> observer) {
    super(declaration);
    this.observer = observer;
  }

  /** The supplier tells a run whether to begin the steps of a move from the last to the first. */
  static WorkflowDeclaration<Input, Notes> declare(BooleanSupplier descends) {
    return WorkflowDeclaration
        .named(Input.class, Notes.class, (flow, input) -> run(flow, input, descends.getAsBoolean()))
        .signals(NEWS);
  }

  private static Notes run(Flow flow, Input input, boolean descends) {
    Notes notes = new Notes(flow.id(), new TreeMap<>(), new ArrayList<>());
    for (Move move : Move.of(flow.id(), input.generations() > 0)) {
      String token = "token-" + (flow.now() + " " + notes + " " + input).hashCode();
      List<Step<?>> steps = new ArrayList<>();
      for (int count = move.actions().size(), index = 0; index < count; index++) {
        Action action = move.actions().get(descends ? count - 1 - index : index);
        steps.add(descends ? 0 : index, begin(flow, input, action, token));
      }
      try {
        switch (move.join()) {
          case ALL -> flow.awaitAll(steps);
          case FIRST -> race(flow, move, steps, notes);
          default -> flow.commit(move.name());
        }
      } catch (HandlerException refusal) {
        if (!move.catches() || move.join() == Join.COMMIT) {
          throw refusal;
        }
      }
      for (int index = 0; move.inspects() && index < steps.size(); index++) {
        notes.outcomes().put(move.actions().get(index).note(), outcomeOf(steps.get(index)));
      }
    }
    return input.furtherRounds() == 0 ? notes
        : flow.continueWith(new Input(input.generations(), input.furtherRounds() - 1, notes, input.token()));
  }

  private static Step<?> begin(Flow flow, Input input, Action action, String token) {
    String step = action.step();
    return switch (action.kind()) {
      case TASK -> task(flow, action, token).undo(provider -> provider.takeBack(action));
      case TASK_THAT_GIVES_UP -> task(flow, action, token).giveUpAfter(Duration.ofMillis(action.limitMs()))
          .undo(provider -> provider.takeBack(action));
      case CALL -> flow.call(step, Stock.class, STOCK, stock -> stock.take(flow.id(), 0, step, 1))
          .undo(stock -> stock.take(flow.id(), 0, step, -1));
      case CHILD -> flow.child(step, Member.class, action.child(),
          new Input(input.generations() - 1, action.child().hashCode() & 1, null, token)).undo(child -> child.revoke());
    };
  }

  private static UndoableStep<Supplies, Void> task(Flow flow, Action action, String token) {
    return flow.callTask(action.step(), Supplies.class, provider -> provider.supply(action, token));
  }

  private static void race(Flow flow, Move move, List<Step<?>> steps, Notes notes) {
    Step<?> patience = flow.sleep("patience", Duration.ofMillis(move.dawdles() ? 0 : move.sleepMs()));
    if (move.dawdles()) {
      patience.await();
    }
    Step<String> news = flow.signal(NEWS);
    if (move.dawdles()) { // the wait loses, although it may take a signal meanwhile
      flow.sleep("delay", Duration.ofMillis(move.sleepMs())).await();
    }
    List<Step<?>> rivals = new ArrayList<>(steps);
    rivals.add(news);
    rivals.add(patience);
    Step<?> winner = flow.first(move.name(), rivals);
    if (winner == news) {
      notes.signals().add(news.await());
    }
    winner.await();
  }

  private static String outcomeOf(Step<?> step) {
    try {
      return step.await() instanceof Notes ofChild ? ofChild.round() : DONE;
    } catch (HandlerException refusal) {
      return refusal.reason();
    }
  }

  @Override
  protected void advanced(WorkflowStatus<Notes> status) {
    Diary former = diary.get();
    List<Round> rounds = new ArrayList<>(former.rounds());
    Round same = rounds.isEmpty() || !former.last().id().equals(status.id()) ? null : rounds.remove(rounds.size() - 1);
    WorkflowFailure failure = status.failure();
    String reason = failure == null ? null : failure.reason();
    Round round = new Round(status.id(), input(), same == null ? former.signals().size() : same.signalsBefore(),
        status.state(), same == null || same.reason() == null ? reason : same.firstReason(), reason,
        failure == null ? null : failure.step());
    rounds.add(round);
    diary.set(new Diary(rounds, former.signals(), former.revocations()));
    observer.accept(turn().partition(), round);
  }

  @Override
  public Future<Void> tell(String signal) {
    return deliver(NEWS, signal).onSuccess(accepted -> diary.update(former -> new Diary(former.rounds(),
        Stream.concat(former.signals().stream(), Stream.of(signal)).toList(), former.revocations())));
  }

  @Override
  public Future<Void> revoke() {
    diary.update(former -> new Diary(former.rounds(), former.signals(), former.revocations() + 1));
    return Future.succeededFuture();
  }

  @Override
  public Future<Diary> diary() {
    return Future.succeededFuture(diary.get());
  }
}
