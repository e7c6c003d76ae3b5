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
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Leaves to the last step of a walk the messages and tasks that each of its steps begins before it. The first step has
 * begun them without any of the walk's rows, so they say nothing about a step's rows. Any other message may, even if it
 * equals that of another step, as two sums can.
 *
 * <p>To learn whether the next step has them again, that step is run on the state that it will really meet, and broken
 * off when it asks for rows. Thread: the runner's context.
 *
 * @param data of a step that has succeeded, and has left rows
 * @param progress the migration's progress after the step, in which {@link #repeated} notes its finding
 */
public record StepOpening(StepRehearsal.Actors actors, TurnData data, StepRows rows, Map<String, String> progress) {
  /** In the progress while each step of a walk has left something out. Other builds take it for an ended part. */
  private static final String REPEATS = "repeats";

  /** Returns which messages and tasks the step is to leave out. */
  public Future<Predicate<Mutation>> repeated() {
    boolean unbroken = progress.remove(REPEATS) != null || rows.beginsOpenWalk();
    if (!unbroken || rows.opening().isEmpty()) {
      return Future.succeededFuture(write -> false);
    }
    StepEffects whole = new StepEffects(data.command(1).mutations(), List.of());
    StepEffects opening = new StepEffects(rows.opening(), List.of());
    Set<String> subjects = rows.opening().stream().map(StepEffects::subjectOf)
        .filter(subject -> whole.agreesOn(subject, opening)).collect(Collectors.toSet());
    return nextOpening().map(next -> {
      subjects.removeIf(subject -> !next.agreesOn(subject, opening));
      if (!subjects.isEmpty()) {
        progress.put(REPEATS, "");
      }
      return write -> subjects.contains(StepEffects.subjectOf(write));
    });
  }

  private Future<StepEffects> nextOpening() {
    StepRows none = rows.none();
    TurnData next = none.serve(data.rehearsal(none, true));
    return actors.migrate(next, none, new HashMap<>(progress)).transform(done -> {
      next.end();
      BoroughException failure = next.failureOf(done.succeeded() ? done.result() : done);
      if (none.opening() != null) {
        return Future.succeededFuture(new StepEffects(none.opening(), List.of()));
      } else if (failure instanceof UnavailableException || failure instanceof UnknownOutcomeException) {
        return Future.failedFuture(failure); // says nothing about the migration, so the step is repeated
      }
      BoroughException smaller = done.failed() ? actors.shrink() : null; // the step has left the run too little time
      return smaller != null ? Future.failedFuture(smaller)
          : Future.succeededFuture(new StepEffects(List.of(), List.of()));
    });
  }
}
