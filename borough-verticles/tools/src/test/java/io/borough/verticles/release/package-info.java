/**
 * Holds this build to what all releases have stored, and to the answers of the newest one.
 *
 * <p>Each release has a folder in {@code src/test/resources/releases} ({@code Release}), which {@code RecordRelease}
 * fills by running the release's own jars. The tests make the same observations of this build, and fail when a recorded
 * fact is missing. Start reading at {@code RecordRelease}; docs/internals/releasing.md has its command.
 *
 * <p>Threads: the test's.
 */
package io.borough.verticles.release;
