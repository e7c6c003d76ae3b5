package io.borough.verticles.actor.version;

import io.borough.error.BoroughException;
import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.command.Command.Mutation;
import io.borough.verticles.actor.data.TurnData;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Leaves to the next step of a walk the messages and tasks that each of its steps repeats, and that say nothing about a
 * step's rows. Equality alone does not show that, because two sums can be equal.
 *
 * <ul>
 *   <li>Those before the walk were begun without any of its rows. To learn whether the next step has them again, that
 *       step is run on the state that it will really meet, and broken off when it asks for rows.
 *   <li>Those after the walk must also come when the step is run again without rows, and then when the next step is
 *       run on its real rows.
 * </ul>
 *
 * <p>These runs are discarded, and none is told of an end that the table does not have. Thread: the runner's context.
 *
 * @param data of a step that has succeeded, and has left rows
 * @param begun the migration's progress before the step
 * @param progress its progress after the step, in which {@link #find} notes its finding
 */
public record StepRepeats(StepRehearsal.Actors actors, TurnData data, StepRows rows, Map<String, String> begun,
    Map<String, String> progress) {
  // In the progress while each step of a walk has left something out. Other builds take them for ended parts.
  private static final String REPEATS_OPENING = "repeats";
  private static final String REPEATS_CLOSING = "repeats-closing";

  /** Returns which messages and tasks the step is to leave out. */
  public Future<Predicate<Mutation>> find() {
    return whileUnbroken(REPEATS_OPENING, rows.opening(), this::repeatedOpening)
        .compose(before -> whileUnbroken(REPEATS_CLOSING, rows.closing(data), this::repeatedClosing).map(before::or));
  }

  /** What the walk's first step has not repeated may tell of the rows of an earlier step, and so is never left out. */
  private Future<Predicate<Mutation>> whileUnbroken(String mark, List<Mutation> candidates,
      Function<List<Mutation>, Future<Set<String>>> repeatedSubjects) {
    boolean unbroken = progress.remove(mark) != null || rows.beginsOpenWalk();
    if (!unbroken || candidates.isEmpty()) {
      return Future.succeededFuture(write -> false);
    }
    return repeatedSubjects.apply(candidates).map(subjects -> {
      if (!subjects.isEmpty()) {
        progress.put(mark, "");
      }
      return write -> subjects.contains(StepEffects.subjectOf(write));
    });
  }

  private Future<Set<String>> repeatedOpening(List<Mutation> opening) {
    Set<String> subjects = agreeing(opening, effectsOf(data.command(1).mutations()));
    return run(rows.none(), true).map(next -> {
      subjects.retainAll(agreeing(opening, next));
      return subjects;
    });
  }

  private Future<Set<String>> repeatedClosing(List<Mutation> closing) {
    return run(rows.idle(), false).map(idle -> agreeing(closing, idle)).compose(subjects -> subjects.isEmpty()
        ? Future.succeededFuture(subjects) : run(rows.repeated(), true).map(next -> {
          closing.stream().filter(write -> !next.has(write)).map(StepEffects::subjectOf).forEach(subjects::remove);
          return subjects;
        }));
  }

  /** Returns the subjects for which other effects have just these messages and tasks. */
  private static Set<String> agreeing(List<Mutation> outgoing, StepEffects other) {
    StepEffects own = effectsOf(outgoing);
    return outgoing.stream().map(StepEffects::subjectOf).distinct().filter(subject -> own.agreesOn(subject, other))
        .collect(Collectors.toSet());
  }

  /** Runs this step again, or the one that follows. A run that fails has no effects. */
  private Future<StepEffects> run(StepRows given, boolean follows) {
    TurnData trial = given.serve(data.rehearsal(given, follows));
    return actors.migrate(trial, given, new HashMap<>(follows ? progress : begun)).transform(done -> {
      trial.end();
      BoroughException failure = trial.abortOrFailureOf(done.succeeded() ? done.result() : done);
      if (given.endsAtWalk() && given.opening() != null) {
        return Future.succeededFuture(effectsOf(given.opening()));
      } else if (failure instanceof UnavailableException || failure instanceof UnknownOutcomeException) {
        return Future.failedFuture(failure); // says nothing about the migration, so the step is repeated
      }
      BoroughException smaller = done.failed() || trial.isTooLarge() ? actors.shrink() : null; // failed: out of time
      return smaller != null ? Future.failedFuture(smaller) : Future.succeededFuture(
          effectsOf(failure != null || given.endsAtWalk() ? List.of() : trial.command(1).mutations()));
    });
  }

  private static StepEffects effectsOf(List<Mutation> writes) {
    return new StepEffects(writes, List.of());
  }
}
