/**
 * The clustered Vert.x that Borough builds, for an application or for a node to which the application gives none.
 *
 * <p>Starting and stopping Hazelcast blocks, so it runs on threads of its own. Start with {@code ClusteredStart}.
 */
package io.borough.verticles.bus;
