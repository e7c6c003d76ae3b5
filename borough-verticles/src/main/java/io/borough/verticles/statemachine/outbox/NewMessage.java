package io.borough.verticles.statemachine.outbox;

import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;

/**
 * A message that an entry has appended to its queue.
 *
 * @param predecessor the number of the message before it in the queue; 0 when the queue was empty
 */
public record NewMessage(String receiver, QueuedMessage message, long predecessor) {}
