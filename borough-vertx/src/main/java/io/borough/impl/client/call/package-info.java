/**
 * What all calls share: the parts of a running node, and the way of a read or a write to the router.
 *
 * <p>Start reading at {@code PartitionCalls}. Thread: any.
 */
package io.borough.impl.client.call;
