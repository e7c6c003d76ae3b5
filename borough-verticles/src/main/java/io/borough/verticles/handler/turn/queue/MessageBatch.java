package io.borough.verticles.handler.turn.queue;

import io.borough.error.BoroughException;
import io.borough.impl.message.OutboxMessages.Deliver;
import io.borough.impl.message.OutboxMessages.Delivered;
import io.borough.impl.message.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.OutboxMessages.QueuedMessage;
import io.borough.impl.transport.Inbound;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The messages of one delivery, which share one slot of their runner and one reply. Each joins the partition's queue
 * when the turn before it has ended, so that the requests that have come meanwhile are answered first.
 *
 * <p>Thread: the runner's context.
 */
public final class MessageBatch {
  /** After this time no further message begins, so that each has its whole time before the batch's deadline. */
  private static final long MAX_MS = TimeUnit.SECONDS.toMillis(1);

  private final Inbound<Deliver> inbound;
  private final List<QueuedMessage> messages;
  private final List<Boolean> arrived;
  private final List<DeliveryFailure> failures = new ArrayList<>(0);
  private long remainingAtBeginMs;
  private int lastQueued; // an index
  private int open = 1; // turns that are queued, run, or wait for the log
  private boolean refused; // a turn has ended without an outcome

  /** One message of a batch. */
  public record Item(MessageBatch batch, int index) implements Trigger {
    public QueuedMessage message() {
      return batch.messages.get(index);
    }

    /** Returns the number of the same sender's message before this one in the batch, or 0. */
    public long predecessor() {
      return index > 0 && batch.sameSender(index - 1, index) ? batch.messages.get(index - 1).number() : 0;
    }

    /** Returns the senders of this message and of those behind it. */
    public List<String> senders() {
      return batch.messages.stream().skip(index).map(QueuedMessage::sender).distinct().toList();
    }

    @Override
    public boolean refused(BoroughException failure) {
      batch.refused = true;
      return batch.turnEnded();
    }
  }

  public MessageBatch(Inbound<Deliver> inbound) {
    this.inbound = inbound;
    this.messages = inbound.message().messages();
    this.arrived = new ArrayList<>(Collections.nCopies(messages.size(), false));
  }

  /** Notes that a message's turn begins. The batch's time counts from the first, which may have waited for long. */
  public void begin() {
    remainingAtBeginMs = Math.max(remainingAtBeginMs, inbound.remainingMs());
  }

  /** Returns whether a turn has ended without an outcome, after which no further message runs. */
  public boolean isRefused() {
    return refused;
  }

  private boolean sameSender(int one, int other) {
    return messages.get(one).sender().equals(messages.get(other).sender());
  }

  /** Returns the index of the first message behind those of one sender up to a number. */
  private int behind(int index, long upTo) {
    int next = index + 1;
    while (next < messages.size() && sameSender(index, next) && messages.get(next).number() <= upTo) {
      next++;
    }
    return next;
  }

  /**
   * Returns the next message that is to be queued now, and counts its turn as open; or returns null.
   *
   * @param passed the messages of the same sender up to this number are not run
   */
  public Item following(Item former, long passed) {
    int next = behind(former.index(), passed);
    if (former.index() < lastQueued || next >= messages.size() || refused
        || remainingAtBeginMs - inbound.remainingMs() > MAX_MS) {
      return null;
    }
    lastQueued = next;
    open++;
    return new Item(this, next);
  }

  /** Ends a turn after which the receiver's mark is stored. Returns whether the batch has its reply now. */
  public boolean stored(Item item, long mark) {
    Collections.fill(arrived.subList(item.index(), behind(item.index(), mark)), true);
    return turnEnded();
  }

  /** Ends a turn that has failed. Returns whether the batch has its reply now. */
  public boolean failed(DeliveryFailure failure) {
    failures.add(failure);
    return turnEnded();
  }

  /** The reply is no failure even without any outcome: the sender delivers again, with a new deadline. */
  private boolean turnEnded() {
    if (--open > 0) {
      return false;
    }
    inbound.reply(new Delivered(List.copyOf(arrived), List.copyOf(failures)));
    return true;
  }
}
