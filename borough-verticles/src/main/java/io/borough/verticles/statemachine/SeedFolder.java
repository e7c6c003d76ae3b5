package io.borough.verticles.statemachine;

import io.borough.verticles.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The folder in which a replica of a split's child is made. It lies beside the folders of the groups, and becomes one
 * of them when the ring has committed the split.
 *
 * @param groups the folder of all groups
 * @param number of the split
 * @param group of the child
 */
public record SeedFolder(Path groups, long number, UUID group) {
  /** What the name of such a folder begins with. */
  public static final String PREFIX = ".seed-";

  private static final Pattern NAME =
      Pattern.compile(Pattern.quote(PREFIX) + "(\\d{1,18})-([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})");

  /** Lists the seeds in a folder of groups, the newest first. Blocks. */
  public static List<SeedFolder> list(Path groups) throws IOException {
    List<SeedFolder> seeds = new ArrayList<>();
    for (Path path : DurableFiles.listIfPresent(groups)) {
      Matcher name = NAME.matcher(path.getFileName().toString());
      if (name.matches()) {
        seeds.add(new SeedFolder(groups, Long.parseLong(name.group(1)), UUID.fromString(name.group(2))));
      }
    }
    seeds.sort(Comparator.comparingLong(SeedFolder::number).reversed());
    return seeds;
  }

  public Path path() {
    return groups.resolve(PREFIX + number + "-" + group);
  }

  /** Returns the child's first snapshot, which exists only when it is complete. */
  public Path snapshot(long term, long index) {
    return path().resolve("sm").resolve(term + "_" + index);
  }
}
