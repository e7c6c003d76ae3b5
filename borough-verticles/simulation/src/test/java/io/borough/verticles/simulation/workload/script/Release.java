package io.borough.verticles.simulation.workload.script;

import java.util.Comparator;
import java.util.List;

/**
 * What differs between the releases and the JVMs that replay one run: a constant of the code, and the hash order.
 *
 * @param lacksSteps whether the method returns at once, which blocks an open run
 */
record Release(int fee, boolean descends, boolean lacksSteps) {
  List<Integer> inHashOrder(List<Integer> members) {
    return members.stream().sorted(descends ? Comparator.reverseOrder() : Comparator.naturalOrder()).toList();
  }
}
