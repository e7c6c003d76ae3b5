package io.borough.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.borough.error.HandlerException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.streams.ReadStream;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * What every stream that is built on {@code PullStream} does. Each such stream has a subclass of this test.
 *
 * @param <T> the elements
 */
@ExtendWith(VertxExtension.class)
public abstract class PullStreamContract<T> {
  static final String END = "end";

  /** The numbers of the elements, the end and the failure, as the handlers got them. */
  final List<Object> events = new CopyOnWriteArrayList<>();

  protected Vertx vertx;
  private Context context;

  @BeforeEach
  final void createContext(Vertx given) {
    vertx = given;
    context = TestSource.context(given);
  }

  /** Returns a stream of the elements 0 to {@code count - 1}. Called on the stream's context. */
  protected abstract ReadStream<T> stream(int count);

  /** Returns the number of an element. Called once for each, in the order of delivery. */
  protected int numberOf(T element) {
    return Integer.parseInt(element.toString());
  }

  final <R> R onContext(Supplier<R> action) {
    Promise<R> result = Promise.promise();
    context.runOnContext(now -> Future.succeededFuture().map(ready -> action.get()).onComplete(result));
    return Futures.await(result.future());
  }

  final void record(T element) {
    events.add(numberOf(element));
  }

  final ReadStream<T> recordOutcome(ReadStream<T> stream) {
    return stream.endHandler(end -> events.add(END)).exceptionHandler(events::add);
  }

  /** Waits for these events, and lets the context run what could add another one. */
  final void assertEvents(Object... expected) {
    Awaitility.await().until(() -> events.size() >= expected.length);
    for (int i = 0; i < 10; i++) {
      onContext(() -> null);
    }
    assertThat(events).containsExactly(expected);
  }

  @Test
  void theElementsArriveInOrderAndThenTheEndOnce() {
    ReadStream<T> stream = onContext(() -> recordOutcome(stream(3)).handler(this::record).resume());
    assertEvents(0, 1, 2, END);
    onContext(() -> recordOutcome(stream).handler(this::record).resume());
    assertEvents(0, 1, 2, END);
  }

  @Test
  void anEmptyStreamEnds() {
    onContext(() -> recordOutcome(stream(0)).handler(this::record).resume());
    assertEvents(END);
  }

  @Test
  void demandIsExactAndAddsUp() {
    ReadStream<T> stream = onContext(() -> recordOutcome(stream(5)).pause().handler(this::record).fetch(0));
    assertEvents();
    onContext(() -> stream.fetch(1).fetch(2));
    assertEvents(0, 1, 2);
    onContext(() -> stream.fetch(Long.MAX_VALUE - 1).fetch(Long.MAX_VALUE - 1));
    assertEvents(0, 1, 2, 3, 4, END);
  }

  @Test
  void negativeDemandIsRefused() {
    ReadStream<T> stream = onContext(() -> stream(1));
    assertThatIllegalArgumentException().isThrownBy(() -> stream.fetch(-1));
  }

  @Test
  void aPauseInTheHandlerHoldsTheNextElementBack() {
    ReadStream<T> stream = onContext(() -> recordOutcome(stream(3)).pause());
    onContext(() -> stream.handler(element -> {
      record(element);
      stream.pause();
    }).resume());
    assertEvents(0);
    onContext(stream::resume);
    assertEvents(0, 1);
  }

  /** A handler that is called from within itself would get its elements out of order, and overflow the stack. */
  @Test
  void aHandlerThatFetchesIsNotCalledFromWithinItself() {
    int count = 5_000;
    ReadStream<T> stream = onContext(() -> recordOutcome(stream(count)).pause());
    onContext(() -> stream.handler(element -> {
      stream.fetch(1);
      record(element);
    }).fetch(1));
    assertEvents(Stream.concat(IntStream.range(0, count).boxed(), Stream.of(END)).toArray());
  }

  /** {@code ReadStream.collect} sets the end handler last: on another thread a short stream has ended by then. */
  @Test
  void theEndReachesAHandlerThatIsSetLate() {
    ReadStream<T> stream = onContext(() -> stream(2).handler(this::record).resume());
    assertEvents(0, 1);
    recordOutcome(stream);
    assertEvents(0, 1, END);
  }

  @Test
  void handlersRunOnTheContextWhicheverThreadCalls() {
    ReadStream<T> stream = onContext(() -> stream(2));
    stream.endHandler(end -> events.add(Vertx.currentContext()))
        .handler(element -> events.add(Vertx.currentContext())).resume();
    assertEvents(context, context, context);
  }

  @Test
  void aHandlerThatThrowsFailsTheStreamAndGetsNoFurtherElement() {
    Error thrown = new AssertionError("on purpose");
    onContext(() -> recordOutcome(stream(3)).exceptionHandler(failure -> events.add(failure.getCause()))
        .handler(element -> {
          record(element);
          if (events.size() == 2) {
            throw thrown;
          }
        }).resume());
    assertEvents(0, 1, thrown);
  }

  @Test
  void whatAHandlerThrowsAtTheLastElementGoesToTheContextInsteadOfAnEnd() {
    RuntimeException thrown = new HandlerException(409, "ON_PURPOSE", "on purpose");
    context.exceptionHandler(events::add);
    onContext(() -> stream(1).endHandler(end -> events.add(END)).handler(element -> {
      throw thrown;
    }).resume());
    assertEvents(thrown);
  }
}
