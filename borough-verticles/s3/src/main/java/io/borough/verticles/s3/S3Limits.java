package io.borough.verticles.s3;

import io.borough.impl.async.Backoff;

/**
 * The sizes and times of a store.
 *
 * @param partBytes the most that one request uploads; a larger object is uploaded in parts of this size
 * @param pageKeys the most names that one request lists
 * @param stallMs how long a server may neither take nor send a byte
 * @param backoff the delays between the attempts at a request
 */
record S3Limits(long partBytes, int pageKeys, int stallMs, Backoff backoff) {
  /**
   * S3 takes 5 GiB in a request and 10,000 parts in an object. Two stalls and the delays end within the minute for
   * which a backup waits for its target.
   */
  static final S3Limits DEFAULT = new S3Limits(1L << 30, 1_000, 25_000, new Backoff(200, 1_600));
}
