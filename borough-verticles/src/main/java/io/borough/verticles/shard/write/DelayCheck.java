package io.borough.verticles.shard.write;

import io.borough.error.BoroughException;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.wire.WireFormatException;
import io.vertx.core.buffer.Buffer;

/** Tells the writes that begin a delay, which needs the right time. Thread: any, with an instance for each write. */
public final class DelayCheck implements EncodedCommand.Visitor<RuntimeException> {
  private static final long AT_ONCE = -1;

  private final WriteRequest write;
  private boolean delays;

  private DelayCheck(WriteRequest write) {
    this.write = write;
  }

  /**
   * Returns whether a write delays a message or a timer. A turn's timer for a fixed time counts, because a workflow's
   * sleep derives that time from the turn's. The pause after a failure does not, nor does a write that cannot be read.
   */
  public static boolean beginsDelay(WriteRequest write) {
    DelayCheck check = new DelayCheck(write);
    try {
      EncodedCommand.checked(write.command()).forEach(check);
    } catch (BoroughException | WireFormatException e) {
      return false;
    }
    return check.delays;
  }

  @Override
  public void setTimer(int id, int idLength, int timer, int timerLength, long atMs) {
    StoredTimer set = StoredTimer.of(Buffer.buffer(timerLength).appendBytes(write.command(), timer, timerLength));
    boolean runsOnce = set.everyMs() == 0 && set.cron() == null;
    delays |= set.failures() == 0 && (atMs < AT_ONCE || atMs > 0 && runsOnce && write.turn() > 0);
  }

  @Override
  public void outbox(OutboxChange change) {
    delays |= change instanceof OutboxChange.Send send && send.delayMs() > 0;
  }

  @Override
  public void put(int key, int keyLength, int value, int valueLength) {}

  @Override
  public void putExpiring(int key, int keyLength, int value, int valueLength, long ttlMs) {}

  @Override
  public void storeReply(int requestId, int requestIdLength, int reply, int replyLength, long keepMs) {}

  @Override
  public void task(TaskChange change) {}

  @Override
  public void removeTimer(int id, int idLength, long atMs) {}

  @Override
  public void drop() {}

  @Override
  public void delete(int key, int keyLength) {}

  @Override
  public void clear(int from, int fromLength, int to, int toLength) {}
}
