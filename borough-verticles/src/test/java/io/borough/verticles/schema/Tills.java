package io.borough.verticles.schema;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.Value;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Versions of a small application. */
public final class Tills {
  private Tills() {}

  record Price(long cents) {}

  record Noted(long cents, String note) {}

  record Renamed(long priceCents) {}

  record RenamedAndNoted(long priceCents, String note) {}

  /** A service whose timer calls a method. */
  public interface Hold {
    Future<Void> hold();

    Future<Void> lapse();
  }

  /** The same service with that method renamed. */
  public interface Expiring {
    Future<Void> hold();

    Future<Void> expire();
  }

  /** Returns a version that stores a value, and counts its turns. */
  public static <T> Function<Borough, Future<?>> storing(String pattern, Class<T> type, T stored, AtomicInteger turns) {
    return storing(pattern, 0, type, stored, turns);
  }

  static <T> Function<Borough, Future<?>> storing(String pattern, int version, Class<T> type, T stored,
      AtomicInteger turns) {
    return node -> node.deployActor(pattern, () -> new PartitionActor() {
      private final Value<T> price = declareValue("price", type, null);

      @Override
      public Future<Payload> turn(Turn turn) {
        turns.incrementAndGet();
        price.set(stored);
        return Future.succeededFuture(Payload.of(type.getSimpleName()));
      }

      @Override
      public Future<Void> timer(Turn turn, Timer timer) {
        return turn(turn).mapEmpty();
      }
    }, new ActorOptions().setVersion(version));
  }

  /** Returns a version whose turns start a task that never ends, and which counts the attempts. */
  public static Function<Borough, Future<?>> charging(String task, AtomicInteger attempts) {
    return node -> Future.succeededFuture(node.task(task, new TaskOptions(), attempt -> {
      attempts.incrementAndGet();
      return Promise.<Payload>promise().future();
    }).turns("pay/*", turn -> {
      turn.startTask("payment", task, Payload.of(""));
      return Future.succeededFuture(Payload.of(""));
    }));
  }

  static final class HoldActor extends ServiceActor implements Hold {
    static Future<?> deploy(Borough node) {
      return node.deployService("hold/*", Hold.class, HoldActor::new, new ActorOptions());
    }

    @Override
    public Future<Void> hold() {
      turn().setTimer("end", Duration.ofDays(1), Hold.class, Hold::lapse);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> lapse() {
      return Future.succeededFuture();
    }
  }

  static final class ExpiringActor extends ServiceActor implements Expiring {
    static Future<?> deploy(Borough node) {
      return node.deployService("hold/*", Expiring.class, ExpiringActor::new, new ActorOptions());
    }

    @Override
    public Future<Void> hold() {
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> expire() {
      return Future.succeededFuture();
    }
  }
}
