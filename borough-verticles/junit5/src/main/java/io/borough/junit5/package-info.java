/**
 * The test kit: real nodes in the JVM of a JUnit test. Start reading at {@link io.borough.junit5.BoroughTest}.
 *
 * <p>Thread: the test's. The methods that inject a fault or wait for the cluster block, so they must not be called on
 * an event loop.
 */
@NullMarked
package io.borough.junit5;

import org.jspecify.annotations.NullMarked;
