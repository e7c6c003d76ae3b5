package io.borough.verticles.shard.write;

import io.borough.error.BoroughException;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;

/** Tells the writes that only remove, which a full disk still takes. Thread: any, with an instance for each command. */
public final class RemovalCheck implements EncodedCommand.Visitor<RuntimeException> {
  private boolean stores;

  private RemovalCheck() {}

  /**
   * Returns whether a command stores nothing. That includes one without mutations, by which a caller registers its
   * session before its first removal. A command that cannot be read is no removal.
   */
  public static boolean isRemoval(byte[] command) {
    RemovalCheck check = new RemovalCheck();
    try {
      EncodedCommand.checked(command).forEach(check);
    } catch (BoroughException e) {
      return false;
    }
    return !check.stores;
  }

  @Override
  public void put(int key, int keyLength, int value, int valueLength) {
    stores = true;
  }

  @Override
  public void putExpiring(int key, int keyLength, int value, int valueLength, long ttlMs) {
    stores = true;
  }

  @Override
  public void storeReply(int requestId, int requestIdLength, int reply, int replyLength, long keepMs) {
    stores = true;
  }

  @Override
  public void setTimer(int id, int idLength, int timer, int timerLength, long atMs) {
    stores = true;
  }

  @Override
  public void outbox(OutboxChange change) {
    stores |= !(change instanceof OutboxChange.RemoveArrived
        || change instanceof OutboxChange.EndDeadLetter end && !end.retry());
  }

  @Override
  public void task(TaskChange change) {
    stores |= !(change instanceof TaskChange.Cancel);
  }

  @Override
  public void removeTimer(int id, int idLength, long atMs) {}

  @Override
  public void drop() {}

  @Override
  public void delete(int key, int keyLength) {}

  @Override
  public void clear(int from, int fromLength, int to, int toLength) {}
}
