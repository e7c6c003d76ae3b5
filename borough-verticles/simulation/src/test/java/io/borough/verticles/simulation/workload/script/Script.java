package io.borough.verticles.simulation.workload.script;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A random workflow, which is the input of its own run.
 *
 * @param paysFee whether it begins with a step whose argument comes from the release, and not from the input
 */
record Script(int number, boolean paysFee, List<Statement> body) {
  static final String PREFIX = "script/";
  static final String NAMED_PREFIX = "named-script/";
  private static final int MAX_DEPTH = 2;

  /** What a statement does. */
  enum Control {
    /** Begins and awaits its actions, one after the other. */
    IN_TURN,
    /** Begins all its actions, and awaits them from the last to the first. */
    SIDE_BY_SIDE,
    /** Begins its actions, and never awaits them. */
    DETACHED,
    /** Begins and awaits its action for each member of a set, whose order may differ in each replay. */
    EACH_IN_TURN,
    /** Begins its action for all members of such a set, and then awaits them. */
    EACH_SIDE_BY_SIDE,
    /** Repeats its body. */
    LOOP,
    /** Runs its body or the alternative, as the results so far decide. */
    IF,
    /** Runs its body, and the alternative after a refusal. */
    TRY,
    COMMIT,
    THROW
  }

  /** The kind of an action's step. No signal comes for a lapse, and a timed signal comes before its timeout. */
  enum Kind { TASK, CALL, SLEEP, SIGNAL, TIMED_SIGNAL, LAPSE }

  /** How a task or a call names its undo. */
  enum Undo { NONE, BY_ARGUMENTS, BY_RESULT }

  /** A loop has one round for each member. */
  record Statement(Control control, List<Integer> members, List<Action> actions, List<Statement> body,
      List<Statement> alternative) {}

  /**
   * One place at which a step begins.
   *
   * @param variant 0 or 1; chooses the step's name, and the receiver or the signal
   * @param constant whether the arguments are the same each time, and do not depend on earlier results
   */
  record Action(int id, Kind kind, int variant, Undo undo, boolean refused, boolean constant) {}

  static Script random(int number, Random random) {
    return new Script(number, random.nextInt(3) == 0, block(random, 0, 0.04));
  }

  private static List<Statement> block(Random random, int depth, double refusals) {
    return Stream.generate(() -> statement(random, depth, refusals))
        .limit(depth == 0 ? random.nextInt(2, 6) : random.nextInt(1, 3)).toList();
  }

  private static Statement statement(Random random, int depth, double refusals) {
    Control control = oneOf(random, Control.values());
    boolean isNested = control == Control.LOOP || control == Control.IF || control == Control.TRY;
    if (isNested && depth == MAX_DEPTH || control == Control.THROW && random.nextInt(3) > 0) {
      return statement(random, depth, refusals);
    }
    List<Action> actions = switch (control) {
      case IN_TURN, SIDE_BY_SIDE, DETACHED -> Stream.generate(() ->
          action(random, random.nextInt(3) == 0 ? effect(random) : oneOf(random, Kind.values()), refusals, 0.25))
          .limit(random.nextInt(1, 4)).toList();
      // With a refusal, the members that are served would depend on the order in plain Java too.
      // Equal arguments in another order block a run, because nothing tells their steps apart.
      case EACH_IN_TURN, EACH_SIDE_BY_SIDE -> List.of(action(random, effect(random), 0, 0));
      default -> List.of();
    };
    return new Statement(control, random.ints(random.nextInt(2, 4)).map(Math::abs).boxed().toList(), actions,
        isNested ? block(random, depth + 1, control == Control.TRY ? 0.5 : refusals) : List.of(),
        isNested && control != Control.LOOP ? block(random, depth + 1, refusals) : List.of());
  }

  private static Kind effect(Random random) {
    return random.nextBoolean() ? Kind.TASK : Kind.CALL;
  }

  private static Action action(Random random, Kind kind, double refusals, double constants) {
    return new Action(random.nextInt(1, Integer.MAX_VALUE), kind, random.nextInt(2), oneOf(random, Undo.values()),
        random.nextDouble() < refusals, random.nextDouble() < constants);
  }

  private static <T> T oneOf(Random random, T[] all) {
    return all[random.nextInt(all.length)];
  }

  /** Returns whether the script has a loop that awaits each member of a set before it begins the next. */
  boolean awaitsMembersInTurn() {
    return awaitsMembersInTurn(body);
  }

  private static boolean awaitsMembersInTurn(List<Statement> block) {
    return block.stream().anyMatch(each -> each.control() == Control.EACH_IN_TURN || awaitsMembersInTurn(each.body())
        || awaitsMembersInTurn(each.alternative()));
  }

  /** Returns the tasks and calls whose undos take their results. */
  Stream<Action> undoneByResult() {
    return actionsOf(body)
        .filter(each -> each.undo() == Undo.BY_RESULT && (each.kind() == Kind.TASK || each.kind() == Kind.CALL));
  }

  private static Stream<Action> actionsOf(List<Statement> block) {
    return block.stream().flatMap(each ->
        Stream.concat(each.actions().stream(), Stream.concat(actionsOf(each.body()), actionsOf(each.alternative()))));
  }

  /** Returns whether the script runs as a named run, and not as an inferred one that begins from a stored row. */
  boolean runsNamed() {
    return number % 4 >= 2;
  }

  /** Returns whether the named run first waits for the final checks, so that a restore is likely to repeat it. */
  boolean beginsLate() {
    return number % 8 == 3;
  }

  String partition() {
    return (runsNamed() ? NAMED_PREFIX : PREFIX) + number;
  }
}
