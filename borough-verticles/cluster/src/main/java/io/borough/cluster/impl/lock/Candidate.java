package io.borough.cluster.impl.lock;

import io.borough.Borough;
import io.borough.cluster.FencedLock;
import io.borough.cluster.impl.CallWarnings;
import io.borough.cluster.impl.Deployed;
import io.borough.error.ErrorCode;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.VertxException;
import io.vertx.core.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Stands for one singleton, in rounds: waits for its lock, deploys the application's verticle, and gives the lock back
 * when a {@link Teardown} has ended that verticle.
 *
 * <p>It is a verticle so that it ends with the verticle that has made it, and with its Vert.x, which undeploys it while
 * the node still runs. Thread: its event loop.
 */
final class Candidate extends VerticleBase {
  private static final long FIRST_PAUSE_MS = 1_000; // in which another node takes the lock
  private static final long LONGEST_PAUSE_MS = 30_000;
  private static final long WARN_MS = 15_000; // after which a stop that has not ended is logged
  private static final long LOOKOUT_MS = 7_500;

  private final Borough borough;
  private final Locks locks;
  private final String name;
  private final LongFunction<? extends Deployable> verticle;
  private final DeploymentOptions options;
  private final long stopMs;
  private final long lostMs;
  private final Consumer<Candidate> onRetired;
  private final CallWarnings log = new CallWarnings();
  private Future<Void> round = Future.succeededFuture();
  private Promise<Void> ending = Promise.promise(); // completes when the present round is to end
  private long pauseMs = FIRST_PAUSE_MS;
  private boolean retired;
  private boolean cutOff; // whether the verticle of the last round has not stopped in time

  Candidate(Borough borough, Locks locks, String name, LongFunction<? extends Deployable> verticle,
      DeploymentOptions options, Duration stopTimeout, Consumer<Candidate> onRetired) {
    this.borough = borough;
    this.locks = locks;
    this.name = name;
    this.verticle = verticle;
    this.options = options;
    this.stopMs = stopTimeout.toMillis();
    this.lostMs = HeldLock.stoppingMs(locks.lease().toMillis());
    this.onRetired = onRetired;
  }

  @Override
  public Future<?> start() {
    stand();
    return Future.succeededFuture();
  }

  @Override
  public Future<?> stop() {
    return retire().otherwiseEmpty(); // Vert.x would not stop the parent of a verticle whose stop has failed
  }

  /** Ends the present round, and begins no other. Fails if that has cut the verticle off. Thread: any. */
  Future<Void> retire() {
    Promise<Void> done = Promise.promise();
    context.runOnContext(now -> {
      retired = true;
      ending.tryComplete();
      round.onComplete(ended -> {
        onRetired.accept(this);
        done.complete(null, !cutOff ? null : ErrorCode.TIMEOUT.failure(
            "the singleton " + Json.encode(name) + " has not stopped in time, and was cut off"));
      });
    });
    return done.future();
  }

  private void stand() {
    if (retired) {
      return;
    }
    ending = Promise.promise();
    round = locks.acquire("singleton", name, Locks.FOR_EVER_MS, ending.future(), () -> false)
        .compose(lock -> serveUnlessResting(lock).eventually(lock::unlock),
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

  /** In a restored cluster each round ends at once, until the cluster is resumed. A lock's holder knows the ring. */
  private Future<Void> serveUnlessResting(FencedLock lock) {
    return borough.ring().compose(ring -> ring.resting() ? Future.succeededFuture() : serve(lock),
        cause -> isNodeDown(cause) ? Future.succeededFuture() : Future.failedFuture(cause));
  }

  /** Runs the application's verticle until the round is to end. Completes when it and its descendants have ended. */
  private Future<Void> serve(FencedLock lock) {
    Promise<Void> end = ending;
    if (retired || !lock.isHeld()) {
      return Future.succeededFuture();
    }
    List<Instance> instances = new ArrayList<>();
    return vertx.deployVerticle(() -> {
      instances.add(new Instance(lock.token(), end));
      return instances.get(instances.size() - 1);
    }, options).compose(id -> {
      Deployed root = Deployed.of(instances.get(0).own);
      Deployed.of(context).takeChild(root); // Vert.x would otherwise stop the candidate only after a clean stop of it
      boolean wanted = !retired && lock.isHeld();
      Future<?> started = Future.join(instances.stream().map(each -> each.begin(wanted)).toList())
          .onSuccess(all -> context.runOnContext(now -> pauseMs = FIRST_PAUSE_MS));
      Teardown teardown = new Teardown(vertx, root, started, this::report);
      lock.lost().onSuccess(lost -> teardown.endWithin(lostMs));
      end.future().onComplete(now -> {
        teardown.endWithin(stopMs);
        context.runOnContext(begun -> warnIfSlow(teardown));
      });
      return LockLoop.onCaller(teardown.ended()).andThen(inTime -> cutOff = retired && !inTime.result());
    }).compose(ended -> instances.stream().map(each -> each.started.future()).filter(Future::failed).findFirst()
        .orElseGet(Future::succeededFuture));
  }

  private void warnIfSlow(Teardown teardown) {
    if (stopMs > WARN_MS && !teardown.ended().isComplete()) {
      long timer = vertx.setTimer(WARN_MS, due -> log.warn("The singleton " + Json.encode(name),
          "has not stopped yet, and keeps its lock for up to " + stopMs + " ms; see SharedDataOptions.setStopTimeout"));
      teardown.ended().onComplete(ended -> vertx.cancelTimer(timer));
    }
  }

  /** Passes a failure to the exception handler of Vert.x, which logs it by default. */
  private void report(String what, Throwable cause) {
    context.runOnContext(now -> {
      throw new VertxException("the singleton " + Json.encode(name) + " " + what, cause, true);
    });
  }

  /**
   * An instance of the application's verticle, which ends the round when its start fails or its stop begins, whoever
   * has undeployed it. To Vert.x it has started at once, so that only the {@link Teardown} ever waits for its code.
   */
  private final class Instance implements Deployable {
    private final long token;
    private final Promise<Void> end;
    private final Promise<Void> started = Promise.promise();
    private final AtomicBoolean untouched = new AtomicBoolean(true); // until it is begun or undeployed
    private volatile Context own;
    private volatile Deployable application; // null until it is made

    Instance(long token, Promise<Void> end) {
      this.token = token;
      this.end = end;
    }

    @Override
    public Future<?> deploy(Context given) {
      own = given;
      return vertx.deployVerticle(new Lookout(end, Math.min(stopMs / 2, LOOKOUT_MS)));
    }

    /** Makes and starts the verticle on its own context, to which the timers of its constructor then belong. */
    Future<Void> begin(boolean wanted) {
      if (!wanted || !untouched.getAndSet(false)) {
        started.complete();
        return started.future();
      }
      own.runOnContext(now -> guarded("start()", () -> {
        synchronized (Candidate.this) { // the function need not be thread-safe
          application = Objects.requireNonNull(verticle.apply(token), "the verticle");
        }
        return application.deploy(own);
      }).onComplete(started));
      return started.future().onFailure(cause -> end.tryComplete());
    }

    /** Stops the verticle when its start has succeeded, also if that is after the round's end. */
    @Override
    public Future<?> undeploy(Context given) {
      end.tryComplete();
      return untouched.getAndSet(false) ? Future.succeededFuture() : LockLoop.onCaller(started.future())
          .compose(running -> guarded("stop()", () -> application.undeploy(own))
              .onFailure(cause -> report("has not stopped cleanly", cause)))
          .otherwiseEmpty();
    }
  }

  /**
   * A child of an {@link Instance}, by which the round ends when another undeploys that. Vert.x begins with all
   * children, and never comes to the instance if one of them does not stop. It gets some time, since its caller would
   * fail if the {@link Teardown} came first.
   */
  private record Lookout(Promise<Void> end, long patienceMs) implements Deployable {
    @Override
    public Future<?> deploy(Context own) {
      return Future.succeededFuture();
    }

    @Override
    public Future<?> undeploy(Context own) {
      end.future().timeout(patienceMs, TimeUnit.MILLISECONDS).onFailure(late -> end.tryComplete());
      return Future.succeededFuture();
    }
  }

  private static Future<Void> guarded(String method, Callable<Future<?>> code) {
    try {
      return Objects.requireNonNull(code.call(), "the future of " + method).mapEmpty();
    } catch (Throwable e) { // also an Error of the application, which must not keep the lock held
      return Future.failedFuture(e);
    }
  }
}
