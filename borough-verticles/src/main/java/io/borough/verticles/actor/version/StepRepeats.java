package io.borough.verticles.actor.version;

import io.borough.error.BoroughException;
import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.command.Command.Mutation;
import io.borough.verticles.actor.data.TurnData;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Leaves to the next step of a walk the messages and tasks that each of its steps repeats, and that say nothing about a
 * step's rows. Equality alone does not show that, because two sums can be equal.
 *
 * <ul>
 *   <li>Those before the walk were begun without any of its rows. To learn whether the next step has them again, that
 *       step is run on the state that it will really meet, and broken off when it asks for rows.
 *   <li>The others must also come when the next step is run on its real rows, and then when this step is run without
 *       rows. That run may overwrite an effect outside of the turn, so a run with the step's real rows follows it.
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
  // Begin the marks in the progress, one for each subject whose messages or tasks have been the same since the walk's
  // first step. Other builds take the marks for ended parts.
  private static final String REPEATS_OPENING = "repeats-opening-";
  private static final String REPEATS_CLOSING = "repeats-closing-";

  /** A discarded run, with the messages and tasks that it has outside of its actions. One that has failed has none. */
  private record Trial(List<Mutation> outgoing, BoroughException failure) {}

  /** Returns which messages and tasks the step is to leave out. */
  public Future<Predicate<Mutation>> find() {
    progress.keySet().removeIf(part -> part.startsWith(REPEATS_OPENING) || part.startsWith(REPEATS_CLOSING));
    List<Mutation> outgoing = StepRows.outgoingOf(data);
    return repeatedOpening().compose(repeated -> {
      Set<String> omitted = agreeing(repeated, rows.opening(), outgoing);
      Set<String> candidates = unbroken(REPEATS_CLOSING, outgoing);
      candidates.removeAll(omitted);
      candidates.removeAll(subjectsOf(rows.outgoingOfActions()));
      subjectsOf(rows.opening()).stream().filter(subject -> !repeated.contains(subject)).forEach(candidates::remove);
      return repeatedClosing(candidates, outgoing).map(closing -> {
        omitted.addAll(closing);
        return write -> omitted.contains(StepEffects.subjectOf(write));
      });
    });
  }

  /** What has changed since the walk's first step may tell of the rows of an earlier step, and so is never left out. */
  private Set<String> unbroken(String kind, List<Mutation> outgoing) {
    Set<String> subjects = subjectsOf(outgoing);
    subjects.removeIf(subject -> !rows.beginsOpenWalk() && !begun.containsKey(markOf(kind, subject)));
    return subjects;
  }

  private void mark(String kind, Set<String> subjects) {
    subjects.forEach(subject -> progress.put(markOf(kind, subject), ""));
  }

  private static String markOf(String kind, String subject) {
    return kind + Integer.toHexString(subject.hashCode());
  }

  /** Returns the subjects for which the next step has the same messages and tasks before its walk. */
  private Future<Set<String>> repeatedOpening() {
    Set<String> candidates = unbroken(REPEATS_OPENING, rows.opening());
    return candidates.isEmpty() ? Future.succeededFuture(candidates) : run(rows.none(), true).map(next -> {
      Set<String> repeated = agreeing(candidates, rows.opening(), next.outgoing);
      mark(REPEATS_OPENING, repeated);
      return repeated;
    });
  }

  /** Returns the subjects whose messages and tasks the next step has again, and this step has without its rows too. */
  private Future<Set<String>> repeatedClosing(Set<String> candidates, List<Mutation> outgoing) {
    if (candidates.isEmpty() || rows.hasCalledOthers()) { // a trial cannot make those calls
      return Future.succeededFuture(Set.of());
    }
    return run(rows.repeated(), true).compose(next -> {
      candidates.removeAll(subjectsOf(StepEffects.without(outgoing, next.outgoing)));
      return candidates.isEmpty() ? Future.succeededFuture(candidates) : runWithoutRows().map(idle -> {
        Set<String> constant = agreeing(candidates, outgoing, idle.outgoing);
        mark(REPEATS_CLOSING, agreeing(constant, outgoing, next.outgoing));
        return constant;
      });
    });
  }

  /** Fails, so that the step is not written, unless a run with the real rows has succeeded afterwards. */
  private Future<Trial> runWithoutRows() {
    return run(rows.idle(), false).compose(idle -> run(rows.repeated(), false)
        .compose(real -> real.failure == null ? Future.succeededFuture(idle) : Future.failedFuture(real.failure)));
  }

  /** Runs this step again, or the one that follows. */
  private Future<Trial> run(StepRows given, boolean follows) {
    TurnData trial = given.serve(data.rehearsal(given, follows));
    return actors.migrate(trial, given, new HashMap<>(follows ? progress : begun)).transform(done -> {
      trial.end();
      BoroughException failure = trial.abortOrFailureOf(done.succeeded() ? done.result() : done);
      if (given.endsAtWalk() && given.opening() != null) {
        return Future.succeededFuture(new Trial(given.opening(), null));
      } else if (failure instanceof UnavailableException || failure instanceof UnknownOutcomeException) {
        return Future.failedFuture(failure); // says nothing about the migration, so the step is repeated
      }
      BoroughException again = actors.repetitionAfter(trial, done.failed());
      List<Mutation> outgoing = failure != null || given.endsAtWalk() ? List.of()
          : StepEffects.without(StepRows.outgoingOf(trial), given.outgoingOfActions());
      return again != null ? Future.failedFuture(again) : Future.succeededFuture(new Trial(outgoing, failure));
    });
  }

  /** Returns a new set with those of the subjects for which two runs have the same messages and tasks. */
  private static Set<String> agreeing(Set<String> subjects, List<Mutation> one, List<Mutation> other) {
    StepEffects first = effectsOf(one);
    StepEffects second = effectsOf(other);
    return subjects.stream().filter(subject -> first.agreesOn(subject, second))
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static Set<String> subjectsOf(List<Mutation> outgoing) {
    return outgoing.stream().map(StepEffects::subjectOf).collect(Collectors.toCollection(HashSet::new));
  }

  private static StepEffects effectsOf(List<Mutation> writes) {
    return new StepEffects(writes, List.of());
  }
}
