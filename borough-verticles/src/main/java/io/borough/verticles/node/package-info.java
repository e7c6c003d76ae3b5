/**
 * The start of a data node: its checks, its network, and the deployment of its verticles and of the application's in
 * order. It also has a node's later join, its request to leave, and the bridge from the event bus.
 *
 * <p>Threads: the node's own context, and workers for what blocks. Start reading at {@code NodeBootstrap}.
 */
package io.borough.verticles.node;
