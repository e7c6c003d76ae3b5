/**
 * Uploads and downloads of blobs, with their conditions and ranges.
 *
 * <p>Threads: each request belongs to one context. Start reading at {@code BlobDownload}.
 */
package io.borough.impl.http.blob;
