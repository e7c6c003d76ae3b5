package io.borough.verticles.gateway;

import io.borough.error.BoroughException;
import io.borough.error.Failures;
import io.borough.impl.transport.ByteBudget;
import io.borough.impl.transport.ForcedClose;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Counts the responses that clients have not read yet. When there is no room for another one, clients that have not
 * taken theirs for long are disconnected. Belongs to the event loop.
 */
final class HeldResponses {
  /** 30 s: a slow line takes the largest response that its client may have to wait for. */
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int LARGE_BYTES = 64 * 1_024; // takes a millisecond or less on the event loop

  private final Vertx vertx;
  private final ByteBudget.Account budget;
  private final Map<HttpExchange, Long> sinceNanos = new LinkedHashMap<>(); // the oldest first

  HeldResponses(Vertx vertx, ByteBudget.Account budget) {
    this.vertx = vertx;
    this.budget = budget;
  }

  /**
   * Makes the body of a response and sends it, or {@code OVERLOADED} when there is no room for it. A large one is made
   * by a worker.
   *
   * @param sourceBytes the size of the values that the body is made of
   * @param maxBytes returns the most bytes of the body; may read all values
   * @param body appends the body to a buffer
   */
  void make(HttpExchange exchange, String contentType, long sourceBytes, LongSupplier maxBytes, Consumer<Buffer> body) {
    if (sourceBytes <= LARGE_BYTES) {
      send(exchange, contentType, made(maxBytes.getAsLong(), body));
    } else if (budget.tryReserve(sourceBytes)) {
      vertx.executeBlocking(() -> madeWithinBudget(sourceBytes, maxBytes.getAsLong(), body), false)
          .onSuccess(made -> {
            budget.release(made.length());
            if (exchange.isOpen()) {
              send(exchange, contentType, made);
            }
          })
          .onFailure(cause -> refuse(exchange, Failures.of(cause)));
    } else {
      refuse(exchange, ByteBudget.exhausted());
    }
  }

  /** Exchanges the reservation of the values for one of the body, or for none when it throws. On a worker. */
  private Buffer madeWithinBudget(long sourceBytes, long maxBytes, Consumer<Buffer> body) {
    budget.release(sourceBytes); // first, because only an empty account takes more than its share
    if (!budget.tryReserve(maxBytes)) {
      throw ByteBudget.exhausted();
    }
    try {
      Buffer made = made(maxBytes, body);
      budget.reserve(made.length());
      return made;
    } finally {
      budget.release(maxBytes);
    }
  }

  /** Returns a body in a buffer with little spare room, which would not be counted while the client reads. */
  private static Buffer made(long maxBytes, Consumer<Buffer> body) {
    Buffer made = Buffer.buffer((int) maxBytes);
    body.accept(made);
    return made.length() < maxBytes - maxBytes / 8 ? made.copy() : made;
  }

  /** Sends a response with a body, or {@code OVERLOADED} when the body does not fit. */
  void send(HttpExchange exchange, String contentType, Buffer body) {
    hold(exchange, body.length(), () -> HttpResponses.send(exchange.request(), 200, contentType, body),
        ByteBudget::exhausted);
  }

  /**
   * Sends a handler's reply, whose headers are set, or {@code CONNECTION_LOST} when it does not fit: {@code OVERLOADED}
   * would say that the handler has not run.
   *
   * @param body null for none
   */
  void sendReply(HttpExchange exchange, String contentType, Buffer body) {
    int bytes = body == null ? 0 : body.length();
    for (Map.Entry<String, String> header : exchange.response().headers()) {
      bytes += header.getKey().length() + header.getValue().length();
    }
    hold(exchange, bytes, () -> body == null ? HttpResponses.empty(exchange.request(), 200)
        : HttpResponses.send(exchange.request(), 200, contentType, body), ByteBudget::dropped);
  }

  /** Sends the failure of a request as {@link #sendReply} sends a reply: a handler may give its failure a body. */
  void sendFailure(HttpExchange exchange, Throwable cause) {
    hold(exchange, HttpErrors.json(Failures.of(cause)).toBuffer().length(),
        () -> HttpErrors.send(exchange.request(), cause), ByteBudget::dropped);
  }

  private void hold(HttpExchange exchange, int bytes, Supplier<Future<Void>> write, Supplier<BoroughException> noRoom) {
    if (bytes < ByteBudget.COUNTED_BYTES) {
      write.get();
    } else if (budget.tryReserve(bytes)) {
      sinceNanos.put(exchange, System.nanoTime());
      write.get().onComplete(sent -> {
        sinceNanos.remove(exchange);
        budget.release(bytes);
      });
    } else {
      refuse(exchange, noRoom.get());
    }
  }

  private void refuse(HttpExchange exchange, BoroughException failure) {
    exchange.fail(failure);
    endStalled(System.nanoTime());
  }

  /** Disconnects the clients whose responses have waited for longer than {@link #PATIENCE_NANOS}. */
  void endStalled(long now) {
    sinceNanos.entrySet().stream()
        .takeWhile(each -> now - each.getValue() > PATIENCE_NANOS)
        .forEach(each -> ForcedClose.now(each.getKey().request().connection()));
  }
}
