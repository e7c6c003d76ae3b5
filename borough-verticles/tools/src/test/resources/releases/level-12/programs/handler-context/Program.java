import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.context.storage.ContextLocal;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/** Requests find what their verticle has put into its context, and interceptors see the messages of the node. */
public final class Program {
  private static final ContextLocal<String> TENANT = ContextLocal.registerLocal(String.class);

  public static void run(String folder, BiConsumer<String, String> report) {
    Vertx vertx = Vertx.vertx();
    AtomicBoolean seen = new AtomicBoolean();
    vertx.eventBus().addOutboundInterceptor(delivery -> {
      delivery.message().headers().add("token", "t");
      delivery.next();
    }).addInboundInterceptor(delivery -> {
      seen.compareAndSet(false, delivery.message().headers().contains("token"));
      delivery.next();
    });
    Borough borough = Borough.create(vertx,
        new BoroughOptions().setDataDir(folder).setShards(1).setTransport(Transport.BUS).setRequestTimeoutMs(60_000));
    try {
      borough.start().await();
      borough.deploy(Counter::new, new DeploymentOptions().setConfig(JsonObject.of("a", 1))).await();
      report.accept("first", borough.request("p", Payload.of(null)).await().body());
      report.accept("second", borough.request("p", Payload.of(null)).await().body());
      report.accept("intercepted", seen.toString());
    } finally {
      borough.stop().await();
      vertx.close().await();
    }
  }

  static final class Counter extends RequestVerticle {
    @Override
    public Future<?> start() {
      TENANT.put(context, "acme");
      context.put("count", 0);
      return Future.succeededFuture();
    }

    @Override
    protected Future<Payload> handle(Request request) {
      Context current = Vertx.currentContext();
      current.put("count", current.<Integer>get("count") + 1);
      return Future.succeededFuture(Payload.of(TENANT.get(current) + " " + context.get("count") + " "
          + current.config() + " " + current.deploymentID().equals(deploymentID())));
    }
  }
}
