package io.borough.verticles.storage.feed;

import java.util.List;

/**
 * A part of a replica's history without holes, from the revision that a reader has asked for.
 *
 * @param records each record with changes after that revision, up to {@code end}; the first may also have earlier ones
 * @param end the revision up to which the records are complete; not below the reader's
 * @param applied the replica's last revision
 * @param erased tells which changes of the records no reader gets
 */
record FeedSlice(List<FeedRecord> records, long end, long applied, ErasedPartitions erased) {}
