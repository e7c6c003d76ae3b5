/**
 * Borough as one of the systems: a CLIENT node that asks it, and the actor of its {@code borough node} processes.
 *
 * <p>These classes also run on the jars of earlier builds, so they use only the API of feature level 8.
 */
package io.borough.examples.peers.borough;
