/**
 * The base of the commands that call a gateway, and their blocking HTTP client. Start at {@code ClientCommand}.
 *
 * <p>Threads: the command's, which blocks. A request's body is sent by a thread of its own.
 */
package io.borough.verticles.cli.http;
