package io.borough.examples.shop;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Task;
import io.borough.error.HandlerException;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** The tasks that call the payment provider. */
public final class Payments {
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private Payments() {}

  // snippet: shop-tasks
  /** Gives a data node the tasks. */
  public static void register(Borough borough, URI provider) {
    TaskOptions endless = new TaskOptions().setMaxAttempts(Integer.MAX_VALUE); // a failed attempt may have charged
    borough.task("charge", endless, task -> post(provider.resolve("/charges"), task));
    borough.task("refund", endless, task -> post(provider.resolve("/refunds"), task));
  }

  private static Future<Payload> post(URI uri, Task task) {
    HttpRequest request = HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(20))
        .header("Idempotency-Key", task.id()) // the same in every attempt
        .POST(BodyPublishers.ofString(task.payload().<JsonObject>body().encode())).build();
    return Future.fromCompletionStage(HTTP.sendAsync(request, BodyHandlers.ofString()))
        .map(response -> switch (response.statusCode()) {
          case 200 -> Payload.of(new JsonObject(response.body()));
          case 402 -> throw new HandlerException(402, "DECLINED", "the card was declined"); // ends the task
          default -> throw new IllegalStateException("status " + response.statusCode()); // is tried again
        });
  }
  // end
}
