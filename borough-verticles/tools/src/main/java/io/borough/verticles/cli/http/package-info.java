/** The base of the commands that call a gateway, and their blocking HTTP client. Start at {@code ClientCommand}. */
package io.borough.verticles.cli.http;
