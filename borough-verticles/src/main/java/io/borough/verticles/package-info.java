/**
 * The data node and the order in which its verticles start and stop.
 *
 * <p>Start reading at {@link io.borough.verticles.DataNode}. {@link io.borough.verticles.node.NodeBootstrap} starts the
 * parts in order and stops them in reverse order.
 *
 * <p>Threads: any thread may call a node. Its verticles have their own contexts.
 */
package io.borough.verticles;
