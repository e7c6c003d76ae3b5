package io.borough.verticles.gateway.flow;

import io.borough.error.BoroughException;
import io.borough.impl.async.ForcedClose;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.Reservation;
import io.borough.verticles.gateway.connection.HttpErrors;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.borough.verticles.gateway.connection.HttpResponses;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Counts the responses that clients have not read yet. When another one does not fit, clients that have not
 * taken theirs for long are disconnected. Belongs to the event loop.
 */
public final class HeldResponses {
  private static final int LARGE_BYTES = 64 * 1_024; // takes a millisecond or less on the event loop
  private static final int PIECE_BYTES = 128 * 1_024; // the piece that waits for the client, at most

  private final Vertx vertx;
  private final ByteBudget.Account budget;
  private final Ticker ticker;
  private final Map<HttpExchange, Long> sinceNanos = new LinkedHashMap<>(); // the oldest first

  public HeldResponses(Vertx vertx, ByteBudget.Account budget, Ticker ticker) {
    this.vertx = vertx;
    this.budget = budget;
    this.ticker = ticker;
  }

  /**
   * Sends a response whose body is made piece by piece, or {@code OVERLOADED} when it does not fit. A large one is
   * chunked, and made as fast as the client reads.
   *
   * @param sourceBytes the size of what the pieces are made of, which stays in memory until the last one
   */
  public void send(HttpExchange exchange, String contentType, long sourceBytes, Iterator<Buffer> pieces) {
    if (sourceBytes <= LARGE_BYTES) {
      BodyChunks body = new BodyChunks();
      pieces.forEachRemaining(body::add);
      send(exchange, contentType, body.take());
      return;
    }
    Reservation reservation = budget.tryReservation(sourceBytes + PIECE_BYTES);
    if (reservation == null) {
      refuse(exchange, ByteBudget.exhausted());
      return;
    }
    sinceNanos.put(exchange, ticker.nanos());
    exchange.onEnd(() -> {
      sinceNanos.remove(exchange);
      reservation.release();
    });
    exchange.response().putHeader(HttpHeaders.CONTENT_TYPE, contentType).setChunked(true);
    writeNext(exchange, pieces);
  }

  private void writeNext(HttpExchange exchange, Iterator<Buffer> pieces) {
    if (exchange.isEnded()) {
      return;
    } else if (!pieces.hasNext()) {
      HttpResponses.endStreamed(exchange, Buffer.buffer());
      return;
    }
    exchange.write(pieces.next()) // the next piece in a task of its own, so that other requests go between
        .onSuccess(written -> vertx.runOnContext(later -> writeNext(exchange, pieces)))
        .onFailure(cause -> exchange.reset());
  }

  /** Sends a response with a body, or {@code OVERLOADED} when the body does not fit. */
  public void send(HttpExchange exchange, String contentType, Buffer body) {
    hold(exchange, body.length(), () -> HttpResponses.send(exchange.request(), 200, contentType, body),
        ByteBudget::exhausted);
  }

  /**
   * Sends a handler's reply, whose headers are set, or {@code CONNECTION_LOST} when it does not fit: {@code OVERLOADED}
   * would say that the handler has not run.
   *
   * @param body null for none
   */
  public void sendReply(HttpExchange exchange, int status, String contentType, Buffer body) {
    int bytes = body == null ? 0 : body.length();
    for (Map.Entry<String, String> header : exchange.response().headers()) {
      bytes += header.getKey().length() + header.getValue().length();
    }
    hold(exchange, bytes, () -> body == null ? HttpResponses.empty(exchange.request(), status)
        : HttpResponses.send(exchange.request(), status, contentType, body), ByteBudget::dropped);
  }

  /** Sends the failure of a request as {@link #sendReply} sends a reply: a handler may give its failure a body. */
  public void sendFailure(HttpExchange exchange, Throwable cause) {
    hold(exchange, Failures.toJsonWithMessage(Failures.of(cause)).toBuffer().length(),
        () -> HttpErrors.send(exchange, cause), ByteBudget::dropped);
  }

  private void hold(HttpExchange exchange, int bytes, Supplier<Future<Void>> write, Supplier<BoroughException> full) {
    if (bytes < ByteBudget.COUNTED_BYTES) {
      write.get();
    } else if (budget.tryReserve(bytes)) {
      sinceNanos.put(exchange, ticker.nanos());
      write.get().onComplete(sent -> {
        sinceNanos.remove(exchange);
        budget.release(bytes);
      });
    } else {
      refuse(exchange, full.get());
    }
  }

  private void refuse(HttpExchange exchange, BoroughException failure) {
    exchange.fail(failure);
    endStalled(ticker.nanos());
  }

  /** Disconnects the clients whose responses have waited for longer than {@link HttpExchange#PATIENCE_NANOS}. */
  void endStalled(long now) {
    sinceNanos.entrySet().stream()
        .takeWhile(each -> now - each.getValue() > HttpExchange.PATIENCE_NANOS)
        .map(each -> each.getKey().request().connection())
        .toList() // because closing a connection removes its responses
        .forEach(ForcedClose::now);
  }
}
