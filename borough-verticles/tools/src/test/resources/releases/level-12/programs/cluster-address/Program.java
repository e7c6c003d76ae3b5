import io.borough.Borough;
import io.borough.Payload;
import io.borough.error.HandlerException;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.JsonArray;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** The answers of the cluster's address, and what a program may assume of its sends on one node. */
public final class Program {
  private static final String ADDRESS = "borough.borough";

  public record Point(int x) {}

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    Vertx vertx = Vertx.vertx();
    EventBus bus = vertx.eventBus();
    Borough borough = Borough.create(vertx, new BoroughOptions().setDataDir(folder).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000));
    AtomicInteger turns = new AtomicInteger();
    AtomicInteger waiting = new AtomicInteger();
    Promise<Payload> met = Promise.promise();
    try {
      borough.turns("count", turn -> {
        turn.put(Buffer.buffer("k"), Buffer.buffer("v"));
        return Future.succeededFuture(Payload.of("turn " + turns.incrementAndGet()));
      }).requestHandler(request -> switch (request.partition().name()) {
        case "refuses" -> Future.failedFuture(new HandlerException(409, "TAKEN", "taken"));
        case "record" -> Future.succeededFuture(Payload.of(new Point(1)));
        case "meets" -> {
          if (waiting.incrementAndGet() == 100) {
            met.complete(Payload.of("all met"));
          }
          yield met.future();
        }
        default -> Future.succeededFuture(
            Payload.of(request.payload().body() + " " + new TreeSet<>(request.payload().headers().names())));
      }).start().await();

      for (Object body : List.of("text", JsonArray.of(1), 7L, new java.util.HashMap<>(Map.of("a", 1)))) {
        report.accept("body " + body, ask(bus, body, to("echo").addHeader("action", "a").addHeader("borough-x", "x")));
      }
      report.accept("no partition", ask(bus, "", new DeliveryOptions()));
      report.accept("a bad time", ask(bus, "", new DeliveryOptions().addHeader("partition", "p")
          .addHeader("timeoutMs", "0")));
      for (String partition : List.of("", "refuses", "record", "count")) {
        report.accept("partition '" + partition + "'", ask(bus, "", to(partition)));
      }
      bus.publish(ADDRESS, "", to("count"));
      for (int i = 0; i < 100; i++) {
        bus.send(ADDRESS, "", to("count"));
        bus.send(ADDRESS, "", to("meets"));
      }
      report.accept("a request after a publish and sends", ask(bus, "", to("count")));
      report.accept("sends that wait for each other", met.future().await(50, TimeUnit.SECONDS).body());
    } finally {
      borough.stop().await();
      vertx.close().await();
    }
  }

  private static DeliveryOptions to(String partition) {
    return new DeliveryOptions().addHeader("partition", partition).addHeader("timeoutMs", "1m");
  }

  private static String ask(EventBus bus, Object body, DeliveryOptions options) {
    return bus.request(ADDRESS, body, options).map(reply -> reply.body() + " " + new TreeSet<>(reply.headers().names()))
        .otherwise(cause -> ((ReplyException) cause).failureCode() + " " + cause.getMessage()).await();
  }
}
