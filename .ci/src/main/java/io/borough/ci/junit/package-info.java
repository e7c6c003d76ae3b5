/** The part of {@code .ci/test} that runs in the JVM of the tests, and is compiled against their JUnit. */
package io.borough.ci.junit;
