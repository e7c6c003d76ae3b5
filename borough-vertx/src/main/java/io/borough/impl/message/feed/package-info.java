/**
 * The messages of change feeds, and the encoding of their pages and positions.
 *
 * <p>Threads: any, but a reader or a writer of changes belongs to one.
 */
package io.borough.impl.message.feed;
