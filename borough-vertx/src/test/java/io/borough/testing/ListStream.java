package io.borough.testing;

import io.borough.impl.flow.PullStream;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/** A source that delivers a list, and then its end or its failure, within the calls that ask for them. */
public final class ListStream<T> extends PullStream<T, ReadStream<T>> {
  private final Iterator<T> elements;
  private final Throwable failure;

  /** Creates a stream that fails after the elements, or ends when the failure is null. */
  public ListStream(List<T> elements, Throwable failure) {
    super(null);
    this.elements = elements.iterator();
    this.failure = failure;
  }

  /** Returns the numbers below {@code count} as text, each followed by the suffix. */
  public static ListStream<Buffer> ofNumbers(int count, String suffix, Throwable failure) {
    return new ListStream<>(IntStream.range(0, count).mapToObj(i -> Buffer.buffer(i + suffix)).toList(), failure);
  }

  @Override
  protected T poll() {
    return elements.hasNext() ? elements.next() : null;
  }

  @Override
  protected void advance() {
    if (elements.hasNext() || !isWanted()) {
      return;
    }
    if (failure == null) {
      emitEnd();
    } else {
      emitFailure(failure);
    }
  }
}
