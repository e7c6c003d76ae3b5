package io.borough.examples.media;

import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;

// snippet: sensor
/** A plain verticle that knows only the event bus. It notes a line twice a second, and prints what was stored. */
public final class Sensor extends VerticleBase {
  private static final long PAUSE_MS = 500;

  private long number = System.currentTimeMillis(); // above the numbers of its earlier runs
  private long timer = -1;

  @Override
  public Future<?> start() {
    return note("on").onSuccess(on -> timer = vertx.setPeriodic(PAUSE_MS, tick -> note("motion")));
  }

  @Override
  public Future<?> stop() {
    vertx.cancelTimer(timer);
    return note("off");
  }

  private Future<Void> note(String text) {
    JsonObject line = JsonObject.of("number", number++, "text", text);
    DeliveryOptions options = new DeliveryOptions()
        .addHeader("partition", "log/" + config().getString("sensor", "sensor")).addHeader("action", "note");
    return vertx.eventBus().request("logs", line, options)
        .andThen(reply -> System.out.println(reply.succeeded() ? "stored " + line : "unconfirmed: " + reply.cause()))
        .mapEmpty();
  }
}
// end
