/**
 * Borough as one of the systems: a CLIENT node that asks it, and the actors of its {@code borough node} processes.
 *
 * <p>These classes also run on the jars of earlier builds, so they use only the API of feature level 8; those
 * of transfers use that of level 10, and those of services and workflows that of level 12. A class of the last kind is
 * loaded only for a work that needs it.
 */
package io.borough.examples.peers.borough;
