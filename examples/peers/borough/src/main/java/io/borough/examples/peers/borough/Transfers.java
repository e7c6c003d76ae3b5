package io.borough.examples.peers.borough;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.parsetools.RecordParser;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes transfers between {@link AccountActor}s, each of which ends when its credit is committed. One stream from each
 * receiver tells that, so that a transfer costs no further request.
 *
 * <p>Thread: any.
 */
final class Transfers {
  private final Borough borough;
  private final Map<String, Credits> receivers = new ConcurrentHashMap<>();
  private final AtomicLong lastNumber = new AtomicLong();

  Transfers(Borough borough) {
    this.borough = borough;
  }

  CompletableFuture<Void> transfer(String from, String to) {
    return receivers.compute(to, (name, known) -> known == null || known.broken != null ? new Credits(name) : known)
        .transferFrom(from);
  }

  /** The transfers to one account that wait for their credits. */
  private final class Credits {
    private final String account;
    private final Map<Long, CompletableFuture<Void>> open = new ConcurrentHashMap<>(); // bounded by the loops
    private final Future<Payload> subscribed;
    private volatile Throwable broken; // why the stream tells nothing any more

    Credits(String account) {
      this.account = account;
      subscribed = borough.request(account, Payload.of(null), new RequestOptions().setRead(true))
          .onFailure(this::breakOff)
          .onSuccess(reply -> RecordParser.newFixed(Long.BYTES, reply.stream(AccountActor.STREAM))
              .exceptionHandler(this::breakOff)
              .handler(number -> credited(number.getLong(0)))
              .resume());
    }

    CompletableFuture<Void> transferFrom(String from) {
      long number = lastNumber.incrementAndGet();
      CompletableFuture<Void> credited = new CompletableFuture<>();
      open.put(number, credited);
      if (broken != null) { // after the put: either this or breakOff sees the other
        fail(number, broken);
      } else {
        subscribed.compose(reply -> borough.request(from, AccountActor.transfer(number, account)))
            .onFailure(cause -> fail(number, cause));
      }
      return credited;
    }

    private void credited(long number) {
      CompletableFuture<Void> transfer = open.remove(number);
      if (transfer != null) {
        transfer.complete(null);
      }
    }

    private void fail(long number, Throwable cause) {
      CompletableFuture<Void> transfer = open.remove(number);
      if (transfer != null) {
        transfer.completeExceptionally(cause);
      }
    }

    private void breakOff(Throwable cause) {
      broken = cause;
      open.keySet().forEach(number -> fail(number, cause));
    }
  }
}
