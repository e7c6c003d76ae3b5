import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.ExposedAddress;
import io.borough.PartitionSender;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Vert.x deploys a node and a handler, which an exposed address and a sender reach. */
public final class Program {
  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    BoroughOptions options = new BoroughOptions().setDataDir(Path.of(folder, "node").toString()).setShards(1)
        .setTransport(Transport.SOCKETS).setRequestTimeoutMs(60_000);
    Vertx vertx = Vertx.vertx();
    try {
      String node = await(vertx.deployVerticle(new BoroughVerticle(options) {
        @Override
        protected Future<?> deployments(Borough borough) {
          return Future.all(vertx.deployVerticle(new Echo()),
              borough.deployService("text/*", Text.class, TextActor::new, new ActorOptions()));
        }
      }));
      Borough borough = Borough.shared(vertx);
      ExposedAddress echo = await(borough.expose("echo", "echo/*"));
      for (Object body : List.of("text", 7L, true, 1.5, JsonObject.of("a", 1))) {
        report.accept("bodies", ask(vertx, "echo", body, to("echo/a")));
      }
      report.accept("another pattern", ask(vertx, "echo", "text", to("text/a")));
      report.accept("a reserved header", ask(vertx, "echo", "text", to("echo/a").addHeader("borough-read", "true")));
      await(echo.close());
      report.accept("a closed address", ask(vertx, "echo", "text", to("echo/a")));

      await(borough.expose("texts", "text/*", new BusOptions().setSequential(true)));
      DeliveryOptions add = to("text/a").addHeader("action", "add");
      List.of("a", "b", "c").forEach(letter -> vertx.eventBus().send("texts", letter, add));
      report.accept("after sends", ask(vertx, "texts", "d", add));
      report.accept("a refusal", ask(vertx, "texts", "!", add));
      report.accept("an unknown action", ask(vertx, "texts", "d", to("text/a").addHeader("action", "none")));

      PartitionSender<String> sender =
          borough.<String>sender("text/a", patient()).deliveryOptions(new DeliveryOptions().addHeader("action", "add"));
      List.of("e", "f", "!").forEach(sender::write);
      report.accept("a write after a refused one", outcome(sender.write("g")));
      report.accept("after the sender", ask(vertx, "texts", "h", add));
      await(vertx.undeploy(node));
      report.accept("after the undeployment", outcome(borough.request("echo/a", Payload.of("text"))));
    } finally {
      await(vertx.close());
    }
  }

  public static final class Echo extends RequestVerticle {
    public Echo() {
      super("echo/*");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(Payload.of(request.payload().<Object>body()));
    }
  }

  public interface Text {
    String add(String letter);
  }

  public static final class TextActor extends ServiceActor implements Text {
    private final Value<String> text = declareValue("text", String.class, "");

    @Override
    public String add(String letter) {
      if (letter.equals("!")) {
        throw new HandlerException(422, "NO_LETTER", "not a letter");
      }
      return text.update(old -> old + letter);
    }
  }

  private static DeliveryOptions to(String partition) {
    return new DeliveryOptions().setSendTimeout(60_000).addHeader("partition", partition).addHeader("timeoutMs", "1m");
  }

  private static String ask(Vertx vertx, String address, Object body, DeliveryOptions options) throws Exception {
    try {
      Object reply = await(vertx.eventBus().request(address, body, options)).body();
      return reply.getClass().getSimpleName() + " " + reply;
    } catch (ReplyException failure) {
      return failure.failureType() + " " + failure.failureCode();
    }
  }

  private static RequestOptions patient() {
    return new RequestOptions().setTimeoutMs(60_000);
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
