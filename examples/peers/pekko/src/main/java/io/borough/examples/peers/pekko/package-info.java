/**
 * Apache Pekko as one of the systems: counters by cluster sharding and persistence, with their journal in PostgreSQL.
 *
 * <p>Start with {@link io.borough.examples.peers.pekko.PekkoServer}. The settings are in {@code application.conf}.
 */
package io.borough.examples.peers.pekko;
