package io.borough.examples.shop;

import io.borough.error.HandlerException;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;

/** One attempt of a task, as a request to the payment provider. */
public record HttpPayments(URI provider, String taskId) implements Payments {
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Override
  public Future<Receipt> refund(Receipt charge) {
    return post("/refunds", Json.encode(charge));
  }

  @Override
  public Future<Void> cancel(String reference) {
    return post("/cancellations", Json.encode(Map.of("reference", reference))).mapEmpty();
  }

  @Override
  public Future<Receipt> charge(String card, long cents, String reference) {
    return post("/charges", Json.encode(Map.of("card", card, "cents", cents, "reference", reference)));
  }

  // snippet: shop-tasks
  @Override
  public Future<Receipt> charge(String card, long cents) {
    return post("/charges", Json.encode(Map.of("card", card, "cents", cents)));
  }

  private Future<Receipt> post(String path, String json) {
    HttpRequest request = HttpRequest.newBuilder(provider.resolve(path)).timeout(Duration.ofSeconds(20))
        .header("Idempotency-Key", taskId) // the same in every attempt
        .POST(BodyPublishers.ofString(json)).build();
    return Future.fromCompletionStage(HTTP.sendAsync(request, BodyHandlers.ofString()))
        .map(response -> switch (response.statusCode()) {
          case 200 -> Json.decodeValue(response.body(), Receipt.class);
          case 402 -> throw new HandlerException(402, "DECLINED", "the card was declined"); // ends the task
          default -> throw new IllegalStateException("status " + response.statusCode()); // is tried again
        });
  }
  // end
}
