/**
 * The command {@code .ci/test}, which compiles what has changed and runs single tests without Maven. It needs only the
 * JDK, and runs on one thread. Start reading at {@link io.borough.ci.TestCommand}, and for {@code .ci/bench} at {@link
 * io.borough.ci.QuickDistribution}.
 */
package io.borough.ci;
