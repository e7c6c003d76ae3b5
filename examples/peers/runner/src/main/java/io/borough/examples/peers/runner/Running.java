package io.borough.examples.peers.runner;

import io.borough.examples.peers.harness.Driver;
import io.borough.examples.peers.harness.Result;
import io.borough.examples.peers.harness.Work;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A setup that is up: its servers, its database if it has one, and its driver. Thread: the main one, which waits. */
final class Running {
  private static final long START_SECONDS = 120;
  private static final long FILL_SECONDS = 600;
  private static final long PREPARE_SECONDS = 3_600; // for a million counters
  private static final long SPARE_SECONDS = 90; // for the last answers of a loop
  private static final long CREDIT_SECONDS = 60; // for the credits of transfers that have failed

  private final String name;
  private final List<Child> servers = new ArrayList<>(); // the database's come last
  private final Child driver;
  private final Compilers compilers;
  private final double startSeconds;
  private final double settledSeconds;

  /** Starts it; returns when a first write was acknowledged and all replicas are there. */
  Running(Setup setup, Settings settings, Children children) throws IOException, InterruptedException {
    name = setup.name();
    Path folder = children.newFolder(name);
    long began = System.nanoTime();
    Postgres postgres = !setup.kind().hasDatabase() ? null
        : new Postgres(Postgres.find(settings.postgres()), name, folder, setup.kind().standbys(), children);
    List<Child> database = postgres == null ? List.of() : postgres.start();
    Plan plan = Plan.of(setup, folder, settings, postgres);
    for (int i = 0; i < plan.servers().size(); i++) {
      servers.add(children.start(name + "-" + i, plan.servers().get(i)));
    }
    for (Child server : servers) {
      server.readLine(START_SECONDS);
    }
    servers.addAll(database);
    driver = children.start(name + "-driver", plan.driver());
    String first = driver.readLine(START_SECONDS);
    if (!Driver.READY.equals(first)) { // a JVM's own words, with which every later answer would be the wrong one
      throw new IllegalStateException(name + ": its driver has printed \"" + first + "\" instead of " + Driver.READY);
    }
    startSeconds = (System.nanoTime() - began) / 1e9;
    compilers = new Compilers(Stream.concat(servers.stream(), Stream.of(driver))
        .map(child -> Path.of("/proc", Long.toString(child.handle().pid()))).toList());
    ask("settle", START_SECONDS);
    settledSeconds = (System.nanoTime() - began) / 1e9;
    ask("keys " + settings.keys(), START_SECONDS);
  }

  String name() {
    return name;
  }

  /** From the first process's start until a write was acknowledged, the start of the driver's JVM among it. */
  double startSeconds() {
    return startSeconds;
  }

  /** From the first process's start until all replicas were there too. */
  double settledSeconds() {
    return settledSeconds;
  }

  /** Writes every entry. */
  void fill(int keys, int partitions) throws IOException, InterruptedException {
    ask("fill " + keys + " " + partitions, FILL_SECONDS);
  }

  /** Writes every cart or counter of a work. */
  void prepare(Work work) throws IOException, InterruptedException {
    ask("prepare " + work, PREPARE_SECONDS);
  }

  /** Runs a work, and checks nothing but that the servers are still up. */
  Cell load(Work work, double seconds, String counterPrefix) throws IOException, InterruptedException {
    double serversBefore = serverCpuSeconds();
    double driverBefore = driverCpuSeconds();
    double compilersBefore = compilers.cpuSeconds();
    Result result = Result.parse(
        ask("load " + work + " " + seconds + " " + counterPrefix, (long) seconds + SPARE_SECONDS));
    servers.forEach(Child::check);
    return new Cell(result, serverCpuSeconds() - serversBefore, driverCpuSeconds() - driverBefore,
        compilers.cpuSeconds() - compilersBefore);
  }

  /**
   * Measures one round of a row.
   *
   * @throws IllegalStateException when what is stored does not match the requests afterwards
   */
  Cell measure(Row row, String counterPrefix) throws IOException, InterruptedException {
    SlowFollower slow = new SlowFollower(row.slowFollower() ? followers() : List.of(), row.seconds());
    Cell cell = load(row.work(), row.seconds(), counterPrefix);
    slow.awaitEnd();
    if (row.work().needsActors()) {
      ask("check " + row.work() + " " + CREDIT_SECONDS, FILL_SECONDS);
    }
    return cell;
  }

  private List<Child> followers() throws IOException, InterruptedException {
    return Stream.of(ask("followers", SPARE_SECONDS).split(" ")).map(Integer::valueOf).map(servers::get).toList();
  }

  double serverCpuSeconds() {
    return Cost.cpuSeconds(servers);
  }

  double driverCpuSeconds() {
    return Cost.cpuSeconds(List.of(driver));
  }

  long serverBytes() {
    return Cost.memoryBytes(servers);
  }

  private String ask(String command, long seconds) throws IOException, InterruptedException {
    driver.say(command);
    String answer = driver.readLine(seconds, compilers::cpuSeconds);
    if (answer.startsWith(Driver.FAILED)) {
      throw new IllegalStateException(name + ": " + command + ": " + answer);
    }
    return answer;
  }
}
