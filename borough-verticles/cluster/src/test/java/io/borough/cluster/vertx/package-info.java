/**
 * Vert.x's own tests of cluster managers, from the test jar of vertx-core, on {@code BoroughClusterManager}. They are
 * written for JUnit 4, whose engine sees no tags of Jupiter: so the first tier leaves them out, and the second runs
 * them. One long class has a test of Jupiter around its cases.
 */
package io.borough.cluster.vertx;
