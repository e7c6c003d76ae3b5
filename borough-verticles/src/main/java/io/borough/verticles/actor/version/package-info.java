/**
 * Compares a partition's version with that of its actors before one is activated, chooses and checks the steps of its
 * migration, and reports the partitions that wait.
 * Start reading at {@link io.borough.verticles.actor.version.VersionCheck}.
 *
 * <p>Thread: the runner's context, unless a class says otherwise.
 */
package io.borough.verticles.actor.version;
