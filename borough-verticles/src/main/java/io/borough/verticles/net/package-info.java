/**
 * Hosts, ports and handshakes, as both the event bus and sockets need them.
 *
 * <p>Threads: as each class says; resolving names and probing ports block. Start reading at {@code SeedProbe}.
 */
package io.borough.verticles.net;
