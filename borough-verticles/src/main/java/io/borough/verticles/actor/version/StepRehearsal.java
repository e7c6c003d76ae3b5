package io.borough.verticles.actor.version;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.TaskChange;
import io.borough.impl.probe.Probes;
import io.borough.verticles.actor.data.TurnData;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Finds whether the end of a step would change the result of its migration, before the step is written. No rule about
 * writes can tell that: a sum in a local variable is lost between steps, and one that is added to a value is not.
 *
 * <p>So the migration runs twice more, without effect: for a last step behind this one, and for the rows of both as one
 * step. The two steps must leave what the one leaves. If they do not, all runs are repeated, and what differs
 * between repetitions is random, and does not count.
 *
 * <p>A call that may change another partition is not sent by these runs, which therefore cannot be compared. Neither
 * can those of a migration with steps of its own, nor what is random. There a step fails if it has anything by which
 * its end could matter: memory that it has changed, or writes and messages outside of its actions.
 *
 * <p>Memory that ends with a step may matter only to a third step, or to a commit handler. So a step that has changed
 * such memory always fails, and so does the step before it, which then has written nothing.
 *
 * <p>Thread: the runner's context.
 */
public final class StepRehearsal {
  private static final int REPETITIONS = 5; // the toss of one coin passes for a fault in one of 2,000 steps
  private static final String MEMORY = "it keeps something of its rows in a field or a local variable";
  private static final String REMEDY = ". Each step runs all of migrateState on a new actor: keep sums and counters in"
      + " values that the action updates, and write outside of an action only when forEachRow has completed with true";

  private final Actors actors;
  private final Map<String, String> begun;
  private final Run step;

  /** Runs a migration on a new actor. */
  public interface Actors {
    /** Completes with what the actor has returned. Fails when there is too little time for the run. */
    Future<AsyncResult<Boolean>> migrate(TurnData turn, Map<String, String> progress);

    /**
     * Returns the failure that repeats the step, or null when the result of a run counts.
     *
     * @param isCutOff whether the run's time has ended it
     */
    BoroughException repetitionAfter(TurnData run, boolean isCutOff);
  }

  /**
   * A run that has ended; one that has failed has no writes.
   *
   * @param isCutOff whether its time has ended it
   */
  private record Run(TurnData data, StepRows rows, Map<String, String> progress, List<Mutation> writes, boolean ended,
      BoroughException failure, boolean isCutOff) {}

  /**
   * Takes a step that has succeeded, and has left rows.
   *
   * @param begun the migration's progress before the step
   * @param reached its progress after the step
   */
  public StepRehearsal(Actors actors, TurnData data, StepRows rows, Map<String, String> begun,
      Map<String, String> reached) {
    this.actors = actors;
    this.begun = begun;
    this.step = new Run(data, rows, reached, data.command(1).mutations(), false, null, false);
  }

  /**
   * Runs the rehearsals. Fails with {@code TURN_FAILED} when the step must not be written.
   *
   * @return which messages and tasks the step is to leave out, because the next step has them again
   */
  public Future<Predicate<Mutation>> check() {
    return lastAfter(step).compose(last -> asOne(step, last).compose(both -> judge(last, both)));
  }

  private Future<Run> asOne(Run first, Run last) {
    return run(step.data, false, first.rows.with(last.rows), begun);
  }

  private Future<Run> lastAfter(Run first) {
    return run(first.data, true, first.rows.last(first.writes), first.progress);
  }

  private Future<Run> run(TurnData model, boolean follows, StepRows rows, Map<String, String> from) {
    TurnData data = rows.serve(model.rehearsal(rows, follows));
    Map<String, String> progress = new HashMap<>(from);
    return actors.migrate(data, progress).transform(done -> {
      data.end();
      BoroughException failure = data.abortOrFailureOf(done.succeeded() ? done.result() : done);
      BoroughException again = actors.repetitionAfter(data, done.failed());
      if (again != null) {
        throw again;
      } else if (failure instanceof UnavailableException || failure instanceof UnknownOutcomeException) {
        throw failure; // says nothing about the migration
      }
      return Future.succeededFuture(failure != null
          ? new Run(data, rows, progress, List.of(), false, failure, done.failed())
          : new Run(data, rows, progress, data.command(1).mutations(), done.result().result(), null, false));
    });
  }

  private Future<Predicate<Mutation>> judge(Run last, Run both) {
    List<Mutation> ahead = step.rows.writesAhead(step.writes);
    if ((last.isCutOff || both.isCutOff) && (!ahead.isEmpty() || doubtOf(last) != null)) { // the step may be right
      throw ErrorCode.UNAVAILABLE.failure("a rehearsal has not finished within its time, so the step is run again");
    }
    boolean comparable = both.ended && !both.rows.hasCalledOthers() && !last.rows.hasCalledOthers();
    for (Mutation write : ahead) {
      Buffer key = StepEffects.keyOf(write);
      if (!comparable || !last.ended || key == null || !last.rows.hasPassed(key)) {
        throw writtenAhead(write);
      }
    }
    if (comparable && last.failure != null) {
      throw ErrorCode.TURN_FAILED.failure("one step would succeed, and a later step would fail: "
          + last.failure.getMessage() + REMEDY, last.failure);
    } else if (!comparable || !last.ended) { // the migration has steps of its own, or needs what a rehearsal lacks
      requireNoDoubt(doubtOf(last), both.rows.hasCalledOthers() || last.rows.hasCalledOthers()
          ? "calls another partition" : both.failure != null ? "fails with more rows: " + both.failure.getMessage()
          : "asks for steps of its own");
      return Future.succeededFuture(write -> false);
    }
    StepEffects once = new StepEffects(both.writes, List.of());
    StepEffects next = new StepEffects(last.writes, List.of());
    Predicate<Mutation> needless = write -> ahead.isEmpty() && !StepEffects.subjectOf(write).isEmpty()
        && next.hasSubjectOf(write) && next.agreesOn(StepEffects.subjectOf(write), once);
    // A write may seem needless by chance, as one with a random key does. Only a task that begins again is sure to be.
    Predicate<Mutation> restarted = needless.and(write -> write instanceof TaskChange && next.has(write));
    StepEffects twice = effectsOf(step, restarted, last);
    Map<String, String> random = new LinkedHashMap<>();
    return differences(twice, once).compose(found -> {
      if (!found.isEmpty() && !ahead.isEmpty()) {
        throw writtenAhead(ahead.get(0));
      }
      random.putAll(found);
      return withoutRandom(found, twice, once, restarted, REPETITIONS)
          .andThen(left -> random.keySet().removeAll(found.keySet()));
    }).compose(found -> found.isEmpty() ? Future.succeededFuture(restarted)
        : differences(effectsOf(step, needless, last), once).map(left -> {
          requireNone(found, left);
          Probes.reached("a step of a migration leaves a repeated message to the last step");
          return needless;
        })).map(omitted -> {
          requireNoDoubt(random.isEmpty() ? null : doubtOfState(last), // the number of messages has been compared
              "gives another result each time in " + String.join(" and ", random.values()));
          if (step.rows.losesMemory(both.rows) || last.rows.losesMemory(both.rows)) {
            throw ErrorCode.TURN_FAILED.failure(MEMORY + ", which the next step would lack" + REMEDY);
          }
          return omitted;
        });
  }

  /** Returns by what the step's end could change the result of runs that cannot be compared, or null. */
  private String doubtOf(Run last) {
    List<Mutation> outgoing = step.rows.outgoingBesideActions(step.data);
    if (last.failure == null) {
      List<Mutation> own = StepEffects.without(outgoing, last.rows.outgoingBesideActions(last.data));
      outgoing = StepEffects.without(outgoing, own);
    }
    String doubt = doubtOfState(last);
    return doubt != null || outgoing.isEmpty() ? doubt
        : "each step would repeat " + StepEffects.subjectOf(outgoing.getFirst());
  }

  private String doubtOfState(Run last) {
    return step.rows.hasChangedMemory() || last.rows.hasChangedMemory() ? MEMORY
        : step.rows.repeatsWrites(step.data, last.rows) ? "each step would repeat writes outside of its actions" : null;
  }

  private static void requireNoDoubt(String doubt, String obstacle) {
    if (doubt != null) {
      throw ErrorCode.TURN_FAILED.failure(doubt + ", and no rehearsal can show that this does no harm, because it "
          + obstacle + REMEDY);
    }
  }

  /** Repeats the runs, and returns the differences in which each run has agreed with its repetitions. */
  private Future<Map<String, String>> withoutRandom(Map<String, String> found, StepEffects twice, StepEffects once,
      Predicate<Mutation> omitted, int repetitions) {
    if (found.isEmpty() || repetitions == 0) {
      return Future.succeededFuture(found);
    }
    return run(step.data, false, step.rows.repeated(), begun).compose(first -> lastAfter(first).compose(last -> {
      if (first.isCutOff || last.isCutOff) { // which shows nothing to be random
        return Future.succeededFuture(found);
      }
      return differences(twice, effectsOf(first, omitted, last)).compose(random -> {
        found.keySet().removeAll(random.keySet());
        return found.isEmpty() ? Future.succeededFuture(random) : asOne(first, last).compose(both -> both.isCutOff
            ? Future.succeededFuture(random) : differences(once, new StepEffects(both.writes, List.of())));
      }).compose(random -> {
        found.keySet().removeAll(random.keySet());
        return withoutRandom(found, twice, once, omitted, repetitions - 1);
      });
    }));
  }

  /** Fails if a difference that is not random is left when the step omits its needless messages and tasks. */
  private static void requireNone(Map<String, String> found, Map<String, String> left) {
    found.keySet().retainAll(left.keySet());
    if (!found.isEmpty()) {
      throw ErrorCode.TURN_FAILED.failure("its result in several steps would differ from that in one, in "
          + String.join(" and ", found.keySet().stream().map(left::get).toList()) + REMEDY);
    }
  }

  private static StepEffects effectsOf(Run first, Predicate<Mutation> omitted, Run last) {
    return new StepEffects(first.writes.stream().filter(omitted.negate()).toList(), last.writes);
  }

  private Future<Map<String, String>> differences(StepEffects one, StepEffects other) {
    return one.differencesTo(other, step.data::readUncached);
  }

  private static BoroughException writtenAhead(Mutation write) {
    String change = write instanceof Mutation.Clear clear ? "clears from " + StepEffects.describe(clear.from())
        : "writes " + StepEffects.describe(StepEffects.keyOf(write));
    return ErrorCode.TURN_FAILED.failure("it " + change + " ahead of a forEachRow that has not ended, so a later step"
        + " would meet other rows than one step does. Write there only when that walk has completed with true");
  }
}
