/**
 * The text of HTTP requests and responses: paths, queries, headers, encodings and JSON.
 *
 * <p>Thread: the caller's. Start reading at {@code RawPath}.
 */
package io.borough.verticles.gateway.syntax;
