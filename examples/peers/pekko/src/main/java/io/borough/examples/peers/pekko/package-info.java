/**
 * Apache Pekko as one of the systems: counters by cluster sharding and persistence, with their journal in PostgreSQL.
 * The classes named {@code Entity} use the classic API and a binary serializer, and those named {@code Service} the
 * typed API and Jackson.
 *
 * <p>Start with {@link io.borough.examples.peers.pekko.PekkoServer}. The settings are in {@code application.conf}.
 */
package io.borough.examples.peers.pekko;
