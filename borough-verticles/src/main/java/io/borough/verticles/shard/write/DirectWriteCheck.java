package io.borough.verticles.shard.write;

import io.borough.error.ErrorCode;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.borough.impl.topology.FeatureLevel;
import io.borough.verticles.entry.AnchorKeys;
import io.vertx.core.buffer.Buffer;

/**
 * Refuses what no caller's write contains, unless the caller is hostile: a stored reply or a message, which only turns
 * write, a timer that could neither run nor be removed, and an anchor of keys that actors cache. Thread: any.
 */
record DirectWriteCheck(byte[] bytes, int maxTimerBytes, boolean isExactImport)
    implements EncodedCommand.Visitor<RuntimeException> {
  private static final int MAX_TIMER_BYTES = 1 << 20; // more than the largest body and headers, with their lengths
  private static final int FAILURE_BYTES = 8 * 1024; // space in an entry for writing the timer again with its failure

  /**
   * Checks a write that no turn has made.
   *
   * @throws io.borough.error.RejectedException {@code FORBIDDEN} or {@code INVALID_ARGUMENT}
   */
  static void check(EncodedCommand command, int maxEntryBytes) {
    if (command.level() >= FeatureLevel.TURNS) {
      command.forEach(new DirectWriteCheck(command.bytes(), Math.min(MAX_TIMER_BYTES, maxEntryBytes - FAILURE_BYTES),
          command.conditions().contains(ImportFlag.EXACT)));
    }
  }

  @Override
  public void storeReply(int requestId, int requestIdLength, int reply, int replyLength, long keepMs) {
    throw ErrorCode.FORBIDDEN.failure("only a turn stores a reply");
  }

  @Override
  public void outbox(OutboxChange change) {
    if (!(change instanceof OutboxChange.EndDeadLetter)) {
      throw ErrorCode.FORBIDDEN.failure("only turns and leaders write messages and their marks");
    }
  }

  @Override
  public void task(TaskChange change) {
    if (!(change instanceof TaskChange.Cancel)) {
      throw ErrorCode.FORBIDDEN.failure("only turns start tasks, and only leaders store their outcomes");
    }
  }

  @Override
  public void setTimer(int id, int idLength, int timer, int timerLength, long atMs) {
    checkTimer(idLength, timer, timerLength, atMs, false);
  }

  @Override
  public void setCron(int id, int idLength, int timer, int timerLength, long atMs) {
    checkTimer(idLength, timer, timerLength, atMs, true);
  }

  private void checkTimer(int idLength, int timer, int timerLength, long atMs, boolean byCron) {
    Buffer encoded = Buffer.buffer(timerLength).appendBytes(bytes, timer, timerLength);
    StoredTimer set = timerLength <= maxTimerBytes
        && (isExactImport ? StoredTimer.isSound(encoded) : StoredTimer.isNew(encoded)) ? StoredTimer.of(encoded) : null;
    if (atMs == 0 || idLength < 1 || idLength > StoredTimer.MAX_ID_BYTES || set == null
        || byCron != (set.cron() != null && !isExactImport)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the write sets a timer that is malformed or too large");
    } else if (set.cron() != null) {
      set.cron().parse(); // the caller may know other zones
    }
  }

  @Override
  public void putAnchor(int key, int keyLength, int value, int valueLength, long ttlMs) {
    if (!AnchorKeys.mayBeAnchored(Buffer.buffer(keyLength).appendBytes(bytes, key, keyLength))) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the write has a lease whose key is not that of a blob's chunks");
    }
  }

  @Override
  public void putUntil(int key, int keyLength, int value, int valueLength, long expiresMs, boolean isAnchor) {
    if (isAnchor) {
      putAnchor(key, keyLength, value, valueLength, 0);
    }
  }

  @Override
  public void put(int key, int keyLength, int value, int valueLength) {}

  @Override
  public void putExpiring(int key, int keyLength, int value, int valueLength, long ttlMs) {}

  @Override
  public void removeTimer(int id, int idLength, long atMs) {}

  @Override
  public void drop() {}

  @Override
  public void delete(int key, int keyLength) {}

  @Override
  public void clear(int from, int fromLength, int to, int toLength) {}
}
