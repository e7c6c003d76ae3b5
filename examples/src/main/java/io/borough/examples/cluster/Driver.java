package io.borough.examples.cluster;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.PoolOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * What asks the nodes: a CLIENT node on the event bus, an HTTP client, and one event loop on which everything that is
 * counted happens, so that nothing needs a lock.
 *
 * <p>Thread: any but the event loop, unless a method says otherwise.
 */
final class Driver implements AutoCloseable {
  private static final long START_SECONDS = 60;
  private static final long CLOSE_SECONDS = 20;
  private static final long POLL_MS = 100;

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final Context context = vertx.getOrCreateContext();
  private final HttpClient http;
  private final Borough borough;
  private final String token;

  /**
   * A driver that was not started.
   *
   * @param base host:port of the nodes
   * @param connections how many each gateway is asked over
   * @param credentials what the nodes want to see
   */
  Driver(List<String> base, int connections, Credentials credentials) {
    HttpClientOptions keepAlive = new HttpClientOptions().setConnectTimeout(2_000)
        .setReadIdleTimeout(15) // a node that hangs; one that was not asked for a while must not seem to, so:
        .setKeepAliveTimeout(5);
    http = vertx.createHttpClient(credentials.http(keepAlive), new PoolOptions().setHttp1MaxSize(connections));
    token = credentials.token();
    if (token == null) {
      // snippet: client
      borough = Borough.create(new BoroughOptions().setRole(Role.CLIENT).setBase(base));
      // end
    } else {
      borough = Borough.create(
          new BoroughOptions().setRole(Role.CLIENT).setBase(base).setSecurity(credentials.client()));
    }
  }

  void start() {
    await("the CLIENT node", START_SECONDS, borough.start());
  }

  Vertx vertx() {
    return vertx;
  }

  Borough borough() {
    return borough;
  }

  Door bus() {
    return new BusDoor(borough, this);
  }

  Door gateway(NodeProcess node) {
    return new GatewayDoor(http, node.httpPort(), token);
  }

  /** A future of this event loop for one of another; any thread. */
  <T> Future<T> here(Future<T> other) {
    Promise<T> promise = Promise.promise();
    other.onComplete((value, cause) -> context.runOnContext(back -> promise.complete(value, cause)));
    return promise.future();
  }

  /** Runs a task on the event loop and waits for what it begins. */
  <T> T run(String what, long seconds, Supplier<Future<T>> task) {
    Promise<T> promise = Promise.promise();
    context.runOnContext(now -> task.get().onComplete(promise));
    return await(what, seconds, promise.future());
  }

  /** Waits on the event loop until a condition holds; a check that fails is made again. */
  void until(String what, long seconds, Supplier<Future<Boolean>> condition) {
    Promise<Void> met = Promise.promise();
    context.runOnContext(now -> poll(condition, met));
    try {
      await(what, seconds, met.future());
    } finally {
      met.tryComplete(); // ends the polling
    }
  }

  private void poll(Supplier<Future<Boolean>> condition, Promise<Void> met) {
    condition.get().otherwise(false).onSuccess(holds -> {
      if (holds) {
        met.tryComplete();
      } else if (!met.future().isComplete()) {
        vertx.setTimer(POLL_MS, later -> poll(condition, met));
      }
    });
  }

  private static <T> T await(String what, long seconds, Future<T> future) {
    try {
      return Patience.OF_MACHINE.await(future.toCompletionStage().toCompletableFuture(), Duration.ofSeconds(seconds));
    } catch (ExecutionException e) {
      throw new IllegalStateException(what, e.getCause());
    } catch (TimeoutException | InterruptedException e) {
      throw new IllegalStateException(what, e);
    }
  }

  @Override
  public void close() {
    try {
      await("stopping the CLIENT node", CLOSE_SECONDS, borough.stop());
    } finally {
      await("closing Vert.x", CLOSE_SECONDS, vertx.close());
    }
  }
}
