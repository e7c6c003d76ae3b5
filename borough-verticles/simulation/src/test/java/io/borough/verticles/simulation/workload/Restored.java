package io.borough.verticles.simulation.workload;

import java.util.function.LongSupplier;

/**
 * A second cluster, which was restored from the backups of a run that has ended. It runs the code of the same
 * workloads, in the same world.
 *
 * @param users those of one workload at the restored cluster
 * @param fromMs the cluster has every write that was acknowledged before this time of the world
 * @param toMs the cluster has no write that was begun after this time of the world
 * @param resumedMs tells when the cluster was resumed, once it is
 */
public record Restored(Users users, long fromMs, long toMs, LongSupplier resumedMs) {}
