package io.borough.impl.flow;

import io.borough.ItemStream;
import io.borough.impl.async.SerialRunner;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A stream as a publisher for one subscriber. It reads nothing ahead, so that a feed's cursor is never beyond what the
 * subscriber has got. The rules that the comments name are those of Reactive Streams. Thread: any.
 */
public final class StreamPublisher<T> implements Flow.Publisher<T> {
  private final ItemStream<T> stream;
  private final AtomicBoolean taken = new AtomicBoolean();

  public StreamPublisher(ItemStream<T> stream) {
    this.stream = stream;
  }

  @Override
  public void subscribe(Flow.Subscriber<? super T> subscriber) {
    Objects.requireNonNull(subscriber, "subscriber");
    if (taken.getAndSet(true)) {
      subscriber.onSubscribe(new StreamSubscription());
      subscriber.onError(new IllegalStateException("a stream is read once, and this one has had a subscriber"));
    } else {
      new StreamSubscription().begin(subscriber);
    }
  }

  /** Does nothing before {@link #begin}, and after the stream's end, its failure or the cancellation. */
  private final class StreamSubscription implements Flow.Subscription {
    private final AtomicReference<Flow.Subscriber<? super T>> subscriber = new AtomicReference<>();
    private final SerialRunner signals = new SerialRunner(); // an invalid request fails on any thread (rule 1.3)
    private boolean reading; // the stream has its handlers; guarded by this, as the next
    private long earlyDemand;

    void begin(Flow.Subscriber<? super T> first) {
      subscriber.set(first);
      stream.pause();
      signal(present -> present.onSubscribe(this));
      if (subscriber.get() == null) {
        return;
      }
      stream.exceptionHandler(this::fail);
      stream.endHandler(end -> signalLast(Flow.Subscriber::onComplete));
      stream.handler(item -> signal(present -> present.onNext(item)));
      long demand;
      synchronized (this) {
        reading = true;
        demand = earlyDemand;
      }
      stream.fetch(demand);
    }

    @Override
    public void request(long amount) {
      if (subscriber.get() == null) {
        return;
      }
      if (amount <= 0) {
        fail(new IllegalArgumentException("a non-positive request of " + amount + " items breaks rule 3.9"));
        close();
        return;
      }
      synchronized (this) {
        if (!reading) { // a payload's stream drops what is fetched without a handler
          earlyDemand += Math.min(amount, Long.MAX_VALUE - earlyDemand);
          return;
        }
      }
      stream.fetch(amount);
    }

    @Override
    public void cancel() {
      if (subscriber.getAndSet(null) != null) {
        close();
      }
    }

    private void close() {
      stream.pause(); // takes effect at once, also from another thread
      stream.close();
    }

    private void fail(Throwable cause) {
      signalLast(present -> present.onError(cause));
    }

    private void signalLast(Consumer<Flow.Subscriber<? super T>> call) {
      signal(present -> {
        subscriber.set(null);
        call.accept(present);
      });
    }

    private void signal(Consumer<Flow.Subscriber<? super T>> call) {
      signals.runLater(() -> {
        Flow.Subscriber<? super T> present = subscriber.get();
        try {
          if (present != null) {
            call.accept(present);
          }
        } catch (RuntimeException | Error e) { // a subscriber that throws has cancelled (rule 2.13)
          cancel();
          throw e;
        }
      });
    }
  }
}
