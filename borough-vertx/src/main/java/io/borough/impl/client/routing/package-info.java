/**
 * The way of a call to the leader of its shard: the routing table, retries, and the sessions of writes.
 *
 * <p>Thread: any; futures complete on the caller's context. Start reading at {@code RequestRouter}.
 */
package io.borough.impl.client.routing;
