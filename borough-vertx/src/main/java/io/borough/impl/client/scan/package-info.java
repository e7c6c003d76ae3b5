/**
 * Scans on the calling side: fetches their pages, and delivers the entries as a stream, an iterator or a list.
 *
 * <p>Thread: the context on which a scan was created owns its state. Start reading at {@code ScanPages}.
 */
package io.borough.impl.client.scan;
