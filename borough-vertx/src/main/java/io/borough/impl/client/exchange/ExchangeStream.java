package io.borough.impl.client.exchange;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.Exchange;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.Environment;
import io.borough.impl.async.Scheduler;
import io.borough.impl.client.routing.Breaks;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.IdleReset;
import io.borough.impl.flow.PullStream;
import io.borough.impl.flow.SourceClaim;
import io.borough.impl.flow.Sources;
import io.borough.impl.memory.BufferLoan;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.payload.JsonLines;
import io.borough.impl.payload.JsonLines.RawLine;
import io.borough.impl.stream.StreamRoom;
import io.borough.impl.topology.NodeId;
import io.vertx.core.AsyncResult;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An exchange. It has one request at a time, and makes one only when an item is unanswered and its answer has room.
 *
 * <p>Answers are read ahead of the reader, as far as the bounds of a full write queue. So a write completes although
 * its writer reads only afterwards.
 *
 * <p>Thread: the context on which it was made owns the state, except {@link #items}; methods may be called from any.
 */
final class ExchangeStream<I, A> extends PullStream<A, Exchange<I, A>> implements Exchange<I, A>, Closeable {
  /** While the exchange waits, it looks for a new leader at this interval, because the former one may hang. */
  static final long CHECK_MS = 100;

  private static final Backoff BACKOFF = new Backoff(20, 400);
  private static final String STREAM = "body";
  /** A request that is open for so long has not met a passing overload, and is not part of a burst. */
  private static final long OPENING_MS = 1_000;

  private final Context context;
  private final Scheduler scheduler;
  private final Environment environment;
  private final Target target;
  private final Class<I> itemType;
  private final Class<A> answerType;
  private final String id;
  private final UnansweredItems items;
  private final Promise<Void> outcome = Promise.promise();
  private final AtomicBoolean waking = new AtomicBoolean();

  private final Queue<Answer<A>> answers = new ArrayDeque<>();
  private final BufferLoan answerLoan;
  private long answerBytes;
  private Attempt attempt; // null between two requests
  private boolean replied; // a handler has replied to some request
  private boolean backingOff;
  private int breaks; // since the last answer
  private Throwable lastBreak; // since the last answer, or null
  private boolean mayBeHandled; // a broken request has taken items since all were last answered
  private BoroughException overload; // which has refused the last request that is over, or null
  private boolean checking;
  private long silentMs; // counted in checks, so that a pause of this process does not use the timeout up
  private long unreadMs;

  /** The partition of an exchange. Thread: the exchange's context. */
  interface Target {
    String partition();

    /** Returns for how long the exchange waits for an answer. */
    long timeoutMs();

    Future<Payload> request(Payload payload);

    /** Returns the node that leads the partition as far as this node knows, or null. */
    NodeId leader();

    /** Returns whether this node is that leader. */
    boolean isLocal();

    /** Returns the limits on this node's streams. */
    StreamRoom room();

    /** Notes that unanswered items are sent again after a break. */
    void resends(ErrorCode cause);
  }

  private record Answer<A>(A value, int bytes) {}

  ExchangeStream(Context context, Scheduler scheduler, Environment environment, ByteBudget.Account lender,
      Target target, Class<I> itemType, Class<A> answerType) {
    super(context);
    this.context = context;
    this.scheduler = scheduler;
    this.environment = environment;
    this.items = new UnansweredItems(lender);
    this.answerLoan = new BufferLoan(lender);
    this.target = target;
    this.itemType = itemType;
    this.answerType = answerType;
    this.id = environment.uuid().toString();
  }

  /** Completes when the exchange makes no further request. */
  Future<Void> outcome() {
    return outcome.future();
  }

  /** Fails the exchange. Thread: any. */
  void failLater(BoroughException cause) {
    if (!runLater(() -> finish(cause))) {
      finish(cause);
    }
  }

  // The writer, on any thread

  @Override
  public Future<Void> write(I item) {
    Promise<Void> written = Promise.promise();
    try {
      items.add(JsonLines.line(item, itemType), written);
    } catch (Throwable e) { // also whatever the item's own code throws
      BoroughException refusal = Failures.received(Failures.of(e));
      items.refuse(refusal);
      written.fail(refusal);
    }
    wake();
    return forCaller(written.future());
  }

  @Override
  public Future<Void> end() {
    items.end();
    wake();
    return forCaller(outcome.future());
  }

  @Override
  public Future<Void> end(I last) {
    write(last); // its failure is that of the end
    return end();
  }

  @Override
  public Future<Void> writeAll(ReadStream<I> source) {
    SourceClaim claim = SourceClaim.open(source);
    Future<Void> piped = claim.pipe(source, this, outcome.future()).onFailure(cause -> {
      items.refuse(Failures.of(cause));
      wake();
    });
    Future<Void> both = Future.all(piped, outcome.future()).mapEmpty(); // a pipe notices a failure only when it writes
    return forCaller(both.onFailure(claim::release));
  }

  @Override
  public boolean writeQueueFull() {
    return items.writeQueueFull();
  }

  @Override
  public Exchange<I, A> setWriteQueueMaxSize(int maxSize) {
    if (maxSize < 1) {
      throw new IllegalArgumentException("maxSize: " + maxSize + " is less than 1");
    }
    items.setFullItems(maxSize);
    wake();
    return this;
  }

  @Override
  public Exchange<I, A> drainHandler(Handler<Void> handler) {
    items.setDrainHandler(handler);
    wake();
    return this;
  }

  /** Acts in a later task, so that the writes of the present one share a frame. */
  private void wake() {
    if (waking.compareAndSet(false, true) && !runLater(this::act)) {
      finish(ErrorCode.STOPPED.failure("the context of " + name() + " has ended"));
    }
  }

  // The exchange's context

  private void act() {
    waking.set(false);
    if (!isOver()) {
      proceed();
    }
    Handler<Void> drain = items.takeDrain();
    if (drain != null) {
      callLater(context, drain, null);
    }
    deliver(); // last, because on a virtual thread the reader may wait
  }

  private void proceed() {
    BoroughException refusal = items.refusal(); // both before the size: no item follows a refusal or the end
    boolean ended = items.hasEnded();
    boolean answered = items.size() == 0;
    if (answered && (refusal != null || ended && attempt == null)) {
      finish(refusal);
      return;
    }
    assert attempt == null || !backingOff || broken(name() + " has a request while it waits to send one");
    if (attempt != null) {
      attempt.proceed();
    } else if (!answered && hasRoom() && !backingOff) {
      attempt = new Attempt();
      attempt.send();
    }
    checkLater();
  }

  private boolean isOver() {
    return outcome.future().isComplete();
  }

  /** An application may write before it reads, so only a route's raw lines wait for the budget. */
  private boolean hasRoom() {
    return answers.size() < UnansweredItems.FULL_ITEMS && answerBytes < UnansweredItems.FULL_BYTES
        && !(answerType == RawLine.class && answerLoan.isShort());
  }

  private boolean awaitsHandler() {
    return hasRoom() && (items.size() > 0 || items.hasEnded());
  }

  /** A thread that awaits its writes before it reads its blocking stream would wait for ever. */
  private boolean lacksReader() {
    return !answers.isEmpty()
        && (!hasHandler() && demand() > 0 || awaitsBlockingReader() && !hasRoom() && items.size() > 0);
  }

  private void checkLater() {
    if (!checking && !isOver() && (awaitsHandler() || lacksReader())) {
      checking = true;
      scheduler.after(CHECK_MS, this::check);
    }
  }

  private void check() {
    checking = false;
    silentMs = awaitsHandler() ? silentMs + CHECK_MS : 0;
    unreadMs = lacksReader() ? unreadMs + CHECK_MS : 0;
    long limitMs = target.timeoutMs() + CHECK_MS; // the wait has begun between two checks
    if (unreadMs >= limitMs) {
      finish(Failures.received(ErrorCode.INVALID_ARGUMENT.failure("nobody has read the answers of " + name() + " for "
          + target.timeoutMs() + " ms: set its handler, even if that ignores them, or read its blockingStream()"
          + " before you await the writes")));
    } else if (silentMs >= limitMs) {
      finish(timeout());
    } else if (attempt != null && silentMs > 0) {
      attempt.check();
    }
    checkLater();
  }

  private BoroughException timeout() {
    if (overload != null && (attempt == null || attempt.isOpening())) {
      return ErrorCode.OVERLOADED.failure(
          name() + " was refused for " + target.timeoutMs() + " ms: " + overload.getMessage(), overload);
    }
    String missing = items.size() > 0 ? " has had no answer to item " + items.firstNumber() + " for "
        : " has all its answers, but the handler has not ended its reply within ";
    return ErrorCode.TIMEOUT.failure(name() + missing + target.timeoutMs() + " ms"
        + (attempt != null && attempt.reply != null ? ", although the handler's reply is open" : "")
        + (lastBreak == null ? "" : "; the last failure was " + lastBreak), lastBreak);
  }

  private void failed(Throwable cause) {
    BoroughException failure = Failures.of(cause);
    boolean redeploys = replied && failure.code() == ErrorCode.NO_HANDLER;
    if (!redeploys && !Breaks.isBreak(failure)) {
      finish(failure);
      return;
    }
    boolean unreplied = attempt.reply == null;
    mayBeHandled |= items.expectsAnswer();
    leaveAttempt(failure);
    lastBreak = items.size() > 0 ? failure : null;
    overload = unreplied && !mayBeHandled && failure.code() == ErrorCode.OVERLOADED ? failure : null;
    if (items.size() > 0) {
      target.resends(failure.code());
      if (breaks++ > 0) {
        backOff(breaks - 2);
      }
    }
    wake();
  }

  private void backOff(int formerPauses) {
    backingOff = true;
    scheduler.after(1 + environment.random().nextLong(BACKOFF.delayMs(formerPauses)), () -> {
      backingOff = false;
      wake();
    });
  }

  private void leaveAttempt(BoroughException cause) {
    Attempt left = attempt;
    attempt = null; // first: its streams may call their handlers while they are released
    if (left != null) {
      left.release(cause);
    }
    items.rewind();
  }

  /** Ends the exchange with a failure, or with null when every item is answered. The reader gets that end last. */
  private void finish(BoroughException failure) {
    if (isOver()) {
      return;
    }
    answerLoan.moveTo(null); // its reader may never take the last answers
    if (failure == null) {
      assert attempt == null && items.size() == 0 || broken("an exchange ends with a request or an unanswered item");
      outcome.tryComplete();
    } else {
      leaveAttempt(failure);
      items.drop(failure).forEach(written -> written.fail(failure));
      if (lacksReader() && (hasExceptionHandler() || unreadMs >= target.timeoutMs())) {
        answers.clear(); // the failure would wait behind them for ever
      }
      outcome.tryFail(failure);
    }
    wake();
  }

  private String name() {
    return "the exchange with partition " + target.partition();
  }

  // The reader

  @Override
  protected A poll() {
    Answer<A> answer = answers.poll();
    if (answer == null) {
      return null;
    }
    answerBytes -= answer.bytes();
    answerLoan.remove(answer.bytes() + BufferLoan.ITEM_BYTES);
    unreadMs = 0;
    wake();
    return answer.value();
  }

  @Override
  protected void advance() {
    if (!isOver()) {
      checkLater();
    } else if (answers.isEmpty() && outcome.future().failed()) {
      emitFailureOrReport(outcome.future().cause());
    } else if (answers.isEmpty()) {
      emitEnd();
    }
  }

  @Override
  protected void aborted(BoroughException cause) {
    answers.clear();
    finish(cause);
  }

  @Override
  protected void readerLeft() {
    closed();
  }

  @Override
  protected void readerDetached() {
    closed();
  }

  /** Called when the context's verticle is undeployed. */
  @Override
  public void close(Completable<Void> completion) {
    BoroughException cause = ErrorCode.STOPPED.failure("the verticle of " + name() + " was undeployed");
    if (!run(() -> stop(cause))) {
      finish(cause);
    }
    completion.succeed();
  }

  /** One request. Its events count only while it is the exchange's {@link #attempt}. */
  private final class Attempt {
    private final ExchangeUpload upload = new ExchangeUpload(context, this::nextLines, items::isAllSent);
    private final StreamRoom.Pair streams =
        target.room().pair(context, () -> ifPresent(() -> failed(IdleReset.failure())));
    private final long firstItem = items.firstNumber();
    private long answerCount;
    private long waitedMs;
    private Runnable unreserve = () -> { };
    private ItemStream<RawLine> reply; // null until the handler has replied
    private NodeId leader; // null while none is known

    void send() {
      assert items.size() > 0 && !items.expectsAnswer()
          || broken("a request of " + name() + " does not begin with the first unanswered item");
      if (!reserve()) {
        return;
      }
      Payload payload = Payload.of(null).stream(STREAM, upload);
      payload.headers().set(HttpHeaders.CONTENT_TYPE, JsonLines.CONTENT_TYPE)
          .set(ExchangeHeader.NAME, ExchangeHeader.valueOf(new Position(id, firstItem)));
      leader = target.leader();
      // The reply's stream decides whether this is a break: it may have the handler's own failure, after some answers.
      payload.sent(STREAM).onFailure(cause -> ifPresent(() -> lastBreak = cause));
      Future.succeededFuture(payload).compose(target::request).onComplete(result -> run(() -> replied(result)));
    }

    /** Returns whether the node has room for the request. Otherwise this attempt is over. */
    private boolean reserve() {
      Runnable reserved;
      try {
        reserved = target.room().reserve(target.isLocal() ? 2 : 1);
      } catch (BoroughException refusal) {
        failed(refusal);
        return false;
      }
      if (reserved == null) {
        attempt = null;
        backOff(breaks++);
        return false;
      }
      unreserve = reserved;
      return true;
    }

    private Buffer nextLines() {
      assert attempt == this || broken("an abandoned request of " + name() + " takes items");
      return items.nextLines();
    }

    private void replied(AsyncResult<Payload> result) {
      unreserve.run();
      if (result.failed()) {
        ifPresent(() -> failed(result.cause()));
        return;
      }
      Payload payload = result.result();
      payload.streamNames().stream().filter(name -> attempt != this || !name.equals(STREAM)).forEach(name ->
          Sources.release(payload.stream(name), ErrorCode.STREAM_RESET.failure("the exchange does not read it")));
      ifPresent(() -> read(payload));
    }

    private void read(Payload payload) {
      replied = true;
      overload = null;
      leader = target.leader();
      if (payload.stream(STREAM) == null) {
        finish(mismatch("has replied without the stream \"" + STREAM + "\""));
        return;
      }
      reply = payload.items(STREAM, RawLine.class);
      reply.exceptionHandler(cause -> ifPresent(() -> failed(cause))).endHandler(end -> ifPresent(this::ended));
      reply.handler(line -> ifPresent(() -> take(line)));
    }

    private void ifPresent(Runnable task) {
      run(() -> {
        if (attempt == this) {
          task.run();
        }
      });
    }

    private void take(RawLine line) {
      assert firstItem + answerCount == items.firstNumber()
          || broken("an answer of " + name() + " is matched with another item than its handler has numbered");
      if (!items.expectsAnswer()) {
        finish(mismatch("has sent more answers than the " + (items.firstNumber() - 1) + " items that it was given"));
        return;
      }
      try {
        answers.add(new Answer<>(JsonLines.item(line.bytes(), answerType, JsonReading.SENT_UNSEEN),
            line.bytes().length()));
      } catch (RuntimeException e) { // also whatever the constructor of the answer's class throws
        finish(ErrorCode.UNREADABLE_REPLY.failure(
            "answer " + items.firstNumber() + " of " + name() + " cannot be read: " + Failures.messageOf(e), e));
        return;
      }
      answerBytes += line.bytes().length();
      answerLoan.add(line.bytes().length() + BufferLoan.ITEM_BYTES);
      silentMs = 0;
      breaks = 0;
      lastBreak = null;
      answerCount++;
      mayBeHandled &= items.size() > 1;
      if (!hasRoom()) {
        reply.pause();
      }
      wake();
      items.answer().complete();
    }

    private void ended() {
      if (items.size() > 0) {
        finish(mismatch("has ended its reply without an answer to item " + items.firstNumber()
            + ", or has skipped an earlier one"));
        return;
      }
      leaveAttempt(ErrorCode.STREAM_RESET.failure("the handler has ended its reply"));
      wake();
    }

    private BoroughException mismatch(String what) {
      return ErrorCode.ANSWER_MISMATCH.failure("the handler of partition " + target.partition() + " " + what
          + "; an exchange needs one answer for each item");
    }

    void proceed() {
      streams.setIdle(items.size() == 0 && !items.hasEnded());
      upload.flush();
      if (attempt == this && reply != null && hasRoom()) {
        reply.resume();
      }
    }

    /** Returns whether the request was sent a moment ago, and has not reached a handler. */
    boolean isOpening() {
      return waitedMs < OPENING_MS && !items.expectsAnswer();
    }

    void check() {
      waitedMs += CHECK_MS;
      if (waitedMs >= OPENING_MS) {
        unreserve.run(); // requests to a partition that is stuck must not keep the room from others
      }
      NodeId now = target.leader();
      if (leader == null) {
        leader = now;
      } else if (now != null && !now.equals(leader)) {
        failed(ErrorCode.NOT_LEADER.failure("node " + leader + " has lost partition " + target.partition()));
      }
    }

    void release(BoroughException cause) {
      unreserve.run();
      streams.close();
      upload.fail(ErrorCode.STREAM_RESET.failure("the exchange has abandoned this request: " + cause.getMessage()));
      if (reply != null) {
        reply.close();
      }
    }
  }
}
