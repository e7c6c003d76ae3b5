/** Measures this node's figures when a gateway asks for the cluster's status. Thread: one event loop, and a worker. */
package io.borough.verticles.figures;
