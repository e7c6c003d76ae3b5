/**
 * Who may do what over HTTP.
 *
 * <p>A {@link io.borough.verticles.access.Grant} holds the roles of one client, and alone decides what they allow.
 * Every route of the gateway names the {@link io.borough.verticles.access.Permission} that it needs. {@link
 * io.borough.verticles.access.AccessControl} finds the grant for the credentials of a request.
 * {@code CertificateLines} keeps the certificates that the tokens file limits from the other ports.
 *
 * <p>Threads: {@code AccessControl} and {@code CertificateLines} may be used by any thread; the other classes are
 * immutable.
 */
package io.borough.verticles.access;
