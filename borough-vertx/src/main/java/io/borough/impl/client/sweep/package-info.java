/**
 * Paced walks over the whole cluster, which count pending work and migrate partitions. Only the caller has their state.
 *
 * <p>Thread: the context on which a walk has begun. Start reading at {@code SweepClient}, in the parent package.
 */
package io.borough.impl.client.sweep;
