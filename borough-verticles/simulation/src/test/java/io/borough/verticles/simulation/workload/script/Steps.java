package io.borough.verticles.simulation.workload.script;

import io.borough.verticles.simulation.workload.script.Script.Action;
import java.util.List;
import java.util.function.IntSupplier;

/** What an {@link Interpreter} needs from the engine that runs its script. */
interface Steps {
  /** Begins a step, and returns what awaits its result or throws its refusal. */
  IntSupplier begin(Action action, Booking booking);

  void commit();

  /** Returns the members of a set in any order. */
  List<Integer> inAnyOrder(List<Integer> members);
}
