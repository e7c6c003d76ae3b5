import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.BoroughOptions;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.function.BiConsumer;

/** A handler with its own init, start and pattern, which Vert.x deploys as a plain verticle too. */
public class Program {
  static final class Handler extends RequestVerticle {
    @Override
    public void init(Vertx vertx, Context context) {
      super.init(vertx, context);
    }

    @Override
    public Future<?> start() throws Exception {
      return super.start();
    }

    String pattern() {
      return config().getString("pattern");
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(Payload.of(pattern()));
    }
  }

  public static void run(String folder, BiConsumer<String, String> report) {
    Vertx vertx = Vertx.vertx();
    try {
      vertx.deployVerticle(new Handler(), with("plain/*")).await();
      report.accept("deployments without a node", Integer.toString(vertx.deploymentIDs().size()));
      Borough node =
          Borough.create(vertx, new BoroughOptions().setDataDir(folder).setShards(1).setRequestTimeoutMs(30_000));
      node.start(() -> node.deploy(Handler::new, with("of-node/*"))).await();
      vertx.deployVerticle(new Handler(), with("plain/*")).await();
      for (int i = 0; i < 3; i++) {
        report.accept("answer " + i, node.request("plain/a", Payload.of("?")).await().<String>body());
      }
    } finally {
      vertx.close().await();
    }
  }

  private static DeploymentOptions with(String pattern) {
    return new DeploymentOptions().setConfig(JsonObject.of("pattern", pattern));
  }
}
