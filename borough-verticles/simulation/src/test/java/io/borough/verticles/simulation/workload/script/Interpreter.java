package io.borough.verticles.simulation.workload.script;

import io.borough.error.HandlerException;
import io.borough.verticles.simulation.workload.script.Script.Action;
import io.borough.verticles.simulation.workload.script.Script.Control;
import io.borough.verticles.simulation.workload.script.Script.Statement;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntSupplier;

/**
 * Runs a script's control flow. Every outcome goes into one hash, on which later arguments, the branches and the result
 * depend. So an outcome that is taken for another step's changes the effects.
 */
final class Interpreter {
  private static final List<String> PREFIXES = List.of("", "account/", "acct");

  private final Script script;
  private final Steps steps;
  private int hash;

  private Interpreter(Script script, Steps steps) {
    this.script = script;
    this.steps = steps;
  }

  /** Returns the script's result, or throws the refusal that ends it. */
  static int run(Script script, Steps steps) {
    Interpreter interpreter = new Interpreter(script, steps);
    interpreter.run(script.body());
    return interpreter.hash;
  }

  private void run(List<Statement> block) {
    for (Statement each : block) {
      switch (each.control()) {
        case IN_TURN -> each.actions().forEach(action -> take(begin(action, "").getAsInt()));
        case SIDE_BY_SIDE -> sideBySide(each.actions());
        case DETACHED -> each.actions().forEach(action -> begin(action, ""));
        case EACH_IN_TURN, EACH_SIDE_BY_SIDE -> forEachMember(each);
        case LOOP -> each.members().forEach(round -> run(each.body()));
        case IF -> run(hash % 2 == 0 ? each.body() : each.alternative());
        case TRY -> attempt(each);
        case COMMIT -> steps.commit();
        case THROW -> throw new HandlerException(409, "THROWN", "the script gives up");
      }
    }
  }

  private void sideBySide(List<Action> actions) {
    List<IntSupplier> begun = actions.stream().map(action -> begin(action, "")).toList();
    for (int i = begun.size() - 1; i >= 0; i--) {
      take(begun.get(i).getAsInt());
    }
  }

  private void forEachMember(Statement statement) {
    Action action = statement.actions().get(0);
    SortedMap<Integer, IntSupplier> byMember = new TreeMap<>();
    for (int member : steps.inAnyOrder(statement.members())) {
      IntSupplier step = begin(action, PREFIXES.get(action.id() % PREFIXES.size()) + member);
      byMember.put(member, step);
      if (statement.control() == Control.EACH_IN_TURN) {
        step.getAsInt();
      }
    }
    byMember.values().forEach(step -> take(step.getAsInt()));
  }

  private void attempt(Statement statement) {
    try {
      run(statement.body());
    } catch (HandlerException refusal) {
      take(refusal.reason().hashCode());
      run(statement.alternative());
    }
  }

  private IntSupplier begin(Action action, String member) {
    return steps.begin(action,
        new Booking(script.number(), action.id(), member, action.constant() ? 0 : hash, action.refused()));
  }

  private void take(int outcome) {
    // A receipt contains the hash. Without the rotation their sum loses bits, until all rounds have equal arguments.
    hash = Integer.rotateLeft(hash * 31, 13) + outcome;
  }
}
