package io.borough.verticles.simulation.workload;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** The list of all workloads. */
public final class Workloads {

  private Workloads() {}

  /** Returns one of each. The folder becomes the target of backups. */
  public static List<Workload> all(Path folder) {
    return List.of(new Transfers("ledger/"), new Jobs(), new Counts(), new KeyValues(), new LateWrites(), new Feeds(),
        new Views(), new Backups(folder), new Migrations(), new Expiries(), new Blobs());
  }

  /** Returns two to five of them, so that runs differ, and some shards are idle. */
  public static List<Workload> choose(Random random, Path folder) {
    List<Workload> all = new ArrayList<>(all(folder));
    Collections.shuffle(all, random);
    return all.subList(0, random.nextInt(2, 6));
  }
}
