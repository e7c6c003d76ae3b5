package io.borough.examples.peers.runner;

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
 * a machine that is faster now and slower then is so for all of them. Before that, each is measured cold and
 * alone.
 *
 * <p>Thread: the main one, which waits.
 */
public final class Peers {
  private static final double LAP_SECONDS = 10;
  private static final double MIN_SLICE_SECONDS = 2;
  private static final double WAKE_SECONDS = 1;

  private final Settings settings;
  private final Report report;
  private final Map<Setup, Running> running = new LinkedHashMap<>();

  private Peers(Settings settings) {
    this.settings = settings;
    this.report = new Report(settings);
  }

  /** Runs it in the folder in which the modules are; {@code --help} tells the flags. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (List.of(arguments).contains("--help")) {
      System.out.println(Settings.USAGE);
      return;
    }
    try {
      Settings settings = Settings.parse(arguments);
      if (settings.roundTripMs() > 0 && !DelayedNetwork.isEntered()) {
        System.exit(DelayedNetwork.run(settings.roundTripMs(), arguments));
      }
      new Peers(settings).run();
    } catch (IllegalArgumentException | IllegalStateException e) { // with a message to read
      System.err.println("peers: " + e.getMessage());
      System.exit(1);
    }
  }

  private void run() throws IOException, InterruptedException {
    settings.warnings().forEach(warning -> System.err.println("peers: warning: " + warning));
    checkPrograms();
    report.add(Limit.measure(settings.data()));
    inRounds(settings.coldRows(), this::measureCold);
    try (Children children = new Children(settings.data())) {
      start(children);
      warmUp();
      inRounds(settings.rows(), this::measure);
      say("watches them idle");
      report.add(Idle.watch(List.copyOf(running.values())));
      System.out.print("\n" + report.text());
      if (settings.json() != null) {
        Files.writeString(settings.json(), Json.of(report.toJson()) + "\n");
      }
    }
  }

  /** Fails at once for what would be missed minutes later. */
  private void checkPrograms() throws IOException, InterruptedException {
    for (Setup setup : settings.setups()) {
      if (setup.kind().hasDatabase()) {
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
      for (Work work : settings.preparedBy(setup)) {
        say("%s: writes the %,d actors of %s", setup.name(), work.partitions(), work);
        system.prepare(work);
      }
    }
  }

  private List<Integer> partitionsToFill(Setup setup) {
    return settings.rows().stream().filter(setup::supports).map(Row::work).filter(work -> !work.needsActors())
        .map(work -> setup.kind() == Setup.Kind.BOROUGH ? work.partitions() : 1).distinct().toList();
  }

  /** A work of the warm-up, and the system that does it. */
  private record Exercise(Contender system, Work work) {}

  /** One setup after the other: compilers that go on while another is driven would make its time look shorter. */
  private void warmUp() throws IOException, InterruptedException {
    for (Setup setup : settings.setups()) {
      WarmUp warmUp = new WarmUp(settings.warmUp());
      while (!warmUp.isOver()) {
        WarmUp.Lap lap = lap(setup, warmUp.secondsLeft());
        warmUp.add(lap);
        say("warm-up, %.0f s: %s: %,.0f/s, compilers %.0f %%", warmUp.seconds(), setup.name(), lap.rate(),
            lap.compilerSeconds() / lap.cpuSeconds() * 100);
      }
      say("%s: after %.0f s %s", setup.name(), warmUp.seconds(), warmUp.outcome());
      report.add(setup.name(), warmUp);
      Idle.awaitRest(List.copyOf(running.values()));
    }
  }

  /** Goes round the works of a setup once, a slice each. */
  private WarmUp.Lap lap(Setup setup, double maxSeconds) throws IOException, InterruptedException {
    List<Exercise> exercises = exercises(setup);
    double seconds = Math.min(maxSeconds, Math.max(LAP_SECONDS, MIN_SLICE_SECONDS * exercises.size()));
    List<Cell> cells = new ArrayList<>();
    long began = System.nanoTime();
    for (Exercise next : exercises) {
      cells.add(running.get(setup).load(next.work(), seconds / exercises.size(), next.system().counterPrefix()));
    }
    Map<String, Long> errors = Report.errors(cells);
    if (!errors.isEmpty()) {
      say("warm-up: %s has errors: %s", setup.name(), errors);
    }
    double took = (System.nanoTime() - began) / 1e9; // much more than was asked for if requests get no answer
    return new WarmUp.Lap(took, cells.stream().map(Cell::perSecond).toList(),
        cells.stream().mapToDouble(Cell::cpuSeconds).sum(), cells.stream().mapToDouble(Cell::compilerSeconds).sum());
  }

  private List<Exercise> exercises(Setup setup) {
    return settings.rows().stream().flatMap(row -> settings.systemsOf(row).stream()
        .filter(system -> system.setup().equals(setup)).map(system -> new Exercise(system, row.warmUp())))
        .distinct().toList();
  }

  /** Measures one round of a system. */
  private interface Measurement {
    Cell take(Row row, Contender system) throws IOException, InterruptedException;
  }

  private void inRounds(List<Row> rows, Measurement measurement) throws IOException, InterruptedException {
    int rounds = rows.stream().mapToInt(Row::rounds).max().orElse(0);
    for (int round = 1; round <= rounds; round++) {
      for (Row row : rows) {
        if (round <= row.rounds()) {
          inTurn(row, round, measurement);
        }
      }
    }
  }

  private void inTurn(Row row, int round, Measurement measurement) throws IOException, InterruptedException {
    List<Contender> order = new ArrayList<>(settings.systemsOf(row));
    Collections.rotate(order, round - 1);
    for (Contender system : order) {
      Cell cell = measurement.take(row, system);
      say("round %d of %d: %s %s: %,.0f/s, %d errors", round, row.rounds(), row.name(), system.name(),
          cell.perSecond(), cell.result().errorCount());
    }
  }

  /** In processes of its own, while no others are up. */
  private Cell measureCold(Row row, Contender system) throws IOException, InterruptedException {
    say("%s: starts, to be measured cold", system.name());
    try (Children children = new Children(settings.data())) {
      Running cold = new Running(system.setup(), settings, children);
      Cell cell = cold.measure(row, system.counterPrefix());
      report.cold().add(row, system.name(), cold.settledSeconds(), cell);
      return cell;
    }
  }

  private Cell measure(Row row, Contender system) throws IOException, InterruptedException {
    Running warm = running.get(system.setup());
    if (row.work().needsActors()) { // it may have evicted them while the other systems were driven
      warm.load(row.warmUp(), WAKE_SECONDS, system.counterPrefix());
    }
    Cell cell = warm.measure(row, system.counterPrefix());
    report.add(row, system.name(), cell);
    if (row.isSustained()) {
      Idle.awaitRest(List.copyOf(running.values()));
    }
    return cell;
  }

  private static void say(String format, Object... values) {
    System.err.printf(Locale.ROOT, format + "%n", values);
  }
}
