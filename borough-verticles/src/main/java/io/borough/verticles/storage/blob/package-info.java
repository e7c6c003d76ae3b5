/**
 * What applying a log entry does for blobs: the parts go with their head. Thread: the one that applies. Start with
 * {@link io.borough.verticles.storage.blob.ReplacedBlobs}.
 */
package io.borough.verticles.storage.blob;
