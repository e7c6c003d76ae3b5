package io.borough.junit5;

import io.borough.Borough;
import io.borough.Internal;
import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.borough.options.RequestOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;

/** An honest service with state, timers and messages. */
public interface Counter {
  Future<Long> add(long amount);

  @Internal
  Future<Long> refund(long amount);

  Future<Void> addAfter(Duration delay, long amount);

  Future<Void> addEvery(Duration period);

  Future<Void> sendAfter(Duration delay, String to, long amount);

  /** Passes a message on through so many further partitions, and then adds 1 in the last. */
  Future<Void> relay(int hops);

  /** Fails before a time, and adds 1 from then on. */
  Future<Void> addFrom(Instant time);

  Future<Void> sendAddFrom(String to, Instant time);

  @Shared
  Future<Long> count();

  @Shared
  Future<Instant> now();

  static Future<String> deploy(Borough node) {
    return node.deployService("counter/*", Counter.class, Actor::new, new DeploymentOptions());
  }

  static Counter of(Borough borough, String name) {
    return borough.service(Counter.class, "counter/" + name, new RequestOptions().setTimeoutMs(60_000));
  }

  final class Actor extends ServiceActor implements Counter {
    private final Value<Long> count = declareValue("count", Long.class, 0L);

    @Override
    public Future<Long> add(long amount) {
      if (amount < 0) {
        throw new HandlerException(400, "NEGATIVE", "a counter only grows");
      }
      return Future.succeededFuture(count.update(former -> former + amount));
    }

    @Override
    public Future<Long> refund(long amount) {
      return add(amount);
    }

    @Override
    public Future<Void> addAfter(Duration delay, long amount) {
      turn().setTimer("add-" + amount, delay, Counter.class, me -> me.add(amount));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> addEvery(Duration period) {
      turn().setPeriodic("tick", period, Counter.class, me -> me.add(1));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> sendAfter(Duration delay, String to, long amount) {
      turn().sendAfter(delay, Counter.class, to, other -> other.add(amount))
          .onRefusal(Counter.class, me -> me.refund(1_000));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> relay(int hops) {
      if (hops == 0) {
        return add(1).mapEmpty();
      }
      turn().send(Counter.class, "counter/hop-" + (hops - 1), next -> next.relay(hops - 1));
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> addFrom(Instant time) {
      return turn().now().isBefore(time) ? Future.failedFuture("it is too early") : add(1).mapEmpty();
    }

    @Override
    public Future<Void> sendAddFrom(String to, Instant time) {
      turn().send(Counter.class, to, other -> other.addFrom(time));
      return Future.succeededFuture();
    }

    @Override
    public Future<Long> count() {
      return Future.succeededFuture(count.get());
    }

    @Override
    public Future<Instant> now() {
      return Future.succeededFuture(state().now());
    }
  }
}
