/**
 * What is the same for every system: the work, the loops that do it, and the process that is told to.
 *
 * <p>Start with {@link io.borough.examples.peers.harness.Driver}.
 */
package io.borough.examples.peers.harness;
