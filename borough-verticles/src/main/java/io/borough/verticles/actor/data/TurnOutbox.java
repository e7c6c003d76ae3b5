package io.borough.verticles.actor.data;

import io.borough.OutgoingMessage;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.outbox.StoredQuestion;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.task.TaskCallbacks;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.OutboxCondition;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.outbox.OutboxMessages.DueMessage;
import io.borough.impl.probe.Probes;
import io.borough.impl.service.ActorCalls.TurnWrites;
import io.borough.impl.spi.TypedTasks.Callback;
import io.borough.impl.spi.TypedTasks.Started;
import io.borough.impl.topology.PartitionHash;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** The messages that one turn sends. Its methods throw the coded failures of bad input. Thread: the actor's context. */
public final class TurnOutbox {
  /** Stands for the outbox until a turn sends, and is never changed. */
  static final TurnOutbox NONE = new TurnOutbox();

  private static final int MAX_RELEASES = 128; // the replicas copy each message
  private static final int MAX_RELEASE_BYTES = PartitionHash.MAX_NAME_BYTES + 24;

  private final List<Message> messages = new ArrayList<>(1);
  private List<Command.Mutation> releases = List.of();

  /** The messages that only their order tells apart. */
  private record Series(Cause cause, String receiver, String method) {}

  /** One message, encoded when it was sent. */
  static final class Message implements OutgoingMessage, TurnWrites, Started {
    private final WritableData turn;
    private final String receiver;
    private final long delayMs;
    private final PayloadParts payload;
    private final UnaryOperator<Payload> carried; // adds the headers that the message passes on
    private final GivenCause given;
    private PayloadParts onRefusal;
    private StoredQuestion question; // null unless the turn asks for an answer

    private Message(WritableData turn, Duration delay, String receiver, Payload payload,
        UnaryOperator<Payload> carried, GivenCause given) {
      this.turn = turn;
      this.receiver = checked(receiver);
      this.delayMs = delay.isZero() ? 0 : -StoredTimer.after(delay);
      this.payload = StoredMessage.encode(payload);
      this.carried = carried;
      this.given = given;
    }

    /**
     * Returns the message's cause. Unless the actor has derived it, it follows from the message's place among those to
     * the same receiver and method, so that other messages of the turn do not change it.
     *
     * @param counts of the turn's earlier messages, by cause, receiver and method; this one is added
     */
    private Cause causeIn(Cause ofTurn, Map<Series, Integer> counts) {
      if (given.derived() != null) {
        return given.derived();
      }
      String method = method();
      Cause cause = given.orElse(ofTurn);
      int place = counts.merge(new Series(cause, receiver, method), 1, Integer::sum);
      return cause.then("message", receiver, method, Integer.toString(place));
    }

    private String method() {
      return payload.headers().stream().filter(header -> header.name().equalsIgnoreCase(ServiceActor.METHOD))
          .map(PayloadHeader::value).findFirst().orElse("");
    }

    /** Makes the message a question without callbacks. */
    Started ask() {
      question = new StoredQuestion(null, 0, TaskCallbacks.NONE);
      return this;
    }

    @Override
    public void add(boolean ofSuccess, Callback callback) {
      turn.use(() -> {
        turn.local.rules().checkCallback(turn.partition(), callback.method());
        question = new StoredQuestion(null, 0, question.callbacks().with(ofSuccess, callback));
        return turn.count(callback.method().length() + callback.bound().length());
      });
    }

    @Override
    public void onRefusal(Payload undo) {
      callBack(undo, true);
    }

    /** Sets the payload of the turn that gets the message back. Only an undo may call the message's own method. */
    void callBack(Payload undo, boolean isUndo) {
      turn.use(() -> {
        Payload stored = undo == null ? null : carried.apply(undo);
        if (onRefusal != null) {
          throw ErrorCode.INVALID_ARGUMENT.failure("the message to " + receiver + " has its onRefusal already");
        }
        onRefusal = StoredMessage.encode(stored);
        String method = undo.headers().get(ServiceActor.METHOD);
        SendRules rules = turn.local.rules();
        if (isUndo && method().equals(method) && rules.haveOneService(turn.partition(), receiver)) {
          rules.checkMethod(turn.partition(), undo); // whoever may call the message's method gains nothing by its undo
        } else {
          rules.checkCallback(turn.partition(), method);
        }
        return turn.count(onRefusal.heldBytes());
      });
    }

    @Override
    public void refuse(BoroughException why) {
      turn.refuse(why);
    }
  }

  /** Checks a message, and counts it among the turn's writes. */
  Message add(WritableData turn, Duration delay, String receiver, Payload payload, UnaryOperator<Payload> carried,
      GivenCause given) {
    Payload stored = payload == null ? null : carried.apply(payload);
    if (messages.size() >= OutboxChange.MAX_MESSAGES) {
      throw ErrorCode.BATCH_TOO_LARGE.failure("a turn sends at most " + OutboxChange.MAX_MESSAGES + " messages");
    } else if (delay == null || delay.isNegative()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the message's delay is " + delay + ", and not 0 or more");
    }
    Message message = new Message(turn, delay, receiver, stored, carried, given);
    messages.add(message);
    turn.local.rules().checkMethod(receiver, payload);
    int principalBytes = turn.principal() == null ? 0 : Buffer.buffer(turn.principal().name()).length();
    turn.count(message.receiver.length() + message.payload.heldBytes() + principalBytes);
    return message;
  }

  /** Returns the delays of the messages, in milliseconds. */
  public LongStream delaysMs() {
    return messages.stream().mapToLong(each -> each.delayMs);
  }

  /** Returns how many releases fit into the turn's command, and leave a number to each message and to an answer. */
  public int roomForReleases() {
    WritableData turn = messages.get(0).turn; // only a turn that sends releases messages
    long freeBytes = turn.calls().limits().maxBatchBytes() / 2 - turn.batch.bytes();
    int numbers = OutboxChange.MAX_MESSAGES - messages.size() - 1;
    int most = Probes.limit("the delayed messages that a turn releases", MAX_RELEASES, 0);
    return (int) Math.max(0, Math.min(Math.min(most, numbers), freeBytes / MAX_RELEASE_BYTES));
  }

  /** Has the turn's command put due delayed messages into their queues, before its own messages. */
  public void release(List<DueMessage> due) {
    releases = due.stream()
        .<Command.Mutation>map(each -> new OutboxChange.Release(each.queue().receiver(), each.number(), each.dueMs()))
        .toList();
  }

  static String checked(String receiver) {
    try {
      return SizeLimits.name(receiver);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.NAME_INVALID.failure("the receiver of a message: " + e.getMessage());
    }
  }

  /**
   * Returns a command with the releases and the messages behind its mutations.
   *
   * @param capacity how many messages the partition's outbox may have afterwards
   * @param salt see {@link StoredMessage}
   * @param turn the turn's cause, or null
   */
  Command addTo(Command command, long capacity, long salt, Cause turn) {
    Map<Series, Integer> counts = new HashMap<>();
    List<Command.Mutation> sends = messages.stream().<Command.Mutation>map(each -> new OutboxChange.Send(each.receiver,
        new StoredMessage(each.payload, each.onRefusal, null,
            each.given.derived() == null ? salt : StoredMessage.OF_DERIVED_ID, each.turn.principal(),
            turn == null ? null : each.causeIn(turn, counts), each.question).toBuffer(), each.delayMs)).toList();
    Command fitting = command.with(new OutboxCondition.HoldsAtMost(capacity - sends.size()).toCondition());
    return (releases.isEmpty() ? fitting : fitting.withLast(releases)).withLast(sends);
  }
}
