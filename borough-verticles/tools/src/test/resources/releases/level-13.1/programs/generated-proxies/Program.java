import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.BusOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.JsonObject;
import io.vertx.serviceproxy.HelperUtils;
import io.vertx.serviceproxy.ProxyHandler;
import io.vertx.serviceproxy.ServiceException;
import io.vertx.serviceproxy.ServiceExceptionMessageCodec;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** With {@code generatedProxies}, the handler of vertx-service-proxy reads the arguments and writes the results. */
public final class Program {
  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000);
    Vertx vertx = Vertx.vertx();
    vertx.eventBus().registerDefaultCodec(ServiceException.class, new ServiceExceptionMessageCodec());
    Borough borough = Borough.create(vertx, options);
    try {
      await(borough.start(() -> borough.deployService("till/*", Till.class, TillActor::new, new ActorOptions())));
      await(borough.expose("tills", "till/*", new BusOptions().setGeneratedProxies(true).setTimeoutMs(60_000)));
      JsonObject price = JsonObject.of("price", JsonObject.of("unit_price", 250));
      report.accept("a data object", call(vertx, "add", price));
      report.accept("an unknown argument", call(vertx, "add", price.copy().put("other", 1)));
      report.accept("a missing argument", call(vertx, "add", JsonObject.of()));
      report.accept("an unreadable argument", call(vertx, "add", JsonObject.of("price", "text")));
      for (String how : List.of("service", "handler", "failed", "thrown")) {
        report.accept("failures", how + ": " + call(vertx, "fail", JsonObject.of("how", how)));
      }
      report.accept("the total after the failures", call(vertx, "add", JsonObject.of()));
      report.accept("an unknown action", call(vertx, "none", JsonObject.of()));
    } finally {
      await(borough.stop().eventually(vertx::close));
    }
  }

  /** A data object, whose JSON has another name than its getter. */
  public static final class Price {
    private final long cents;

    public Price(JsonObject json) {
      cents = json.getLong("unit_price");
    }

    public long getCents() {
      return cents;
    }

    public JsonObject toJson() {
      return JsonObject.of("unit_price", cents);
    }
  }

  public interface Till {
    Future<Price> add(Price price);

    Future<Void> fail(String how);
  }

  public static final class TillActor extends ServiceActor implements Till {
    private final Value<Long> total = declareValue("total", Long.class, 0L);

    @Override
    public Future<Price> add(Price price) {
      long sum = total.update(before -> before + (price == null ? 0 : price.getCents()));
      return Future.succeededFuture(new Price(JsonObject.of("unit_price", sum)));
    }

    @Override
    public Future<Void> fail(String how) {
      total.update(before -> before + 1);
      return switch (how) {
        case "service" -> Future.failedFuture(new ServiceException(7, "sold out"));
        case "handler" -> Future.failedFuture(new HandlerException(409, "CLOSED", "the till is closed"));
        case "failed" -> Future.failedFuture("no change");
        default -> throw new IllegalStateException("a fault");
      };
    }
  }

  /** Has the name and the dispatch that Vert.x's generator gives a handler. A program is compiled without it. */
  public static final class TillVertxProxyHandler extends ProxyHandler {
    private final Till service;

    public TillVertxProxyHandler(Vertx vertx, Till service) {
      this.service = service;
    }

    @Override
    public void handle(Message<JsonObject> message) {
      try {
        JsonObject json = message.body();
        String action = message.headers().get("action");
        Future<?> result = switch (action) {
          case "add" -> service.add(json.getJsonObject("price") != null ? new Price(json.getJsonObject("price")) : null)
              .map(price -> price != null ? price.toJson() : null);
          case "fail" -> service.fail((String) json.getValue("how"));
          default -> throw new IllegalStateException("Invalid action: " + action);
        };
        result.onSuccess(message::reply).onFailure(cause -> HelperUtils.manageFailure(message, cause, false));
      } catch (RuntimeException e) {
        message.reply(new ServiceException(500, e.getMessage()));
        throw e;
      }
    }
  }

  /** Sends the message of a generated proxy, and returns the body of the reply, or the class and code of a failure. */
  private static String call(Vertx vertx, String action, JsonObject arguments) throws Exception {
    DeliveryOptions options =
        new DeliveryOptions().setSendTimeout(60_000).addHeader("partition", "till/a").addHeader("action", action);
    try {
      return "" + await(vertx.eventBus().request("tills", arguments, options)).body();
    } catch (ReplyException failure) {
      return (failure instanceof ServiceException ? "ServiceException " : "ReplyException ") + failure.failureCode();
    }
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.await(2, TimeUnit.MINUTES);
  }
}
