import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.BoroughOptions;
import io.borough.options.BusOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An idempotent address repeats its sends in their order, and the status shows handlers, addresses and lost sends. */
public final class Program {
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000).setHttpPort(0);
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, options);
    try {
      await(borough.start());
      await(borough.expose("meters", "meter/*", new BusOptions().setIdempotent(true).setTimeoutMs(60_000)));
      List.of("a", "b", "c").forEach(value -> vertx.eventBus().send("meters", value, to("meter/early")));
      await(vertx.deployVerticle(new Meter()));
      report.accept("sends before the deployment", ask(vertx, "meter/early"));
      report.accept("the status without a loss", "lostSends " + status(borough).getJsonArray("nodes").getJsonObject(0)
          .getLong("lostSends"));
      List.of("a", "refused", "c").forEach(value -> vertx.eventBus().send("meters", value, to("meter/refused")));
      report.accept("a send that the handler refuses", ask(vertx, "meter/refused"));
      report.accept("other options for the address", outcome(borough.expose("meters", "meter/*")));

      require(() -> status(borough).encode().contains("LOST_SENDS"));
      JsonObject status = status(borough);
      JsonObject node = status.getJsonArray("nodes").getJsonObject(0);
      report.accept("the status", "lostSends " + node.getLong("lostSends"));
      report.accept("the status", "handlers: " + shown(node.getJsonArray("handlers").getJsonObject(0),
          List.of("pattern", "class", "instances"), List.of("openRequests", "requests", "failures")));
      report.accept("the status", "addresses: " + shown(node.getJsonArray("addresses").getJsonObject(0),
          List.of("address", "pattern"), List.of("queuedSends")));
      report.accept("the status", "losses: " + shown(node.getJsonArray("losses").getJsonObject(0),
          List.of("address", "count", "code"), List.of("ageMs")));
      status.getJsonArray("attention").stream().map(JsonObject.class::cast)
          .filter(item -> item.getString("kind").equals("LOST_SENDS")).forEach(item ->
              report.accept("the status", "attention: " + shown(item, List.of("kind", "severity"), List.of())));
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  /** Keeps the values of each partition in the order of their last arrivals. */
  public static final class Meter extends RequestVerticle {
    private final Map<String, List<String>> values = new ConcurrentHashMap<>();
    private int refusals;

    public Meter() {
      super("meter/*");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      String value = request.payload().body();
      List<String> arrived = values.computeIfAbsent(request.partition().name(), name -> new ArrayList<>());
      if (value.equals("?")) {
        return Future.succeededFuture(Payload.of(arrived + " after " + refusals + " refusals"));
      } else if (value.equals("refused")) {
        refusals++;
        return Future.failedFuture(new HandlerException(422, "REFUSED", "not this value"));
      }
      arrived.remove(value);
      arrived.add(value);
      return Future.succeededFuture(Payload.of(value));
    }
  }

  private static DeliveryOptions to(String partition) {
    return new DeliveryOptions().setSendTimeout(60_000).addHeader("partition", partition);
  }

  private static String ask(Vertx vertx, String partition) throws Exception {
    return await(vertx.eventBus().<String>request("meters", "?", to(partition))).body();
  }

  private static JsonObject status(Borough borough) throws Exception {
    URI url = URI.create("http://127.0.0.1:" + await(borough.ring()).nodes().get(0).httpPort() + "/status");
    JsonObject[] status = {null};
    require(() -> { // a node that takes more than a second has no figures
      status[0] = new JsonObject(HTTP.send(HttpRequest.newBuilder(url).build(), HttpResponse.BodyHandlers.ofString())
          .body());
      return !status[0].getJsonArray("nodes").getJsonObject(0).containsKey("error");
    });
    return status[0];
  }

  /** Shows the values of some fields, and of others that they are numbers. */
  private static String shown(JsonObject json, List<String> values, List<String> numbers) {
    return Stream.concat(values.stream().map(field -> field + " " + json.getValue(field)),
        numbers.stream().map(field -> field + (json.getValue(field) instanceof Number ? " #" : " is missing")))
        .collect(Collectors.joining(", "));
  }

  private static void require(Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; !condition.call(); attempt++) {
      if (attempt == 2_400) {
        throw new IllegalStateException("the awaited state has not come");
      }
      Thread.sleep(50);
    }
  }

  /** Returns a result as text, or what a program can tell of a failure. */
  private static String outcome(Future<?> call) throws Exception {
    try {
      return "" + await(call);
    } catch (HandlerException refusal) {
      return refusal.status() + " " + refusal.reason();
    } catch (BoroughException failure) {
      return failure.code().name();
    }
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.await(2, TimeUnit.MINUTES);
  }
}
