/**
 * What all HTTP responses share, in the gateway and in the servers of applications alike: failures, early replies and
 * the end of a connection. The packages below this one have the kinds of responses.
 *
 * <p>Threads: each response belongs to one context. Start reading at {@code ErrorResponse}.
 */
package io.borough.impl.http;
