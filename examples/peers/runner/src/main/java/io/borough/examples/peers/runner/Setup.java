package io.borough.examples.peers.runner;

import io.borough.examples.peers.harness.Work.Operation;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * One set of servers with its driver.
 *
 * @param name names its processes and its folder
 * @param build the distribution or checkout whose jars Borough runs on; null for those that Maven has resolved
 * @param flags those with two dashes are for {@code borough node}, the others for each JVM
 */
record Setup(String name, Kind kind, Path build, List<String> flags) {
  /** The product. */
  enum Kind {
    BOROUGH, RHEAKV,
    /** With two standbys of its database. */
    PEKKO,
    /** With one copy of its database. */
    PEKKO_SINGLE,
    /** With two standbys of its database. */
    DBOS,
    /** With one copy of its database. */
    DBOS_SINGLE;

    boolean isPekko() {
      return this == PEKKO || this == PEKKO_SINGLE;
    }

    boolean hasDatabase() {
      return isPekko() || this == DBOS || this == DBOS_SINGLE;
    }

    /** Returns how many standbys its database has. */
    int standbys() {
      return this == PEKKO || this == DBOS ? Plan.SERVERS - 1 : 0;
    }
  }

  Setup {
    for (String flag : flags) {
      if (!flag.startsWith("-") || flag.startsWith("--") && kind != Kind.BOROUGH) {
        throw new IllegalArgumentException(name + " cannot take " + flag
            + ": a JVM takes flags such as -Dname=value, and Borough's nodes also such as --shards=16");
      }
    }
  }

  /** Returns a copy with another name and further flags. */
  Setup with(String newName, List<String> moreFlags) {
    return new Setup(newName, kind, build, Stream.concat(flags.stream(), moreFlags.stream()).toList());
  }

  List<String> nodeFlags() {
    return flags.stream().filter(flag -> flag.startsWith("--")).toList();
  }

  List<String> jvmFlags() {
    return flags.stream().filter(flag -> !flag.startsWith("--")).toList();
  }

  /** Returns whether it can be measured with a row. */
  boolean supports(Row row) {
    boolean workflow = row.work().operation() == Operation.WORKFLOW;
    return switch (kind) {
      case BOROUGH -> true;
      case RHEAKV -> !row.slowFollower() && !row.work().needsActors();
      case PEKKO, PEKKO_SINGLE -> row.work().needsActors() && !workflow;
      case DBOS, DBOS_SINGLE -> workflow;
    };
  }
}
