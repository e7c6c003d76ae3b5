/** Real nodes on simulated machines, the network between them, and what a script does with both. */
package io.borough.verticles.simulation.cluster;
