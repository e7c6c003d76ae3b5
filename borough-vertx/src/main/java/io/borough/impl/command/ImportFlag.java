package io.borough.impl.command;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.wire.WireReader;
import io.vertx.core.buffer.Buffer;

/**
 * Flags a partition whose import of several commands has not ended. The first command sets the flag, each later one
 * depends on its revision, and the last one removes it. A flagged partition has no turns, and its reads and writes
 * fail as {@link #unfinished} says, so that their callers try again.
 *
 * <p>The flag is a timer that is never due, so that lists show it and a drop removes it. Its time tells it from an
 * application's timer of the same id, which cannot be set that far ahead.
 */
public final class ImportFlag {
  /** The timer's id. */
  public static final String ID = "borough.import";

  /** The timer's time: the last day of the year 9999. */
  public static final long AT_MS = 253_402_214_400_000L;

  /**
   * A condition that always holds, in each command of an import of a rewind's state. It tells those commands from
   * others in the log, and only they may set timers that have a principal or have run.
   */
  public static final Condition EXACT = new RangeCondition(Buffer.buffer(), Buffer.buffer(), 0, 0).toCondition();

  /**
   * The condition that the partition has no open erasure, from feature level 12 on. No condition on entries notices the
   * erasure of a partition that has none.
   */
  public static final Condition NO_OPEN_ERASURE = new Condition(Buffer.buffer(), -10);

  /** The revision that stands for {@link #hasRevision} in a {@link Condition}. */
  private static final long HAS_REVISION = -9;

  private ImportFlag() {}

  /** Returns the failure of a call that would meet a part of an import. */
  public static BoroughException unfinished(String partition) {
    return ErrorCode.UNAVAILABLE.failure(unfinishedText(partition) + " If it has failed,"
        + " repeat the rewind that it belongs to, or drop the partition and import again");
  }

  /** Returns whether a failure is {@link #unfinished}. It has no code of its own, so that older clients retry too. */
  public static boolean isUnfinished(BoroughException failure, String partition) {
    return failure.code() == ErrorCode.UNAVAILABLE && failure.getMessage().contains(unfinishedText(partition));
  }

  private static String unfinishedText(String partition) {
    return "the import into partition " + partition + " has not ended.";
  }

  /**
   * Returns whether a flagged partition takes a direct write: an import's own, one that discards the part, one that
   * removes the flag, or the registration of a session.
   */
  public static boolean admits(EncodedCommand command) {
    return command.beginsWithDrop() || command.erases() || command.purges()
        || command.mutations() == 0 && command.conditions().isEmpty()
        || command.conditions().stream().anyMatch(each -> isCondition(each) || each.equals(EXACT))
        || command.onlyTimerRemovals().stream().anyMatch(removal -> removal.id().toString().equals(ID));
  }

  /** Returns whether a timer is the flag. */
  public static boolean is(Buffer id, long atMs) {
    return atMs == AT_MS && id.toString().equals(ID);
  }

  /** Returns the condition that the timer with the flag's id has a revision, or for 0 that there is none. */
  public static Condition hasRevision(long revision) {
    return new Condition(Buffer.buffer(Long.BYTES).appendLong(revision), HAS_REVISION);
  }

  /** Returns whether {@link #hasRevision} has made a condition. */
  public static boolean isCondition(Condition condition) {
    return condition.revision() == HAS_REVISION;
  }

  /** Returns the revision that such a condition expects. */
  public static long revisionOf(Condition condition) {
    WireReader wire = new WireReader(condition.key());
    long revision = wire.int64();
    wire.end();
    return revision;
  }
}
