package io.borough.verticles.offline.history;

import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;

/** Visits only what a command does to entries. A put that expires is visited as any put. */
interface EntryVisitor extends EncodedCommand.Visitor<RuntimeException> {
  @Override
  default void putExpiring(int key, int keyLength, int value, int valueLength, long ttlMs) {
    put(key, keyLength, value, valueLength);
  }

  @Override
  void drop();

  @Override
  default void storeReply(int requestId, int requestIdLength, int reply, int replyLength, long keepMs) {}

  @Override
  default void setTimer(int id, int idLength, int timer, int timerLength, long atMs) {}

  @Override
  default void removeTimer(int id, int idLength, long atMs) {}

  @Override
  default void outbox(OutboxChange change) {}

  @Override
  default void task(TaskChange change) {}
}
