/** Measures the module {@code borough-cluster} beside vertx-hazelcast. Start at {@code Managers}. */
package io.borough.examples.peers.cluster;
