package io.borough.cluster.impl.lock;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.Json;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongFunction;

/** The singletons for which one shared data stands, each by a {@link Candidate}. Thread: any. */
public final class Singletons {
  private final Vertx vertx;
  private final Borough borough;
  private final Locks locks;
  private final Duration stopTimeout;
  private final Map<Candidate, Future<String>> candidates = new LinkedHashMap<>(); // guarded by this
  private boolean closed; // guarded by this

  /** Creates an empty set of singletons. */
  public Singletons(Vertx vertx, Borough borough, Locks locks, Duration stopTimeout) {
    this.vertx = vertx;
    this.borough = borough;
    this.locks = locks;
    this.stopTimeout = stopTimeout;
  }

  /** Does what {@link io.borough.cluster.BoroughSharedData#singleton(String, LongFunction, DeploymentOptions)} says. */
  public Future<String> add(String name, LongFunction<? extends Deployable> verticle, DeploymentOptions options) {
    if (name == null || verticle == null || options == null || options.getInstances() < 1) {
      return Future.failedFuture(ErrorCode.INVALID_ARGUMENT.failure(
          "the singleton " + Json.encode(name) + " needs a name, a verticle, and options with 1 or more instances"));
    }
    Candidate candidate =
        new Candidate(borough, locks, name, verticle, new DeploymentOptions(options), stopTimeout, this::forget);
    Promise<String> id = Promise.promise();
    synchronized (this) {
      if (closed) {
        return Future.failedFuture(Failures.metIn("the singleton " + Json.encode(name), Locks.stopped()));
      }
      candidates.put(candidate, id.future());
    }
    Future.succeededFuture().compose(now -> vertx.deployVerticle(candidate)).onFailure(cause -> forget(candidate))
        .onComplete(id);
    return LockLoop.onCaller(id.future());
  }

  private synchronized void forget(Candidate candidate) {
    candidates.remove(candidate);
  }

  /** Undeploys the singletons, and gives their locks back. Fails afterwards if one of them was cut off. */
  public Future<Void> close() {
    Map<Candidate, Future<String>> open;
    synchronized (this) {
      closed = true;
      open = new LinkedHashMap<>(candidates);
    }
    // An undeployment fails at once if another one is under way, so it alone would not wait for the verticle.
    Future<?> undeployed = Future.join(open.entrySet().stream().map(each -> each.getValue()
        .compose(id -> each.getKey().retire().eventually(() -> vertx.undeploy(id)))
        .recover(cause -> Claim.has(cause, ErrorCode.TIMEOUT) ? Future.failedFuture(cause) : Future.succeededFuture()))
        .toList());
    return LockLoop.onCaller(undeployed.mapEmpty());
  }
}
