/**
 * The part of {@code .ci/test} that runs in the JVM of the tests, and is compiled against their JUnit.
 *
 * <p>Thread: the JVM's main thread starts the tests.
 */
package io.borough.ci.junit;
