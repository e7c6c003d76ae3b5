/**
 * What a Vert.x application expects of its cluster, kept in partitions: shared maps, counters and locks, singletons,
 * and a cluster manager. Everything here uses only Borough's public API.
 *
 * <p>Threads: any thread may call these types.
 */
@NullMarked
package io.borough.cluster;

import org.jspecify.annotations.NullMarked;
