/**
 * Reads the files of a Ratis log, and repairs what a power cut leaves at its end. Methods block on the disk. Start with
 * {@code SegmentReader}.
 *
 * <p>Thread: the caller's, which must be one that may block.
 */
package io.borough.verticles.raft.log;
