package io.borough.verticles.actor.queue;

import io.borough.error.BoroughException;
import io.borough.impl.message.task.TaskMessages.EndTask;
import io.borough.impl.transport.Inbound;

/** The outcome of a task, which waits for its turn. It is a batch of its own. */
public record EndedTask(Inbound<EndTask> inbound) implements Trigger {
  @Override
  public boolean refused(BoroughException failure) {
    inbound.fail(failure);
    return true;
  }
}
