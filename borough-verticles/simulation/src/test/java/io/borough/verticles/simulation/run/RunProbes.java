package io.borough.verticles.simulation.run;

import io.borough.impl.probe.Probes;
import io.borough.verticles.simulation.loop.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the probes that one run reaches, and shrinks the limits that its seed chooses, until it is closed. */
final class RunProbes implements Probes.Observer, AutoCloseable {
  /** A run is too short for the usual pause, and each of its messages should meet sweeps. */
  private static final String ALWAYS_SMALL = "the milliseconds between sweeps of marks";

  private final World world;
  private final double shrunkShare;
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Map<String, Integer> factors = new HashMap<>(); // of the least value, or 0 for the usual one

  RunProbes(World world) {
    this.world = world;
    shrunkShare = world.choices().oneOf("the share of small limits", List.of(0.1, 0.5, 0.5, 0.9));
    Probes.observe(this);
  }

  /** Leaves limits at their usual values, before a node asks for them. */
  void keepUsual(String... names) {
    List.of(names).forEach(name -> factors.put(name, 0));
  }

  @Override
  public void reached(String event) {
    if (counts.merge(event, 1, Integer::sum) == 1) {
      world.trace().note("probe", event);
    }
  }

  @Override
  public long limit(String name, long usual, long least) {
    if (!factors.containsKey(name)) {
      int factor = name.equals(ALWAYS_SMALL) || world.choices().isOn("limit " + name, shrunkShare)
          ? world.choices().oneOf("size of " + name, List.of(1, 1, 2, 3, 7)) : 0;
      factors.put(name, factor);
      if (factor > 0) {
        world.trace().note("limit", name + " = " + Math.min(usual, factor * least));
      }
    }
    int factor = factors.get(name);
    return factor == 0 ? usual : Math.min(usual, factor * least);
  }

  Map<String, Integer> counts() {
    return counts;
  }

  @Override
  public void close() {
    Probes.observe(null);
  }
}
