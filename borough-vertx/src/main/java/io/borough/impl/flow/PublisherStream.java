package io.borough.impl.flow;

import io.borough.ItemStream;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** The items of a {@link Flow.Publisher} as a stream. Thread: any; only the stream's context calls the subscription. */
public final class PublisherStream<T> extends QueuedStream<T, T> implements FedStream {
  /** The most items that wait here when the reader pauses. */
  private static final int MAX_REQUEST = 64;

  private final AtomicLong requested = new AtomicLong(); // and not signalled yet
  private Flow.Subscription subscription; // null until the publisher has given it
  private long expected; // the items of the last request that the context has not seen

  private PublisherStream() {
    super(Vertx.currentContext());
  }

  public static <T> ItemStream<T> subscribeTo(Flow.Publisher<? extends T> publisher) {
    PublisherStream<T> stream = new PublisherStream<>();
    publisher.subscribe(stream.new Signals());
    return stream;
  }

  @Override
  protected T open(T next) {
    return next;
  }

  @Override
  protected void refill() {
    if (subscription != null && expected == 0 && hasHandler()) {
      long amount = Math.min(demand(), MAX_REQUEST);
      if (amount > 0) {
        expected = amount;
        runLater(() -> request(amount)); // a publisher that answers at once would hold the thread until its end
      }
    }
  }

  private void request(long amount) {
    if (!hasEnded()) {
      requested.addAndGet(amount);
      try {
        subscription.request(amount);
      } catch (RuntimeException e) { // against rule 3.16 of Reactive Streams
        fail(e);
      }
    }
  }

  @Override
  protected void released(Throwable cause) {
    if (subscription != null) {
      subscription.cancel();
    }
  }

  /** Passes the publisher's signals to the context. */
  private final class Signals implements Flow.Subscriber<T> {
    private final AtomicBoolean subscribed = new AtomicBoolean();

    @Override
    public void onSubscribe(Flow.Subscription given) {
      Objects.requireNonNull(given, "subscription");
      if (subscribed.getAndSet(true)) {
        given.cancel();
        return;
      }
      post(() -> {
        subscription = given;
        if (hasEnded()) {
          given.cancel();
        } else {
          deliver();
        }
      });
    }

    @Override
    public void onNext(T item) {
      if (item == null) {
        NullPointerException refusal = new NullPointerException("a stream has no nulls");
        post(() -> fail(refusal));
        throw refusal;
      }
      long left = requested.decrementAndGet();
      if (left >= 0) {
        T kept = Sources.keep(item);
        post(() -> {
          expected--;
          add(kept);
        });
      } else if (left == -1) {
        post(() -> fail(new IllegalStateException("the publisher has sent more items than were requested")));
      }
    }

    @Override
    public void onError(Throwable cause) {
      Objects.requireNonNull(cause, "cause");
      post(() -> end(cause));
    }

    @Override
    public void onComplete() {
      post(() -> end(null));
    }
  }
}
