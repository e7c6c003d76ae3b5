package io.borough.examples.peers.runner;

import io.borough.examples.peers.harness.Result;
import io.borough.examples.peers.harness.Work;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures systems side by side: all are up, one at a time is asked, and the order turns from round to round, so that
 * a machine that is faster now and slower then is so for all of them.
 *
 * <p>Thread: the main one, which waits.
 */
public final class Peers {
  private static final double WARM_UP_SLICE_SECONDS = 2;

  private final Settings settings;
  private final Map<Setup, Running> running = new LinkedHashMap<>();

  private Peers(Settings settings) {
    this.settings = settings;
  }

  /** Runs it in the folder in which the modules are; {@code --help} tells the flags. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (List.of(arguments).contains("--help")) {
      System.out.println(Settings.USAGE);
      return;
    }
    try {
      new Peers(Settings.parse(arguments)).run();
    } catch (IllegalArgumentException | IllegalStateException e) { // with a message to read
      System.err.println("peers: " + e.getMessage());
      System.exit(1);
    }
  }

  private void run() throws IOException, InterruptedException {
    checkPrograms();
    try (Children children = new Children(settings.data())) {
      start(children);
      warmUp();
      Idle.awaitRest(List.copyOf(running.values()));
      Report report = measure();
      System.out.print("\n" + report.text());
      if (settings.json() != null) {
        Files.writeString(settings.json(), Json.of(report.toJson()) + "\n");
      }
    }
  }

  /** Fails at once for what would be missed minutes later. */
  private void checkPrograms() throws IOException, InterruptedException {
    for (Setup setup : settings.setups()) {
      if (setup.kind() == Setup.Kind.ETCD) {
        Etcd.check(settings.etcd());
      } else if (setup.kind().isPekko()) {
        Postgres.find(settings.postgres());
      } else if (setup.build() != null) {
        Jvm.librariesOf(setup.build());
      }
    }
  }

  private void start(Children children) throws IOException, InterruptedException {
    for (Setup setup : settings.setups()) {
      say("%s: starts", setup.name());
      Running system = new Running(setup, settings, children);
      running.put(setup, system);
      say("%s: a write was acknowledged after %.1f s", setup.name(), system.startSeconds());
      for (int partitions : partitionsToFill(setup)) {
        say("%s: writes %,d entries, partitions: %,d", setup.name(), settings.keys(), partitions);
        system.fill(settings.keys(), partitions);
      }
    }
  }

  private List<Integer> partitionsToFill(Setup setup) {
    return settings.rows().stream().filter(setup::supports).map(Row::work).filter(work -> !work.isTurn())
        .map(work -> setup.kind() == Setup.Kind.BOROUGH ? work.partitions() : 1).distinct().toList();
  }

  /** A work of the warm-up, and the system that does it. */
  private record Exercise(Contender system, Work work) {}

  /** All setups in turn, a slice each, so that each gets the same time; each goes round its own works. */
  private void warmUp() throws IOException, InterruptedException {
    double left = settings.warmUpSeconds();
    for (int slice = 0; left > 0; slice++) {
      double seconds = Math.min(WARM_UP_SLICE_SECONDS, left);
      for (Setup setup : settings.setups()) {
        List<Exercise> exercises = exercises(setup);
        Exercise next = exercises.get(slice % exercises.size());
        Result result = running.get(setup).load(next.work(), seconds, next.system().counterPrefix());
        say("warm-up, %.0f s left: %s %s: %,.0f/s", left, next.work(), next.system().name(), result.perSecond());
      }
      left -= seconds;
    }
  }

  private List<Exercise> exercises(Setup setup) {
    return settings.rows().stream().flatMap(row -> settings.systemsOf(row).stream()
        .filter(system -> system.setup().equals(setup)).map(system -> new Exercise(system, row.warmUp())))
        .distinct().toList();
  }

  private Report measure() throws IOException, InterruptedException {
    Report report = new Report(settings);
    int rounds = settings.rows().stream().mapToInt(Row::rounds).max().orElseThrow();
    for (int round = 1; round <= rounds; round++) {
      for (Row row : settings.rows()) {
        if (round <= row.rounds()) {
          measure(row, round, report);
        }
      }
    }
    say("watches them idle");
    report.add(Idle.watch(List.copyOf(running.values())));
    return report;
  }

  private void measure(Row row, int round, Report report) throws IOException, InterruptedException {
    List<Contender> order = new ArrayList<>(settings.systemsOf(row));
    Collections.rotate(order, round - 1);
    for (Contender system : order) {
      Cell cell = running.get(system.setup()).measure(row, system.counterPrefix());
      report.add(row, system.name(), cell);
      say("round %d of %d: %s %s: %,.0f/s, %d errors", round, row.rounds(), row.name(), system.name(),
          cell.perSecond(), cell.result().errorCount());
      if (row.isSustained()) {
        Idle.awaitRest(List.copyOf(running.values()));
      }
    }
  }

  private static void say(String format, Object... values) {
    System.err.printf(Locale.ROOT, format + "%n", values);
  }
}
