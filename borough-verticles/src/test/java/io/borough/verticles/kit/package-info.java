/**
 * Real nodes for tests: clusters within this JVM and, in borough-tools, forked processes that can be killed.
 *
 * <p>Start with {@link io.borough.verticles.kit.LocalCluster} here, and with {@code ForkedCluster} in borough-tools.
 */
package io.borough.verticles.kit;
