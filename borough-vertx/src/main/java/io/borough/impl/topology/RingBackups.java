package io.borough.impl.topology;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.wire.RecordMessage;

/**
 * What the ring knows of backups. Attempts are numbered, and the ring lets each number be taken once, so that two
 * coordinators never write the same backup. An attempt serves every request that was made before it began.
 *
 * @param wanted an attempt of at least this number is to end
 * @param begun the number of the last attempt; 0 before the first
 * @param attempts how many have begun since the last one that ended
 * @param ended the last attempt that was completed or has failed for good
 * @param complete the last attempt that was completed
 * @param resting whether the cluster was restored, and its timers, messages and tasks wait to be resumed
 */
public record RingBackups(long wanted, long begun, int attempts, Outcome ended, Outcome complete, boolean resting)
    implements RecordMessage {
  /** The state of a cluster that has begun no backup, and does not rest. */
  public static final RingBackups NONE = new RingBackups(0, 0, 0, Outcome.NONE, Outcome.NONE, false);
  /** The state of a cluster that was just restored. */
  public static final RingBackups RESTORED = new RingBackups(0, 0, 0, Outcome.NONE, Outcome.NONE, true);

  /**
   * How an attempt has ended.
   *
   * @param timeMs since 1970: when a complete backup began, or when the attempt failed
   * @param code the number of the failure's {@link ErrorCode}; 0 for a complete backup
   * @param failure what has gone wrong. A complete backup has the {@link RingBackups#cleanupFailure} here, which
   *     nodes of level 10 keep and do not read
   */
  public record Outcome(long number, long timeMs, int code, String failure) {
    /** Stands for no attempt. */
    public static final Outcome NONE = new Outcome(0, 0, 0, "");
    private static final int MAX_FAILURE_CHARS = 1_000; // every node gets them with each ring

    /** Returns the outcome of a complete backup. */
    public static Outcome complete(long number, long timeMs) {
      return new Outcome(number, timeMs, 0, "");
    }

    /** Returns the outcome of an attempt that is not repeated. */
    public static Outcome failed(long number, long timeMs, BoroughException failure) {
      return new Outcome(number, timeMs, failure.code().number(), "").with(Failures.messageOf(failure));
    }

    private Outcome with(String text) {
      int length = Math.min(MAX_FAILURE_CHARS, text.codePointCount(0, text.length()));
      return new Outcome(number, timeMs, code, text.substring(0, text.offsetByCodePoints(0, length)));
    }

    public boolean hasFailed() {
      return code != 0;
    }
  }

  /** Returns whether a backup was asked for, and no attempt has answered that yet. */
  public boolean isWanted() {
    return wanted > ended.number();
  }

  /** Asks for an attempt that has not begun yet. */
  public RingBackups want() {
    return new RingBackups(begun + 1, begun, attempts, ended, complete, resting);
  }

  /**
   * Gives a number to an attempt.
   *
   * @throws BoroughException {@code STALE_EPOCH} when the number is taken, or no backup is wanted
   */
  public RingBackups begin(long number) {
    if (number <= begun || !isWanted()) {
      throw ErrorCode.STALE_EPOCH.failure("backup " + number + " was begun by another node, or is not wanted");
    }
    return new RingBackups(wanted, number, attempts + 1, ended, complete, resting);
  }

  /**
   * Ends the last attempt. May be repeated.
   *
   * @throws BoroughException {@code STALE_EPOCH} when a later attempt has begun before this one ended
   */
  public RingBackups end(Outcome outcome) {
    if (outcome.equals(ended)) {
      return this;
    } else if (outcome.number() != begun || ended.number() == begun) {
      throw ErrorCode.STALE_EPOCH.failure("backup " + outcome.number() + " was replaced by backup " + begun);
    }
    return new RingBackups(wanted, begun, 0, outcome, outcome.hasFailed() ? complete : outcome.with(cleanupFailure()),
        resting);
  }

  /** Returns why the last cleanup of the target has failed; empty when it has succeeded. */
  public String cleanupFailure() {
    return complete.failure();
  }

  /** Notes how a cleanup has ended; the failure is empty for a success. */
  public RingBackups endCleanup(String failure) {
    return new RingBackups(wanted, begun, attempts, ended, complete.with(failure), resting);
  }

  /** Ends the rest after a restore. */
  public RingBackups resume() {
    return new RingBackups(wanted, begun, attempts, ended, complete, false);
  }
}
