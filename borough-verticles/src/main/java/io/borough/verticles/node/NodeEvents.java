package io.borough.verticles.node;

import io.borough.impl.topology.NodeId;
import io.vertx.core.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What the running parts of a node report to the node.
 *
 * @param identified called with the node's id when its data folder is open
 * @param left called, on an event loop, when the node has left its ring permanently
 * @param stop called, on an event loop, when the given Vert.x is being closed, or the data folder is outdated
 * @param failed called with a failure that no call is waiting for
 */
public record NodeEvents(
    Consumer<NodeId> identified, Runnable left, Supplier<Future<Void>> stop, Consumer<Throwable> failed) {}
