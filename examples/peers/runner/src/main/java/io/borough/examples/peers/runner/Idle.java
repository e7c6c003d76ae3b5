package io.borough.examples.peers.runner;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * What a system costs while nobody asks it.
 *
 * @param startSeconds from the start of its first process until a write was acknowledged
 * @param serversPercent of one core, all its servers together
 * @param driverPercent of one core
 * @param serversBytes what its servers have in memory, all together
 */
record Idle(String system, double startSeconds, double serversPercent, double driverPercent, long serversBytes) {
  private static final long SETTLE_SECONDS = 3; // flushes and compilers come to rest
  private static final long SECONDS = 5;
  private static final double AT_REST_CORES = 0.35; // of one system's servers; idle ones take a tenth
  private static final int MAX_REST_SECONDS = 30;

  /**
   * Waits, for half a minute at most, until no system's servers are busy. What a load leaves behind, such as expiry and
   * compaction, would otherwise slow down the next system.
   */
  static void awaitRest(List<Running> systems) throws InterruptedException {
    for (int second = 0; second < MAX_REST_SECONDS; second++) {
      List<Double> before = systems.stream().map(Running::serverCpuSeconds).toList();
      TimeUnit.SECONDS.sleep(1);
      if (IntStream.range(0, systems.size())
          .allMatch(i -> systems.get(i).serverCpuSeconds() - before.get(i) < AT_REST_CORES)) {
        return;
      }
    }
  }

  /** Watches all of them at the same time. */
  static List<Idle> watch(List<Running> systems) throws InterruptedException {
    TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
    List<Double> servers = systems.stream().map(Running::serverCpuSeconds).toList();
    List<Double> drivers = systems.stream().map(Running::driverCpuSeconds).toList();
    TimeUnit.SECONDS.sleep(SECONDS);
    List<Idle> idle = new ArrayList<>();
    for (int i = 0; i < systems.size(); i++) {
      Running system = systems.get(i);
      idle.add(new Idle(system.name(), system.startSeconds(), percent(servers.get(i), system.serverCpuSeconds()),
          percent(drivers.get(i), system.driverCpuSeconds()), system.serverBytes()));
    }
    return idle;
  }

  private static double percent(double secondsBefore, double secondsAfter) {
    return (secondsAfter - secondsBefore) / SECONDS * 100;
  }
}
