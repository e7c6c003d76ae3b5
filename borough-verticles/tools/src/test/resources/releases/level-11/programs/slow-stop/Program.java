import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.cluster.BoroughSharedData;
import io.borough.cluster.SharedDataOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/** Handlers and a singleton flush 20 items in 20 seconds when they stop. A parent stops after its child. */
public final class Program {
  private static final Map<String, Integer> FLUSHED = new ConcurrentHashMap<>();

  public static void run(String folder, BiConsumer<String, String> report) throws Exception {
    Vertx vertx = Vertx.vertx();
    Vertx ofSingleton = Vertx.vertx();
    Borough own = Borough.create(options(folder + "/own"));
    Borough embedded = Borough.create(vertx, options(folder + "/embedded"));
    Borough locks = Borough.create(ofSingleton, options(folder + "/locks"));
    try {
      own.start(() -> own.deploy(() -> new Flushing("a handler at stop()"), new DeploymentOptions())).await();
      embedded.start(() -> embedded.deploy(() -> new Flushing("a handler at Vertx.close()"), new DeploymentOptions()))
          .await();
      locks.start().await();
      BoroughSharedData shared = BoroughSharedData.create(ofSingleton, locks,
          new SharedDataOptions().setLease(Duration.ofHours(1)));
      Promise<Void> single = Promise.promise();
      Promise<Void> parent = Promise.promise();
      shared.singleton("job", () -> new Job("a singleton", single)).await();
      shared.singleton("parent", () -> new Parent(parent)).await();
      Future.all(single.future(), parent.future()).await();
      List.of(own.stop(), vertx.close(), shared.close()).forEach(stop -> stop.await());
      FLUSHED.forEach((who, items) -> report.accept("flushed", who + ": " + items));
    } finally {
      List.of(own.stop(), vertx.close(), ofSingleton.close()).forEach(stop -> stop.await());
    }
  }

  private static Future<Void> flush(Vertx vertx, String who) {
    Promise<Void> done = Promise.promise();
    vertx.setPeriodic(1_000, timer -> {
      if (FLUSHED.merge(who, 1, Integer::sum) == 20) {
        vertx.cancelTimer(timer);
        done.complete();
      }
    });
    return done.future();
  }

  static final class Flushing extends RequestVerticle {
    private final String who;

    Flushing(String who) {
      this.who = who;
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture();
    }

    @Override
    public Future<?> stop() {
      return flush(vertx, who);
    }
  }

  static final class Job extends VerticleBase {
    private final String who;
    private final Promise<Void> started;

    Job(String who, Promise<Void> started) {
      this.who = who;
      this.started = started;
    }

    @Override
    public Future<?> start() {
      return Future.succeededFuture(started.tryComplete());
    }

    @Override
    public Future<?> stop() {
      return flush(vertx, who);
    }
  }

  static final class Parent extends VerticleBase {
    private final Promise<Void> started;

    Parent(Promise<Void> started) {
      this.started = started;
    }

    @Override
    public Future<?> start() {
      return vertx.deployVerticle(new Job("a child", Promise.promise())).onSuccess(id -> started.tryComplete());
    }

    @Override
    public Future<?> stop() {
      return Future.succeededFuture(FLUSHED.put("a child before its parent stops", FLUSHED.get("a child")));
    }
  }

  private static BoroughOptions options(String folder) {
    return new BoroughOptions().setDataDir(folder).setShards(1).setTransport(Transport.SOCKETS)
        .setRequestTimeoutMs(60_000);
  }
}
