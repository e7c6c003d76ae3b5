package io.borough.examples.peers.runner;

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
    BOROUGH, ETCD, RHEAKV, IMAP,
    /** With two standbys of its database. */
    PEKKO,
    /** With one copy of its database. */
    PEKKO_SINGLE;

    boolean isPekko() {
      return this == PEKKO || this == PEKKO_SINGLE;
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
    return kind == Kind.BOROUGH || !row.slowFollower() && row.work().needsActors() == kind.isPekko();
  }
}
