package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.Answer;
import io.borough.DeadLetter;
import io.borough.Invocation.Kind;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.outbox.StoredMessage.Refusal;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.OutboxCondition;
import io.borough.impl.error.Failures;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.probe.Probes;
import io.borough.options.ActorOptions;
import io.borough.verticles.actor.ActorFate.Outcome;
import io.borough.verticles.actor.ActorFate.Work;
import io.borough.verticles.actor.data.PartitionData;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.actor.data.TurnOrigin;
import io.borough.verticles.actor.queue.MessageBatch;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;

/**
 * The turn of a message. Its write has the receiver's new mark for the sender, and the former mark as its condition. So
 * every replica refuses a second copy, however late it comes.
 *
 * <p>A refusal moves the mark too, so that the message can never take effect. The same write sends the message back,
 * which thus arrives once as any message does. If the sender refuses it too, it becomes a dead letter there.
 *
 * <p>The result of a question goes back in the write of the question's turn. If the sender refuses it, it becomes a
 * dead letter to the sender itself, whose retry does not repeat the question.
 *
 * <p>Any other failure writes nothing here. The sender counts it, and delivers the message again after a pause.
 *
 * <p>Thread: the context of the partition's actor.
 */
final class MessageTurn implements TriggeredTurn, TurnOrigin {
  /** A message's turn may fill its outbox further than others, so that two full outboxes still empty each other. */
  private static final int OUTBOXES = 2;

  /** Likewise, a refusal may fill it further than the turn of a message. */
  private static final int OUTBOXES_WITH_REFUSALS = 3;

  private static final Logger LOG = EscapingLogger.of(MessageTurn.class);
  private static final LogLimiter DEAD_LETTER_LINES = new LogLimiter(10, Duration.ofMinutes(1));

  private final ActorCall call;
  private final ActorOptions options;
  private final MessageBatch.Item item;
  private final QueuedMessage message;
  private final String name;
  private long formerMark;
  private StoredMessage stored;
  private Command changes; // null before the turn's end; without the mark
  private TurnData taken; // null unless the actor has taken the message
  private boolean calledActor;

  MessageTurn(ActorCall call, MessageBatch.Item item, ActorOptions options) {
    this.call = call;
    this.options = options;
    this.item = item;
    this.message = item.message();
    this.name = call.request().message().partition();
  }

  @Override
  public boolean mayFollow(OpenPipeline pipeline) {
    return pipeline.takesMessages();
  }

  @Override
  public Future<Boolean> begin(OpenPipeline pipeline) {
    item.batch().begin();
    if (item.batch().isRefused()) { // it was queued before a former write failed
      return Future.failedFuture(OpenPipeline.over(name));
    }
    return pipeline.markOf(message.sender(), item::senders, call.request()).map(mark -> {
      formerMark = mark;
      if (isRepeated()) {
        Probes.reached("a message arrives a second time");
        item.batch().noteFloor(item, pipeline.floorOf(message.sender()));
        return false;
      } else if (mark < item.predecessor()) { // the mark would pass a message that has not taken effect
        Probes.reached("a message would overtake its predecessor");
        throw OpenPipeline.over(name);
      }
      stored = StoredMessage.of(message.message());
      if (message.failure() != null && message.failure().refusal() != null) {
        refuse(message.failure().refusal(), false);
      }
      return changes == null;
    });
  }

  private boolean isRepeated() {
    return formerMark >= message.number();
  }

  private boolean isReturned() {
    return stored.refusal() != null || stored.isResult();
  }

  private boolean hasCallback() {
    return isReturned() && stored.question() != null && stored.question().callback() != null;
  }

  private boolean goesToUndelivered() {
    return isReturned() && stored.onRefusal() == null && !hasCallback();
  }

  @Override
  public Future<Void> run(Activation active, OpenPipeline pipeline, PartitionData data) {
    DeadLetter letter;
    Payload payload;
    try {
      letter = goesToUndelivered() ? undelivered() : null;
      payload = letter != null ? letter.message()
          : hasCallback() ? stored.toCallback(message.sender())
          : StoredMessage.decode(isReturned() ? stored.onRefusal() : stored.payload());
    } catch (RuntimeException e) { // of a type that this node does not know, for example
      throw ErrorCode.TURN_FAILED.failure("the message cannot be read: " + Failures.messageOf(e), e);
    }
    TurnData turn = data.ofTrigger(pipeline.leader(), payload, this, pipeline.pending());
    calledActor = true;
    return call.runTurn(active, turn, () -> active.call(data.dated(turn),
            actor -> letter == null ? actor.turn(turn) : actor.undelivered(turn, letter).<Payload>mapEmpty()))
        .transform(reply -> {
          turn.end();
          call.discard(reply);
          if (letter == null && reply.cause() instanceof HandlerException why && TriggerFailures.isUncallable(why)) {
            return failIfForOtherCode(payload, why).map(none -> {
              ended(turn, reply, active);
              return null;
            });
          }
          ended(turn, reply, active);
          return Future.succeededFuture();
        });
  }

  /** Keeps a message for code that has its method: the sender would take a refusal for the receiver's decision. */
  private Future<Void> failIfForOtherCode(Payload payload, HandlerException why) {
    return call.isForOtherCode(payload).transform(found -> {
      if (found.succeeded() && !found.result()) {
        return Future.succeededFuture();
      }
      call.setWaitsForVersion();
      String text = DeliveryFailure.waitingFor(found.succeeded() ? "another version of the application"
          : "the cluster's schemas (" + Failures.of(found.cause()).code() + ")") + ": " + why.getMessage();
      return Future.failedFuture(ErrorCode.TURN_FAILED.failure(text, ErrorCode.NO_HANDLER.failure(text)));
    });
  }

  private void ended(TurnData turn, AsyncResult<Payload> reply, Activation active) {
    BoroughException failure = turn.aborted() != null ? turn.aborted() : turn.failureOf(reply);
    Command written = failure == null ? turn.command(OUTBOXES) : null;
    if (failure == null && stored.wantsResult()) {
      try {
        written = withResult(written, turn, reply.result());
      } catch (HandlerException unusable) {
        active.judge(Work.MESSAGE, Outcome.FAILED, turn.hasWrites()); // the actor takes its turn for a success
        failure = unusable;
      }
    }
    if (failure == null) {
      changes = written;
      taken = turn;
    } else if (failure instanceof HandlerException refusal) {
      active.judge(Work.MESSAGE, turn.aborted() != null ? Outcome.ABORTED : Outcome.REFUSED, turn.hasWrites());
      call.observer().refused(refusal);
      call.triggerFailures().refused(trigger(), refusal);
      refuse(HandlerRefusal.of(refusal), true);
    } else {
      throw failure;
    }
  }

  /** Adds the result for the sender, which may fill the outbox as far as a refusal. */
  private Command withResult(Command written, TurnData turn, Payload result) {
    long sent = turn.outbox().delaysMs().count();
    if (sent >= OutboxChange.MAX_MESSAGES) {
      throw new HandlerException(500, Answer.UNUSABLE_RESULT,
          "a turn sends at most " + OutboxChange.MAX_MESSAGES + " messages, of which its answer is one");
    }
    StoredMessage answer = stored.answered(name, message.number(), result);
    return (sent > 0 ? written : written.with(fitsOneMore())) // the turn's own messages have a stricter condition
        .withLast(List.of(new OutboxChange.Send(message.sender(), answer.toBuffer(), 0)));
  }

  private Condition fitsOneMore() {
    return new OutboxCondition.HoldsAtMost((long) OUTBOXES_WITH_REFUSALS * options.getMaxOutbox() - 1).toCondition();
  }

  /**
   * Ends the turn without the actor's writes.
   *
   * @param mayWait false for a last resort, which a full outbox must not hold up
   */
  private void refuse(HandlerRefusal why, boolean mayWait) {
    if (stored.isResult()) {
      long number = stored.question().number();
      changes = Command.of(name, new OutboxChange.AddDeadLetter(number, name, stored.toBuffer(),
          new Refusal(number, why, StoredTimer.shortened(why.text())).toBuffer()));
      return;
    } else if (isReturned()) {
      Refusal first = stored.refusal();
      changes = Command.of(name, new OutboxChange.AddDeadLetter(first.number(), message.sender(),
          stored.with(null).toBuffer(),
          new Refusal(first.number(), first.why(), StoredTimer.shortened(why.text())).toBuffer()));
      return;
    }
    StoredMessage returned = stored.with(new Refusal(message.number(), why, null));
    changes = Command.of(name, new OutboxChange.Send(message.sender(), returned.toBuffer(), 0))
        .with(mayWait ? fitsOneMore() : null);
  }

  @Override
  public TurnRequest following() {
    return following(formerMark);
  }

  private TurnRequest following(long passed) {
    MessageBatch.Item next = item.batch().following(item, passed);
    return next == null ? null : call.request().with(next);
  }

  @Override
  public Future<WriteReply> write(OpenPipeline pipeline, long nextMs) {
    if (isRepeated()) {
      return pipeline.writeNothing(call, nextMs); // the mark may be that of a write on its way
    }
    assert formerMark >= item.predecessor() || broken("message " + message.number() + " overtakes its predecessor");
    OutboxChange.SetMark mark = new OutboxChange.SetMark(message.sender(), message.number());
    return pipeline.writeMarked(call, taken, changes, mark, nextMs);
  }

  @Override
  public void end(long revision) {
    call.triggerFailures().ended(this::trigger);
    Runnable stores = () -> call.ended(item.batch().stored(item, Math.max(formerMark, message.number())));
    if (taken != null) {
      call.committed(taken, revision, stores);
    } else {
      if (!isRepeated() && isReturned()) {
        warnOfDeadLetter();
      }
      stores.run();
    }
  }

  private void warnOfDeadLetter() {
    if (stored.isResult()) {
      DEAD_LETTER_LINES.write(more -> LOG.warn("Partition {} keeps dead letter {}: no turn has taken the answer of"
          + " {}{}", name, stored.question().number(), stored.question().answeredBy(), more));
    } else {
      DEAD_LETTER_LINES.write(more -> LOG.warn(
          "Partition {} keeps dead letter {}: {} has refused the message with {}, and no turn has undone it{}",
          name, stored.refusal().number(), message.sender(), stored.refusal().why().reason(), more));
    }
  }

  @Override
  public boolean hasCalledActor() {
    return calledActor;
  }

  @Override
  public void fail(BoroughException failure, RequestQueue queue) {
    if (!TriggeredTurn.isOfTurn(failure) && !(calledActor && failure.code() == ErrorCode.OVERLOADED)) {
      call.fail(failure);
      return;
    }
    DeliveryFailure last = message.failure();
    boolean first = last == null || last.isWait() && !call.waitsForVersion(); // a wait is no attempt
    int failures = first ? 1 : last.failures() + 1;
    call.triggerFailures().failed(trigger(), failures, failure, calledActor);
    String why = Failures.messageOf(failure);
    String text = StoredTimer.shortened(call.waitsForVersion() ? DeliveryFailure.asWait(why) : why);
    HandlerRefusal refusal = failure instanceof HandlerException ofActivation ? HandlerRefusal.of(ofActivation)
        : failures < options.getMaxMessageAttempts() || call.waitsForVersion() ? null
        : new HandlerRefusal(500, DeadLetter.TOO_MANY_FAILURES, text, null);
    if (last != null && last.refusal() != null) {
      refusal = null; // it could not be stored, and would come again without a pause
    }
    TurnRequest next = call.mayGoOn() ? following(Long.MAX_VALUE) : null; // the sender's later messages wait
    if (next != null) {
      queue.add(next);
    }
    call.ended(item.batch().failed(new DeliveryFailure(message.number(), failures, text, refusal)));
  }

  @Override
  public String id() {
    return stored.id(message.sender(), message.number());
  }

  /** The id of a message without a salt may be that of a message in another cluster, so nothing follows from it. */
  @Override
  public Cause cause() {
    return stored.cause() != null || stored.salt() == 0 ? stored.cause() : Cause.of("message", id());
  }

  @Override
  public boolean hasDerivedId() {
    return stored.hasDerivedId();
  }

  @Override
  public Principal principal() {
    return stored.principal();
  }

  @Override
  public Kind kind() {
    return stored.refusal() != null ? Kind.REFUSAL : Kind.MESSAGE;
  }

  @Override
  public String methodOf(Payload payload) {
    return goesToUndelivered() ? null : TurnOrigin.super.methodOf(payload);
  }

  @Override
  public String sender() {
    return isReturned() ? name : message.sender();
  }

  @Override
  public DeadLetter undelivered() {
    return stored.refusal() != null ? stored.toDeadLetter(message.sender()) : null;
  }

  @Override
  public Answer answer() {
    return isReturned() && stored.question() != null ? stored.toAnswer(message.sender()) : null;
  }

  private TriggerFailures.Id trigger() {
    return new TriggerFailures.Id(Kind.MESSAGE, message.sender(), name);
  }
}
