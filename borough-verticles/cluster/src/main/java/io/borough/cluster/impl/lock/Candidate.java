package io.borough.cluster.impl.lock;

import io.borough.cluster.FencedLock;
import io.borough.error.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.VertxException;
import io.vertx.core.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Stands for one singleton, in rounds: waits for its lock, deploys the application's verticle as a child, and gives the
 * lock back when that verticle has stopped.
 *
 * <p>It is a verticle so that it ends with the verticle that has made it, and with its Vert.x, which undeploys it while
 * the node still runs. Thread: its event loop.
 */
final class Candidate extends VerticleBase {
  private static final long FIRST_PAUSE_MS = 1_000; // in which another node takes the lock
  private static final long LONGEST_PAUSE_MS = 30_000;

  private final Locks locks;
  private final String name;
  private final LongFunction<? extends Deployable> verticle;
  private final DeploymentOptions options;
  private final Consumer<Candidate> onRetired;
  private Future<Void> round = Future.succeededFuture();
  private Promise<Void> ending = Promise.promise(); // completes when the present round is to end
  private long pauseMs = FIRST_PAUSE_MS;
  private boolean retired;

  Candidate(Locks locks, String name, LongFunction<? extends Deployable> verticle, DeploymentOptions options,
      Consumer<Candidate> onRetired) {
    this.locks = locks;
    this.name = name;
    this.verticle = verticle;
    this.options = options;
    this.onRetired = onRetired;
  }

  @Override
  public Future<?> start() {
    stand();
    return Future.succeededFuture();
  }

  @Override
  public Future<?> stop() {
    return retire();
  }

  /** Ends the present round, and begins no other. Thread: any. */
  Future<Void> retire() {
    Promise<Void> done = Promise.promise();
    context.runOnContext(now -> {
      retired = true;
      ending.tryComplete();
      round.onComplete(ended -> {
        onRetired.accept(this);
        done.complete();
      });
    });
    return done.future();
  }

  private void stand() {
    if (retired) {
      return;
    }
    ending = Promise.promise();
    round = locks.acquire("singleton", name, Locks.FOR_EVER_MS, ending.future())
        .compose(lock -> Future.succeededFuture().compose(now -> serve(lock)).eventually(lock::unlock),
            cause -> isNodeDown(cause) ? Future.succeededFuture() : Future.failedFuture(cause));
    round.onComplete(ended -> {
      if (retired) {
        return;
      }
      vertx.setTimer(ended.failed() ? pauseMs : FIRST_PAUSE_MS, id -> stand());
      if (ended.failed()) {
        report("is not deployed here, and is tried again in " + pauseMs + " ms", ended.cause());
        pauseMs = Math.min(LONGEST_PAUSE_MS, 2 * pauseMs);
      }
    });
  }

  private static boolean isNodeDown(Throwable cause) {
    return Claim.has(cause, ErrorCode.NOT_STARTED) || Claim.has(cause, ErrorCode.STOPPED);
  }

  /** Runs the application's verticle until the round is to end. Completes when all its instances have stopped. */
  private Future<Void> serve(FencedLock lock) {
    Promise<Void> end = ending;
    if (retired || !lock.isHeld()) {
      return Future.succeededFuture();
    }
    lock.lost().onSuccess(lost -> end.tryComplete());
    List<Future<Void>> stopped = new ArrayList<>();
    return vertx.deployVerticle(() -> {
      Instance instance = new Instance(Objects.requireNonNull(verticle.apply(lock.token()), "the verticle"), end);
      stopped.add(instance.stopped.future());
      return instance;
    }, options).compose(id -> {
      pauseMs = FIRST_PAUSE_MS;
      return end.future().compose(now -> undeploy(id)).compose(undeployed -> Future.join(stopped)).mapEmpty();
    });
  }

  private Future<Void> undeploy(String id) {
    return vertx.undeploy(id).otherwise(cause -> {
      if (!(cause instanceof IllegalStateException)) { // which says that somebody else has begun to undeploy it
        report("has not stopped cleanly", cause);
      }
      return null;
    });
  }

  /** Passes a failure to the exception handler of Vert.x, which logs it by default. */
  private void report(String what, Throwable cause) {
    context.runOnContext(now -> {
      throw new VertxException("the singleton " + Json.encode(name) + " " + what, cause, true);
    });
  }

  /** An instance of the application's verticle, which ends the round when it stops, whoever has undeployed it. */
  private final class Instance implements Deployable {
    private final Deployable application;
    private final Promise<Void> end;
    private final Promise<Void> stopped = Promise.promise();

    Instance(Deployable application, Promise<Void> end) {
      this.application = application;
      this.end = end;
    }

    @Override
    public Future<?> deploy(Context own) throws Exception {
      return application.deploy(own);
    }

    /** Never fails, because Vert.x does not stop the parents of a verticle whose stop has failed. */
    @Override
    public Future<?> undeploy(Context own) {
      Future<?> stopping;
      try {
        stopping = Objects.requireNonNull(application.undeploy(own), "the future of stop()");
      } catch (Throwable e) { // also an Error of the application, which must not keep the lock held
        stopping = Future.failedFuture(e);
      }
      return stopping.onFailure(cause -> report("has not stopped cleanly", cause)).otherwiseEmpty()
          .onComplete(ended -> context.runOnContext(now -> {
            end.tryComplete();
            stopped.complete();
          }));
    }
  }
}
