/**
 * Bounds the memory that HTTP clients take: what is read ahead, what waits to be written, and how many are served.
 *
 * <p>Threads: each connection belongs to one context. Start reading at {@code ClientReads}.
 */
package io.borough.impl.http.memory;
