package io.borough.verticles.entry;

import io.vertx.core.buffer.Buffer;

/**
 * The result of a command, which is the same on every replica.
 *
 * @param status whether it was applied, and why not
 * @param revision when applied, the write's revision; when refused, the current revision of the key that differed (0:
 *     absent)
 * @param payload what the command returns besides; null for most commands
 */
public record CommandResult(Status status, long revision, Buffer payload) {
  /** How a command ended. Stores and digests hold the position of each constant, so that new ones are appended. */
  public enum Status {
    /** Its mutations are in the store. */
    APPLIED,
    /** A condition did not hold; nothing changed. */
    REFUSED,
    /** Its term had passed; nothing changed. */
    FENCED,
    /** Its id is too old, or of a session that is not known any more; nothing changed, this time. */
    EXPIRED,
    /** Its partition belongs to another shard; nothing changed. */
    MOVED,
    /** It was applied before, with this result; nothing changed, this time. */
    REPEATED,
    /** The entry's feature level has no such mutation; nothing changed. */
    UNSUPPORTED,
    /** No replica can read it, although its entry is as the leader wrote it; nothing changed. */
    MALFORMED,
    /** Its partition's outbox has no capacity for its messages; nothing changed. */
    OUTBOX_FULL,
    /** Its partition has no capacity for its tasks; nothing changed. */
    TASKS_FULL
  }

  /** A result without a payload. */
  public CommandResult(Status status, long revision) {
    this(status, revision, null);
  }
}
