package io.borough.verticles.simulation.run;

import io.borough.verticles.simulation.fault.Fault;
import io.borough.verticles.simulation.workload.Workloads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What some runs have reached, of all the workloads, the kinds of faults and the probes. */
record Reach(List<RandomRun> runs) {
  private static final List<String> SOURCES =
      List.of("../../borough-vertx/src/main/java", "../src/main/java", "../tools/src/main/java",
          "../src/test/java/io/borough/verticles/simulation", "src/test/java");
  private static final Pattern PROBE = Pattern.compile("Probes\\.reached\\(\\s*(?:\"([^\"]+)\"\\s*[,)])?");

  /** Returns the names of all that a run can reach. A probe is known from its call in the source. */
  static SortedSet<String> all() {
    SortedSet<String> all = new TreeSet<>();
    Workloads.all().forEach(workload -> all.add("workload " + workload.name()));
    Stream.of(Fault.values()).forEach(fault -> all.add("fault " + fault));
    for (String folder : SOURCES) {
      try (Stream<Path> files = Files.walk(Path.of(folder))) {
        for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
          for (Matcher call = PROBE.matcher(Files.readString(file)); call.find();) {
            if (call.group(1) == null || !all.add(call.group(1))) {
              throw new AssertionError("a probe of " + file + " needs one literal as a name of its own");
            }
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return all;
  }

  private static Set<String> of(RandomRun run) {
    return Stream.of(run.workloads().stream().map(name -> "workload " + name),
            run.faults().keySet().stream().map(fault -> "fault " + fault), run.probes().keySet().stream())
        .flatMap(names -> names).collect(Collectors.toSet());
  }

  /** Returns those of some names that no run has reached. */
  SortedSet<String> missing(Collection<String> wanted) {
    SortedSet<String> missing = new TreeSet<>(wanted);
    runs.forEach(run -> missing.removeAll(of(run)));
    return missing;
  }

  /** Returns a few of the seeds that together reach all that the runs have reached. */
  List<Long> fewSeeds() {
    Set<String> left = runs.stream().flatMap(run -> of(run).stream()).collect(Collectors.toSet());
    List<Long> seeds = new ArrayList<>();
    while (!left.isEmpty()) {
      RandomRun best =
          Collections.max(runs, Comparator.comparingLong(run -> of(run).stream().filter(left::contains).count()));
      left.removeAll(of(best));
      seeds.add(best.seed());
    }
    return seeds;
  }

  /** Returns a line for each name, with the number of runs that have reached it. The rarest comes first. */
  String table() {
    List<String> reached = runs.stream().flatMap(run -> of(run).stream()).toList();
    return all().stream().map(name -> String.format(Locale.ROOT, "%6d %s", Collections.frequency(reached, name), name))
        .sorted().collect(Collectors.joining("\n", "Of " + runs.size() + " runs so many have reached:\n", ""));
  }
}
