package io.borough.impl.payload;

import static io.borough.impl.invariant.Invariants.broken;
import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.Channel;
import io.borough.ItemStream;
import io.borough.Payload;
import io.borough.Request;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.SerialRunner;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.payload.JsonLines.RawLine;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * Answers the items of a request by a function. It gathers a batch, calls the function, and sends the answers, one step
 * after the other.
 *
 * <p>It reads only while it gathers. What arrives during a call waits in the request's stream, whose window bounds it
 * and whose node counts it.
 *
 * <p>Thread: the request's context or, without one, the calling threads one at a time.
 */
public final class ItemAnswers<I, A> {
  private static final String STREAM = "body";
  private static final int CHUNK_BYTES = 16_384; // short answers share a frame

  private final AnswerHost host;
  private final SerialRunner serial = new SerialRunner(); // in place of a context
  private final ItemStream<RawLine> lines;
  private final Channel<Buffer> out;
  private final boolean isResent; // the caller sends unanswered items again
  private final Class<I> itemType;
  private final Class<A> answerType;
  private final int maxItems;
  private final Function<List<I>, Future<List<A>>> function;

  private Step step = Step.SENDING;
  private volatile ItemBatch<I> batch;
  private Buffer nextLine; // which did not fit the batch; or null
  private boolean asked; // for a line that has not come
  private boolean linesEnded;
  private Throwable linesFailure; // or null
  private long taken; // into batches
  private long answered;

  private enum Step { GATHERING, CALLING, SENDING, OVER }

  /** The cause of a mismatch of this class, which tells it from that of another exchange that a handler passes on. */
  private static final class Miscount extends RuntimeException {
    private static final long serialVersionUID = 1;

    Miscount() {
      super("an exchange needs one answer for each item", null, false, false);
    }
  }

  private ItemAnswers(Request request, Class<I> itemType, Class<A> answerType, int maxItems,
      Function<List<I>, Future<List<A>>> function) {
    this.host = request.payload() instanceof PayloadValue own ? own.beginAnswers() : AnswerHost.withoutNode();
    this.lines = request.payload().items(STREAM, RawLine.class);
    this.out = request.channel();
    this.isResent = request.exchange() != null;
    this.itemType = itemType;
    this.answerType = answerType;
    this.maxItems = maxItems;
    this.function = function;
    this.batch = new ItemBatch<>(maxItems, host);
  }

  /** Implements {@link Request#answerBatches}. */
  public static <I, A> Future<Payload> inBatches(Request request, Class<I> itemType, Class<A> answerType,
      Function<List<I>, Future<List<A>>> function) {
    return reply(request, itemType, answerType, ItemBatch.MAX_ITEMS, Objects.requireNonNull(function, "function"));
  }

  /** Implements {@link Request#answerEach}. */
  public static <I, A> Future<Payload> oneByOne(Request request, Class<I> itemType, Class<A> answerType,
      Function<I, Future<A>> function) {
    Objects.requireNonNull(function, "function");
    return reply(request, itemType, answerType, 1, items -> {
      Future<A> answer = function.apply(items.get(0));
      return answer == null ? null : answer.map(Collections::singletonList);
    });
  }

  /** Returns whether a failure says that a function of this node has not given one answer for each item. */
  public static boolean isMiscount(Throwable failure) {
    return failure != null && failure.getCause() instanceof Miscount;
  }

  private static <I, A> Future<Payload> reply(Request request, Class<I> itemType, Class<A> answerType, int maxItems,
      Function<List<I>, Future<List<A>>> function) {
    if (Buffer.class.isAssignableFrom(Objects.requireNonNull(itemType, "itemType"))
        || Buffer.class.isAssignableFrom(Objects.requireNonNull(answerType, "answerType"))) {
      throw new IllegalArgumentException("buffers cannot be counted as items or answers, because a stream cuts and"
          + " joins them: put the bytes into a record");
    }
    if (request.payload().stream(STREAM) == null) {
      return Future.failedFuture(PayloadItems.missing(request.payload(), STREAM, JsonLines.Origin.REQUEST));
    }
    return Future.succeededFuture(new ItemAnswers<>(request, itemType, answerType, maxItems, function).begin());
  }

  private Payload begin() {
    PayloadValue reply = new PayloadValue(null);
    reply.stream(STREAM, out.reader()).headers().set(HttpHeaders.CONTENT_TYPE, JsonLines.CONTENT_TYPE);
    reply.outcomeOf(STREAM).whenComplete((sent, failure) -> { // on any thread, since the context may have ended
      batch.release();
      lines.close(); // not earlier: the caller would get the reset of its items in place of their answers
    });
    lines.pause();
    lines.exceptionHandler(cause -> run(() -> linesEnded(cause))).endHandler(end -> run(() -> linesEnded(null)));
    lines.handler(line -> run(() -> arrived(line.bytes())));
    out.exceptionHandler(cause -> run(this::stop));
    runLater(this::gather); // the function may wait on a virtual thread, and the reply must not
    return reply;
  }

  // Gathering

  private void gather() {
    if (step == Step.OVER) {
      return;
    }
    assert step == Step.SENDING && answered == taken || broken("a batch begins before the last one is answered");
    batch.release();
    batch = new ItemBatch<>(maxItems, host);
    step = Step.GATHERING;
    Buffer first = nextLine;
    nextLine = null;
    if (first != null) {
      take(first);
    }
    readOn();
  }

  private void arrived(Buffer line) {
    assert asked && nextLine == null || broken("a line arrives that was not asked for");
    asked = false;
    if (step == Step.GATHERING && batch.fits(line.length())) {
      take(line);
      readOn();
    } else if (step != Step.OVER) {
      nextLine = line;
    }
  }

  private void take(Buffer line) {
    I item;
    try {
      item = JsonLines.item(line, itemType, JsonReading.REQUEST);
    } catch (Throwable e) { // also whatever the constructor of the item's class throws
      linesEnded = true;
      linesFailure = JsonLines.unreadable(STREAM, taken + 1, e);
      return;
    }
    taken++;
    batch.add(item, line.length());
    if (batch.size() == 1) {
      runLater(() -> callWhenGathered(0));
    }
  }

  private void readOn() {
    if (step != Step.GATHERING) {
      return;
    }
    if (linesEnded && batch.size() == 0) {
      finish(linesFailure);
    } else if (!linesEnded && !asked && !batch.isFull()) {
      asked = true;
      lines.fetch(1);
    }
  }

  private void linesEnded(Throwable cause) {
    if (cause != null && isResent && !(cause instanceof HandlerException)) {
      finish(cause); // the next request brings the unanswered items
    } else if (linesFailure == null) { // the lines may end after one that cannot be decoded
      linesEnded = true;
      linesFailure = cause;
      readOn();
    }
  }

  /** The stream delivers what has arrived in tasks of its own, so a batch is complete when it has ceased to grow. */
  private void callWhenGathered(int sizeBefore) {
    if (step == Step.OVER) {
      return;
    }
    int size = batch.size();
    if (size > sizeBefore && !batch.isFull() && nextLine == null) {
      runLater(() -> callWhenGathered(size));
    } else {
      call();
    }
  }

  // Calling

  private void call() {
    assert host.context() == null || onThreadOf(host.context());
    assert step == Step.GATHERING || broken("the function is called while " + step);
    assert batch.size() > 0 && answered + batch.size() == taken
        || broken("a batch has " + batch.size() + " of " + (taken - answered) + " unanswered items");
    step = Step.CALLING;
    int count = batch.size();
    Future<List<A>> answers;
    try {
      answers = Objects.requireNonNullElseGet(function.apply(batch.items()),
          () -> Future.failedFuture("the handler's function has returned a null future"));
    } catch (Throwable e) { // the application's code
      answers = Future.failedFuture(e);
    }
    answers.map(given -> counted(given, count))
        .onComplete(copy -> run(() -> send(copy, 0)), cause -> run(() -> finish(cause)));
  }

  /** Returns a copy of the answers, since their maker may change its list, or throws unless each item has one. */
  private static <A> List<A> counted(List<A> given, int count) {
    List<A> answers = given == null ? null : new ArrayList<>(given);
    if (answers != null && answers.size() == count && !answers.contains(null)) {
      return answers;
    }
    String what = answers == null ? "null" : answers.size() == count ? "a null answer" : answers.size() + " answers";
    throw ErrorCode.ANSWER_MISMATCH.failure("the handler's function has returned " + what + " for " + count
        + (count == 1 ? " item" : " items") + "; it must return one answer for each item", new Miscount());
  }

  // Sending

  /** Sends answers from an index on. It encodes only what the reader takes, because answers may be large. */
  private void send(List<A> answers, int from) {
    if (step == Step.OVER) {
      return;
    }
    assert step == (from == 0 ? Step.CALLING : Step.SENDING) && answered + answers.size() - from == taken
        || broken((answers.size() - from) + " answers are left for " + (taken - answered) + " items while " + step);
    step = Step.SENDING;
    Buffer chunk = Buffer.buffer();
    HandlerException unsendable = null;
    int next = from;
    try {
      for (; next < answers.size() && chunk.length() < CHUNK_BYTES; next++) {
        chunk.appendBuffer(JsonLines.line(answers.get(next), answerType));
      }
    } catch (Throwable e) { // whatever Jackson or the answer's methods throw
      unsendable = JsonLines.unsendable(e);
    }
    answered += next - from;
    Future<Void> written = next > from ? out.write(chunk) : Future.succeededFuture();
    int rest = next;
    if (unsendable != null) {
      finish(unsendable);
    } else {
      written.onComplete(done -> run(rest < answers.size() ? () -> send(answers, rest) : this::gather),
          cause -> run(this::stop));
    }
  }

  /** Ends the answers after those that were sent: with a failure, or with null. */
  private void finish(Throwable failure) {
    if (step == Step.OVER) {
      return;
    }
    stop();
    if (failure == null) {
      assert linesEnded && answered == taken && nextLine == null || broken("the answers end before the items");
      out.end();
    } else {
      out.fail(failure);
    }
  }

  private void stop() {
    step = Step.OVER;
    nextLine = null;
    batch.release();
  }

  private void run(Runnable task) {
    if (host.context() == null) {
      serial.run(task);
    } else if (!CallerContext.run(host.context(), task)) {
      batch.release();
    }
  }

  private void runLater(Runnable task) {
    if (host.context() == null) {
      serial.runLater(task);
    } else if (!CallerContext.runLater(host.context(), task)) {
      batch.release();
    }
  }
}
