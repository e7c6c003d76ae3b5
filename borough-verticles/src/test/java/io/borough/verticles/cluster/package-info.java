/**
 * Complete nodes: three in this JVM for every operation from each to each. The tests that fork nodes and kill them are
 * in this package of borough-tools.
 */
package io.borough.verticles.cluster;
