/**
 * Borough as one of the systems: a CLIENT node that asks it, and the actors of its {@code borough node} processes.
 *
 * <p>These classes also run on the jars of earlier builds, so they use only the API of feature level 8; those
 * of transfers use that of level 10.
 */
package io.borough.examples.peers.borough;
