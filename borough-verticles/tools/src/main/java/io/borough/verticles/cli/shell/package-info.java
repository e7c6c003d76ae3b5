/** What every command shares: flags, variables, streams, signals and exit codes. Start at {@code Console}. */
package io.borough.verticles.cli.shell;
