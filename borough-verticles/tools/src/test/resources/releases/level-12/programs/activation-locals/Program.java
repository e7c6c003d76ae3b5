import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.spi.context.storage.ContextLocal;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiConsumer;

/** Turns find the locals of their activation, and wake-ups are sent with a header that an interceptor adds later. */
public final class Program {
  private static final ContextLocal<String> TENANT = ContextLocal.registerLocal(String.class);

  public static void run(String folder, BiConsumer<String, String> report) {
    Vertx vertx = Vertx.vertx();
    Set<String> seen = new ConcurrentSkipListSet<>();
    vertx.eventBus().addOutboundInterceptor(delivery -> vertx.runOnContext(later -> {
      delivery.message().headers().add("token", "t");
      delivery.next();
    })).addInboundInterceptor(delivery -> {
      if (delivery.body() == null) {
        seen.add((delivery.send() ? "sent with " : "published with ") + delivery.message().headers().get("token"));
      }
      delivery.next();
    });
    Borough borough = Borough.create(vertx,
        new BoroughOptions().setDataDir(folder).setShards(1).setTransport(Transport.BUS).setRequestTimeoutMs(60_000));
    try {
      borough.start().await();
      borough.deployActor("p", Tenant::new, new ActorOptions()).await();
      report.accept("first", borough.request("p", Payload.of(null)).await().body());
      report.accept("second", borough.request("p", Payload.of(null)).await().body());
      report.accept("wake-ups", seen.toString());
    } finally {
      borough.stop().await();
      vertx.close().await();
    }
  }

  static final class Tenant extends PartitionActor {
    @Override
    public Future<Void> activate(ReadTurn state) {
      TENANT.put(Vertx.currentContext(), "acme");
      return Future.succeededFuture();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture(Payload.of(String.valueOf(TENANT.get(Vertx.currentContext()))));
    }
  }
}
