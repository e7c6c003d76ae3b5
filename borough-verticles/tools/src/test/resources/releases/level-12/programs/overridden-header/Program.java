import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryOptions;
import java.util.List;
import java.util.function.BiConsumer;

/** A caller passes untrusted headers on, and overrides one of them by addHeader. */
public final class Program {
  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    Vertx vertx = Vertx.vertx();
    Borough borough = Borough.create(vertx, new BoroughOptions().setDataDir(folder + "/data").setShards(1)
        .setClusterName("headers").setTransport(Transport.SOCKETS));
    try {
      borough.start().await();
      borough.requestHandler(request -> Future.succeededFuture(Payload.of(shown(request.payload().headers()))));
      borough.deployActor("relay/*", Relay::new, new ActorOptions()).await();
      RequestOptions options = patient().addHeader("User", "forged").addHeader("user", "ann");
      for (String partition : List.of("handler", "relay/payload", "relay/options")) {
        report.accept(partition, borough.request(partition, Payload.of(""), options).await().body());
      }
      report.accept("bus", vertx.eventBus().<String>request("borough.headers", "", new DeliveryOptions()
          .addHeader("partition", "handler").addHeader("timeoutMs", "30000")
          .addHeader("User", "forged").addHeader("user", "ann")).await().body());

      Payload own = Payload.of("");
      own.headers().add("user", "first").add("user", "second");
      report.accept("of-the-payload", borough.request("handler", own, patient()).await().body());

      borough.interceptOutgoing((call, next) -> next.proceed());
      borough.interceptIncoming((call, next) -> {
        call.passOn("user");
        return next.proceed();
      });
      report.accept("passed-on", borough.request("relay/nothing", Payload.of(""), options).await().body());
    } finally {
      borough.stop().await();
      vertx.close().await();
    }
  }

  private static RequestOptions patient() {
    return new RequestOptions().setTimeoutMs(60_000);
  }

  private static String shown(MultiMap headers) {
    return headers.get("user") + ", in a copy " + MultiMap.caseInsensitiveMultiMap().addAll(headers).get("user")
        + ", forged " + headers.contains("user", "forged", false) + ", names " + headers.names().size();
  }

  private static final class Relay extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return turn.request("handler", turn.partition().endsWith("payload") ? turn.payload() : Payload.of(""),
          turn.partition().endsWith("options") ? patient().setHeaders(turn.payload().headers()) : patient());
    }
  }
}
