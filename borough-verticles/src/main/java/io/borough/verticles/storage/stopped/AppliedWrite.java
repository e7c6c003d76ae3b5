package io.borough.verticles.storage.stopped;

import io.borough.impl.command.EncodedCommand;
import io.borough.verticles.storage.feed.FeedRecord;
import java.util.List;

/**
 * A write to a partition that has taken effect in a replayed log: a command, or an expiry.
 *
 * @param timeMs the date of its entry
 * @param timersMs the time of day from which its delays and times to live count
 * @param logTimeMs the log's clock, by which entries expire
 * @param command null for an expiry
 * @param expired the partition's keys that an expiry has removed; none for a command
 */
public record AppliedWrite(long timeMs, long timersMs, long logTimeMs, long revision, EncodedCommand command,
    List<FeedRecord.Expired> expired) {
  public String partition() {
    return command != null ? command.partition() : expired.get(0).partition();
  }

  /** Returns this write with another time of day. */
  public AppliedWrite at(long otherMs) {
    return new AppliedWrite(otherMs, timersMs, logTimeMs, revision, command, expired);
  }
}
