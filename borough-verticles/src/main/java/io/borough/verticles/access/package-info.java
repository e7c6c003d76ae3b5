/**
 * Who may do what over HTTP.
 *
 * <p>A {@link io.borough.verticles.access.Grant} holds the roles of one client, and alone decides what they allow.
 * Every route of the gateway names the {@link io.borough.verticles.access.Permission} that it needs. {@link
 * io.borough.verticles.access.AccessControl} finds the grant for the credentials of a request.
 * {@code SettingsJson} parses JSON that people write, such as the file of tokens.
 *
 * <p>Threads: {@code AccessControl} may be used by any thread; the other classes are immutable.
 */
package io.borough.verticles.access;
