package io.borough.testing;

import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.impl.error.Failures;
import io.vertx.core.streams.ReadStream;
import org.junit.jupiter.api.Test;

/**
 * The contract of streams whose source can fail.
 *
 * @param <T> the elements
 */
public abstract class FailingPullStreamContract<T> extends PullStreamContract<T> {
  private static final BoroughException FAILURE = new HandlerException(409, "ON_PURPOSE", "on purpose");

  /**
   * Returns a stream of the elements 0 to {@code count - 1}. Called on the stream's context.
   *
   * @param failure with which the source fails after them, or null when it ends
   */
  protected abstract ReadStream<T> stream(int count, BoroughException failure);

  @Override
  protected final ReadStream<T> stream(int count) {
    return stream(count, null);
  }

  private ReadStream<T> recordFailure(ReadStream<T> stream) {
    return stream.endHandler(end -> events.add(END)).exceptionHandler(cause -> events.add(Failures.of(cause).code()));
  }

  @Test
  void aFailureComesAfterTheElementsOnceAndWithoutAnEnd() {
    ReadStream<T> stream = onContext(() -> recordFailure(stream(3, FAILURE)).pause().handler(this::record).fetch(1));
    assertEvents(0);
    onContext(stream::resume);
    assertEvents(0, 1, 2, FAILURE.code());
    onContext(() -> recordFailure(stream).resume());
    assertEvents(0, 1, 2, FAILURE.code());
  }

  @Test
  void aFailureReachesAHandlerThatIsSetLate() {
    ReadStream<T> stream = onContext(() -> stream(2, FAILURE).handler(this::record).resume());
    assertEvents(0, 1);
    recordFailure(stream);
    assertEvents(0, 1, FAILURE.code());
  }
}
