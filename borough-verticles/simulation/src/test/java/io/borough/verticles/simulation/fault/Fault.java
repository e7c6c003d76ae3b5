package io.borough.verticles.simulation.fault;

import java.util.function.Function;

/** The kinds of faults. Each has a weight, which says how often it is chosen, and a method that begins it. */
public enum Fault {
  DELAY(2, NetworkFaults::delayAll),
  SLOW_LINK(4, NetworkFaults::slowLink),
  LOSS(3, NetworkFaults::lose),
  ONE_WAY_CUT(4, NetworkFaults::cutOneWay),
  ISOLATION(4, NetworkFaults::isolate),
  TWO_SIDES(3, NetworkFaults::divide),
  BUS_CUT(2, NetworkFaults::cutBus),
  LOG_CUT(3, NetworkFaults::cutLogs),
  ELECTION(6, LogFaults::elect),
  TRANSFER(4, LogFaults::transfer),
  SLOW_APPLY(3, LogFaults::slowApply),
  SLOW_SUBMIT(3, LogFaults::slowSubmit),
  REFUSALS(2, LogFaults::refuse),
  FAILING_TARGET(6, TargetFaults::fail),
  HANGING_TARGET(4, TargetFaults::hang),
  FULL_DISK(2, DiskFaults::fill),
  HANGING_DISK(1, DiskFaults::hang),
  FAILED_REPLICA(1, DiskFaults::failReplica),
  DAMAGED_REPLICA(0.7, DiskFaults::damageReplica),
  PAUSE(4, NodeFaults::pause),
  SKEW(2, NodeFaults::skew),
  CRASH(4, NodeFaults::crash),
  OUTAGE(4, NodeFaults::crashErasing),
  CRASH_OF_ALL(0.4, NodeFaults::crashAll),
  RESTART(1, NodeFaults::restart),
  RESTART_OF_ALL(0.3, NodeFaults::restartAll),
  JOIN(1, NodeFaults::join),
  LEAVE(1, NodeFaults::leave);

  final double weight;
  final Function<Targets, Effect> begin; // returns null when the fault is not possible now

  /** A fault that has begun: its line in the trace, and what ends it. The end is null if it has no duration. */
  record Effect(String text, Runnable end) {}

  Fault(double weight, Function<Targets, Effect> begin) {
    this.weight = weight;
    this.begin = begin;
  }
}
