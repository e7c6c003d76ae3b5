package io.borough.verticles.actor.queue;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.impl.message.outbox.OutboxMessages.Deliver;
import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.transport.Inbound;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The messages of one delivery. Thread: the runner's context. */
public final class MessageBatch extends TurnBatch {
  private final Inbound<Deliver> inbound;
  private final List<QueuedMessage> messages;
  private final List<Boolean> arrived;
  private final List<DeliveryFailure> failures = new ArrayList<>(0);
  private final Map<String, Long> floors = new HashMap<>(); // of the senders that have a message below theirs
  private long remainingAtBeginMs;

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
      return batch.refused(failure);
    }
  }

  public MessageBatch(Inbound<Deliver> inbound) {
    super(inbound.message().messages().size());
    this.inbound = inbound;
    this.messages = inbound.message().messages();
    this.arrived = new ArrayList<>(Collections.nCopies(messages.size(), false));
  }

  /** Notes that a message's turn begins. The batch's time counts from the first, which may have waited for long. */
  public void begin() {
    remainingAtBeginMs = Math.max(remainingAtBeginMs, inbound.remainingMs());
  }

  @Override
  long elapsedMs() {
    return remainingAtBeginMs - inbound.remainingMs();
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
    return former.index() >= lastQueued() && tryQueue(next) ? new Item(this, next) : null;
  }

  /** Notes the floor of a repeated message. Only the sender can tell whether one below its floor is truly repeated. */
  public void noteFloor(Item item, long floor) {
    if (item.message().number() < floor) {
      floors.merge(item.message().sender(), floor, Math::max);
    }
  }

  private long floorAbove(QueuedMessage message) {
    long floor = floors.getOrDefault(message.sender(), 0L);
    return message.number() < floor ? floor : 0;
  }

  /** Ends a turn after which the receiver's mark is stored. Returns whether the batch has its reply now. */
  public boolean stored(Item item, long mark) {
    assert item.index() <= lastQueued() && mark >= item.message().number()
        || broken("message " + item.message().number() + " is acknowledged without a turn, or at the mark " + mark);
    Collections.fill(arrived.subList(item.index(), behind(item.index(), mark)), true);
    return turnEnded();
  }

  /** Ends a turn that has failed. Returns whether the batch has its reply now. */
  public boolean failed(DeliveryFailure failure) {
    failures.add(failure);
    return turnEnded();
  }

  /** The reply is no failure even without any outcome: the sender delivers again, with a new deadline. */
  @Override
  void reply(BoroughException refusal) {
    inbound.reply(new Delivered(List.copyOf(arrived), List.copyOf(failures),
        floors.isEmpty() ? List.of() : messages.stream().map(this::floorAbove).toList()));
  }
}
