/**
 * What every command shares: flags, variables, streams, signals and exit codes. Start at {@code Console}.
 *
 * <p>Threads: the command's. Signals arrive on threads of the JVM.
 */
package io.borough.verticles.cli.shell;
