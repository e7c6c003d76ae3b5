package io.borough.verticles.simulation.run;

import io.borough.options.BoroughOptions;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import java.util.List;
import java.util.function.ObjIntConsumer;

/** Chooses between the usual values of options and small ones, with which a short run reaches the limits. */
record RandomOptions(SimulatedCluster cluster) {
  /** Sets the options of the cluster's nodes and clients. */
  void apply() {
    // A scan whose end was lost holds up the purge after a split, which must end within the calm phase.
    cluster.options(all -> all.getStorage().setScanIdleMs(60_000));
    choose("shards", BoroughOptions::setShards, 1, 2, 2, 2, 3, 3);
    choose("redundancy", BoroughOptions::setRedundancy, 2, 2, 2, 2, 3, 4);
    choose("electionTimeoutMs", (all, value) -> all.getRaft().setElectionTimeoutMs(value), 400, 1_000);
    choose("maxEntryCommands", (all, value) -> all.getRaft().setMaxEntryCommands(value), 1, 3, 4_096, 4_096);
    choose("maxQueuedCommands", (all, value) -> all.getRaft().setMaxQueuedCommands(value), 16, 16_384, 16_384);
    choose("maxRequestsInFlight", BoroughOptions::setMaxRequestsInFlight, 64, 64, 0);
    choose("auditMs", (all, value) -> all.getRaft().setAuditMs(value), 3_000, 30_000);
    // A replica rests for six times this between two purges, which the calm phase awaits after splits.
    choose("reclaimMs", (all, value) -> all.getRaft().setReclaimMs(value), 100, 100, 500);
    choose("idleTimeoutMs", (all, value) -> all.getStream().setIdleTimeoutMs(value), 4_000, 10_000);
    choose("feed.windowBytes", (all, value) -> all.getFeed().setWindowBytes(value), -1, -1, -1, 8 << 10, 32 << 10);
    choose("feed.historyBytes", (all, value) -> all.getFeed().setHistoryBytes(value), 0, 0, 128 << 10, 16 << 20);
    choose("downAfterMs", (all, value) -> all.getPlacement().setDownAfterMs(value), 1_500, 10_000);
    choose("replaceAfterMs / downAfterMs",
        (all, value) -> all.getPlacement().setReplaceAfterMs(value * all.getPlacement().getDownAfterMs()), 1, 30);
  }

  private void choose(String name, ObjIntConsumer<BoroughOptions> setter, Integer... values) {
    int value = cluster.world().choices().oneOf("option " + name, List.of(values));
    cluster.options(all -> setter.accept(all, value));
    cluster.world().trace().add("option", name + " = " + value);
  }
}
