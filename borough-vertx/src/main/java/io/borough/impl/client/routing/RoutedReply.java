package io.borough.impl.client.routing;

import io.borough.impl.topology.BusId;

/** A reply and the node that sent it. */
public record RoutedReply<R>(BusId busId, R reply) {}
