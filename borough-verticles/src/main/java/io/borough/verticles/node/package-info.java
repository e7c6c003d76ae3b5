/**
 * The start of a data node: its checks, its network, and the deployment of its verticles in order.
 *
 * <p>Threads: the node's own context, and workers for what blocks. Start reading at {@code NodeBootstrap}.
 */
package io.borough.verticles.node;
