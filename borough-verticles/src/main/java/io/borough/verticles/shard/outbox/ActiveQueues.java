package io.borough.verticles.shard.outbox;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.invariant.Invariants;
import io.borough.impl.message.outbox.OutboxMessages.Batch;
import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueueCursor;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.message.outbox.OutboxMessages.ReceiverCursors;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.statemachine.outbox.NewMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The queues of one shard whose messages are being delivered, by receiver, and the receivers by their shard. A queue
 * leaves when it is empty or paused, and the store knows what has become of its messages.
 *
 * <p>A queue holds its <i>tail</i>: the last messages that the store has reported, without a gap. Each read empties the
 * tail, and so does a stored failure. So failures and pauses come from the store alone.
 *
 * <p>Each receiver and each of their shards has a bound of its own. So neither a slow receiver nor a shard without a
 * leader takes the places of others.
 *
 * <p>Thread: the event loop.
 */
final class ActiveQueues {
  /** The most queues of one receiver. */
  static final int RECEIVER_QUEUES = 2_048;

  /** The most queues, which the shards of the receivers share equally. */
  static final int ALL_QUEUES = 24_576;

  /** The most receivers that are being read or delivered to, which their shards share equally. */
  static final int ALL_OPEN = 1_536;

  private static final int LEAST_OPEN = 64; // of a shard

  private final int receiverQueues = Probes.limit("the active queues of a receiver", RECEIVER_QUEUES, 1);
  private final Supplier<Ring> ring;
  private final Map<String, Receiver> receivers = new HashMap<>();
  private final Map<ShardId, Destination> destinations = new HashMap<>();
  private final long maxTailBytes;
  private long left; // how many queues have left
  private long freeTailBytes;

  /**
   * Creates a set without queues.
   *
   * @param tailBytes the most bytes of all tails
   */
  ActiveQueues(Supplier<Ring> ring, long tailBytes) {
    this.ring = ring;
    this.maxTailBytes = tailBytes;
    this.freeTailBytes = tailBytes;
  }

  /** The receivers of one shard. */
  private static final class Destination {
    private final ArrayDeque<Receiver> ready = new ArrayDeque<>();
    private int queues;
    private int open;
  }

  private enum State { IDLE, READY, OPEN, PAUSED }

  /** The messages of one sender to one receiver. */
  static final class Queue {
    private final Receiver receiver;
    private final String sender;
    private long arrived; // the number of the last message that is known to have arrived
    private long removed; // the number up to which the store has removed them
    private DeliveryFailure failure; // of the next message, until the store has it
    private List<QueuedMessage> tail = List.of();
    private long beforeTail; // the predecessor of the tail's first message
    private long tailBytes;

    private Queue(Receiver receiver, String sender) {
      this.receiver = receiver;
      this.sender = sender;
    }

    QueueName name() {
      return new QueueName(sender, receiver.name);
    }

    long arrived() {
      return arrived;
    }

    /** Returns whether the store has messages that have arrived. */
    boolean hasArrived() {
      return removed < arrived;
    }

    /** Returns whether the store has yet to learn of an arrival or a failure. */
    boolean hasUnstoredOutcome() {
      return arrived > removed || failure != null;
    }

    /** Returns the failure that the store does not have yet, or null. */
    DeliveryFailure failure() {
      return failure;
    }

    /** Asserts that a message continues the tail without a gap. */
    private boolean checkNext(NewMessage added) {
      long last = tail.isEmpty() ? beforeTail : tail.get(tail.size() - 1).number();
      assert added.predecessor() <= last && last < added.message().number() || broken("message "
          + added.message().number() + " follows " + added.predecessor() + " in its queue, but " + last + " in memory");
      return true;
    }
  }

  /** A partition with its queues. */
  static final class Receiver {
    private final String name;
    private final long point;
    private final Map<String, Queue> queues = new HashMap<>();
    private final Set<Queue> unread = new LinkedHashSet<>(); // that may have further messages, in the order of service
    private List<Queue> open = List.of(); // that are being read or delivered
    private Destination destination;
    private State state = State.IDLE;
    private int pauses; // in a row

    private Receiver(String name, Destination destination) {
      this.name = name;
      this.point = PartitionHash.of(name);
      this.destination = destination;
    }

    String name() {
      return name;
    }

    private void open(int maxQueues) {
      assert state == State.OPEN && open.isEmpty()
          || broken("a read begins while its receiver is " + state + " with " + open.size() + " open queues");
      open = new ArrayList<>(Math.min(maxQueues, unread.size()));
      for (Iterator<Queue> each = unread.iterator(); each.hasNext() && open.size() < maxQueues; each.remove()) {
        open.add(each.next());
      }
    }

    /** Notes which queues have more than was read: first those that were not reached, so that all have their turn. */
    void endRead(Batch batch) {
      int pages = batch.queues().size();
      unread.addAll(open.subList(pages, open.size()));
      for (int i = 0; i < pages; i++) {
        if (batch.queues().get(i).more()) {
          unread.add(open.get(i));
        }
      }
      assert IntStream.range(0, open.size())
          .allMatch(i -> i < pages && !batch.queues().get(i).more() || unread.contains(open.get(i)))
          || broken("a queue with further messages would not be read again");
    }

    /**
     * Notes the outcomes of a delivery, and returns whether it has any.
     *
     * @param changed takes each queue with an outcome that is to be stored
     */
    boolean endDelivery(List<QueuedMessage> messages, Delivered outcome, Consumer<Queue> changed) {
      Map<Long, DeliveryFailure> failures = new HashMap<>();
      outcome.failures().forEach(failure -> failures.put(failure.number(), failure));
      boolean any = false;
      for (int i = 0; i < messages.size(); i++) {
        QueuedMessage message = messages.get(i);
        Queue queue = queues.get(message.sender());
        if (i < outcome.arrived().size() && outcome.arrived().get(i)) {
          queue.arrived = message.number(); // the receiver's mark has passed the messages before it too
        } else if (failures.containsKey(message.number())) {
          queue.failure = failures.get(message.number());
          unread.remove(queue);
        } else {
          noteUnread(queue);
          continue;
        }
        any = true;
        changed.accept(queue);
      }
      pauses = any ? 0 : pauses;
      assert checkOutcomes(messages, outcome.arrived());
      return any;
    }

    /** A queue is read again when the store has its failure, and so its pause. */
    private void noteUnread(Queue queue) {
      if (queue.failure == null) {
        unread.add(queue);
      }
    }

    private void move(State from, State to) {
      assert state == from || broken("a receiver that is " + state + ", and not " + from + ", becomes " + to);
      state = to;
    }

    /** Asserts that messages continue their queues in order, and that none of those queues waits for its pause. */
    boolean checkDelivery(List<QueuedMessage> messages) {
      assert state == State.OPEN || broken("messages are delivered to a receiver that is " + state);
      Map<String, Long> lastNumbers = new HashMap<>();
      open.stream().filter(each -> each.failure == null).forEach(each -> lastNumbers.put(each.sender, each.arrived));
      for (QueuedMessage message : messages) {
        Long last = lastNumbers.put(message.sender(), message.number());
        assert last != null && last < message.number() || broken("message " + message.number() + " is delivered "
            + (last == null ? "from a queue that is closed or has failed" : "after message " + last));
      }
      return true;
    }

    /** Asserts that only acknowledged messages will be removed, and that all others will be delivered again. */
    private boolean checkOutcomes(List<QueuedMessage> messages, List<Boolean> acknowledged) {
      Map<String, Long> marks = new HashMap<>();
      for (int i = messages.size() - 1; i >= 0; i--) {
        long number = messages.get(i).number();
        Queue queue = queues.get(messages.get(i).sender());
        if (i < acknowledged.size() && acknowledged.get(i)) {
          marks.putIfAbsent(queue.sender, number);
        }
        Long mark = marks.get(queue.sender);
        assert (mark == null ? queue.arrived < number : queue.arrived == mark)
            || broken("a queue would be removed up to " + queue.arrived + ", which is not what was acknowledged");
        assert mark != null || queue.failure != null || unread.contains(queue)
            || broken("message " + number + " has no outcome, and would not be delivered again");
      }
      return true;
    }
  }

  /** Notes that a queue may have messages that were not read. Returns false when there is no capacity for it. */
  boolean add(QueueName name) {
    return activate(name) != null;
  }

  /** Notes a message as {@link #add(QueueName)} notes its queue. The store reports each one, in their order. */
  boolean add(NewMessage added) {
    QueuedMessage message = added.message();
    Queue queue = activate(new QueueName(message.sender(), added.receiver()));
    if (queue == null) {
      return false;
    }
    int bytes = message.bytes();
    if (bytes > freeTailBytes) {
      emptyTail(queue); // it would not be the queue's end any more
    } else {
      if (queue.tail.isEmpty()) {
        queue.tail = new ArrayList<>(1);
        queue.beforeTail = added.predecessor();
      }
      assert queue.checkNext(added);
      queue.tail.add(message);
      queue.tailBytes += bytes;
      freeTailBytes -= bytes;
    }
    return true;
  }

  private void emptyTail(Queue queue) {
    freeTailBytes += queue.tailBytes;
    queue.tailBytes = 0;
    queue.tail = List.of();
  }

  /** Makes a queue unread. Returns null when there is no capacity for it. */
  private Queue activate(QueueName name) {
    Receiver receiver = receivers.get(name.receiver());
    Queue queue = receiver == null ? null : receiver.queues.get(name.sender());
    if (queue == null) {
      if (ring.get() == null) {
        return null;
      }
      Destination destination = receiver != null ? receiver.destination
          : destinationAt(PartitionHash.of(name.receiver()));
      if (destination.queues >= Probes.limit("the active queues to a shard", ALL_QUEUES / dataShards(), 4)
          || receiver != null && receiver.queues.size() >= receiverQueues) {
        return null;
      }
      receiver = receivers.computeIfAbsent(name.receiver(), partition -> new Receiver(partition, destination));
      queue = new Queue(receiver, name.sender());
      receiver.queues.put(name.sender(), queue);
      destination.queues++;
      assert receiver.queues.size() <= receiverQueues || broken("a receiver has too many active queues");
    }
    receiver.noteUnread(queue);
    schedule(receiver);
    return queue;
  }

  private Destination destinationAt(long point) {
    return destinations.computeIfAbsent(ring.get().shardAt(point).shard(), shard -> new Destination());
  }

  private int dataShards() {
    return Math.max(1, ring.get().shards().size() - 1);
  }

  private void schedule(Receiver receiver) {
    if (receiver.state == State.IDLE && !receiver.unread.isEmpty()) {
      receiver.destination.queues -= receiver.queues.size();
      receiver.destination = destinationAt(receiver.point); // another one after a split
      receiver.destination.queues += receiver.queues.size();
      receiver.move(State.IDLE, State.READY);
      receiver.destination.ready.add(receiver);
    }
  }

  /** Returns receivers with unread queues, which count as open until they are released or paused. */
  List<Receiver> takeReady(int most) {
    List<Receiver> taken = new ArrayList<>();
    for (Destination destination : destinations.values()) {
      int maxOpen = Math.min(
          Probes.limit("the open receivers of a shard", Math.max(LEAST_OPEN, ALL_OPEN / dataShards()), 2),
          destination.open + Math.max(1, most / destinations.size()));
      while (destination.open < maxOpen && !destination.ready.isEmpty()) {
        Receiver receiver = destination.ready.poll();
        receiver.move(State.READY, State.OPEN);
        destination.open++;
        taken.add(receiver);
      }
    }
    return taken;
  }

  /**
   * Reads all unread queues of an open receiver from their tails. Returns null when the store must be read: a tail does
   * not begin where the arrived messages end, or the messages exceed one delivery.
   */
  List<QueuedMessage> readTails(Receiver receiver, int maxMessages, long maxBytes) {
    int count = 0;
    long bytes = 0;
    for (Queue queue : receiver.unread) {
      count += queue.tail.size();
      bytes += queue.tailBytes;
      if (queue.tail.isEmpty() || queue.beforeTail > queue.arrived || count > maxMessages || bytes > maxBytes) {
        return null;
      }
    }
    receiver.open(maxMessages);
    List<QueuedMessage> messages = new ArrayList<>(count);
    for (Queue queue : receiver.open) {
      assert !queue.tail.isEmpty() && queue.beforeTail <= queue.arrived
          || broken("a delivery from memory skips the stored messages after " + queue.arrived);
      for (QueuedMessage message : queue.tail) {
        if (message.number() > queue.arrived) { // a read of the store may have found it before it was reported
          messages.add(message);
        }
      }
      emptyTail(queue);
    }
    return messages;
  }

  /** Returns where the store has an open receiver's next messages. A queue that grows from now on is unread again. */
  ReceiverCursors beginRead(Receiver receiver, int maxQueues) {
    receiver.open(maxQueues);
    receiver.open.forEach(this::emptyTail);
    return new ReceiverCursors(receiver.name,
        receiver.open.stream().map(each -> new QueueCursor(each.sender, each.arrived)).toList());
  }

  /** Ends the read or the delivery of an open receiver. */
  void release(Receiver receiver) {
    close(receiver, State.IDLE);
    schedule(receiver);
  }

  /** Releases an open receiver until {@link #resume}. Returns how many pauses in a row it had before. */
  int pause(Receiver receiver) {
    close(receiver, State.PAUSED);
    return receiver.pauses++;
  }

  void resume(Receiver receiver) {
    receiver.move(State.PAUSED, State.IDLE);
    schedule(receiver);
  }

  private void close(Receiver receiver, State next) {
    List<Queue> former = receiver.open;
    receiver.open = List.of();
    receiver.move(State.OPEN, next);
    receiver.destination.open--;
    former.forEach(this::removeIfDone);
  }

  /**
   * Notes that the store has the outcomes of a queue.
   *
   * @param upTo the number up to which it has removed the messages
   * @param failure the one that it has stored, or null
   */
  void stored(Queue queue, long upTo, DeliveryFailure failure) {
    assert queue.removed <= upTo && upTo <= queue.arrived
        || broken("a queue is removed up to " + upTo + ", outside " + queue.removed + " to " + queue.arrived);
    assert failure == null || failure.equals(queue.failure) || broken("a failure is stored that its queue lacks");
    queue.removed = upTo;
    if (failure != null) {
      queue.failure = null;
      emptyTail(queue); // it may have the message without its failure and its pause
      queue.receiver.noteUnread(queue);
      schedule(queue.receiver);
    }
    assert failure == null || queue.tail.isEmpty() && queue.receiver.unread.contains(queue)
        || broken("a queue would not read its failure and its pause from the store");
    if (!queue.receiver.open.contains(queue)) {
      removeIfDone(queue);
    }
  }

  private void removeIfDone(Queue queue) {
    Receiver receiver = queue.receiver;
    if (!queue.hasArrived() && queue.failure == null && !receiver.unread.contains(queue)
        && receiver.queues.remove(queue.sender, queue)) {
      assert !queue.hasUnstoredOutcome() && queue.tail.isEmpty() && !receiver.open.contains(queue)
          || broken("a queue leaves with an unstored outcome, with messages in memory, or during its delivery");
      receiver.destination.queues--;
      left++;
      if (receiver.queues.isEmpty()) {
        receivers.remove(receiver.name);
      }
    }
  }

  /** Returns how many queues have left so far, each of which has made room for another. */
  long left() {
    return left;
  }

  boolean contains(QueueName name) {
    Receiver receiver = receivers.get(name.receiver());
    return receiver != null && receiver.queues.containsKey(name.sender());
  }

  boolean hasOpenReceiver() {
    return destinations.values().stream().anyMatch(destination -> destination.open > 0);
  }

  /**
   * Asserts that every queue has a next step, and that the counts of places and bytes agree with the queues.
   *
   * @param storing whether outcomes are being stored
   */
  boolean checkState(boolean storing) {
    int queues = 0;
    int open = 0;
    int ready = 0;
    for (Destination destination : destinations.values()) {
      assert destination.open >= 0 && destination.open + destination.ready.size() <= destination.queues
          || broken("a shard counts " + destination.queues + " queues for " + destination.open + " open receivers");
      queues += destination.queues;
      open += destination.open;
      ready += destination.ready.size();
    }
    assert freeTailBytes >= 0 || broken("the tails exceed their bound by " + -freeTailBytes + " bytes");
    if (queues > Invariants.MAX_ITEMS) {
      return true;
    }
    long bytes = maxTailBytes - freeTailBytes;
    for (Receiver receiver : receivers.values()) {
      assert checkReceiver(receiver, storing);
      open -= receiver.state == State.OPEN ? 1 : 0;
      ready -= receiver.state == State.READY ? 1 : 0;
      for (Queue queue : receiver.queues.values()) {
        queues--;
        bytes -= queue.tailBytes;
      }
    }
    assert queues == 0 && open == 0 && ready == 0 && bytes == 0 || broken("the counts are off by " + queues
        + " queues, " + open + " open receivers, " + ready + " ready receivers and " + bytes + " bytes of tails");
    return true;
  }

  private static boolean checkReceiver(Receiver receiver, boolean storing) {
    assert !receiver.queues.isEmpty() || broken("a receiver stays without queues");
    assert receiver.state != State.IDLE || receiver.unread.isEmpty() || broken("an idle receiver has unread queues");
    assert receiver.queues.values().containsAll(receiver.unread) || broken("an unread queue has left");
    for (Queue queue : receiver.queues.values()) {
      boolean unread = receiver.unread.contains(queue);
      assert !unread || queue.failure == null || broken("a queue would be read before its failure is stored");
      assert unread || queue.failure != null || queue.tail.isEmpty() || broken("a queue that was read has a tail");
      assert (queue.hasUnstoredOutcome() ? storing : unread || receiver.open.contains(queue))
          || broken("a queue stays although nothing will read it or store its outcome");
    }
    return true;
  }
}
