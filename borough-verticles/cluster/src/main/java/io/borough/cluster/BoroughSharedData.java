package io.borough.cluster;

import io.borough.Borough;
import io.borough.cluster.impl.ClockAndIds;
import io.borough.error.ErrorCode;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.SharedData;
import java.time.Duration;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Vert.x's {@link SharedData}, kept in partitions: its maps, counters and locks are durable and linearizable, and are
 * shared by all nodes and clients of a cluster that use the same namespace. The methods with {@code Local} in their
 * names are those of {@link Vertx#sharedData()}.
 *
 * <p>Futures complete on the caller's context. A failure is a {@link io.borough.error.BoroughException}, whose class
 * says what has happened: only after an {@link io.borough.error.UnknownOutcomeException} may a failed call have taken
 * effect, and then once.
 *
 * <p>Thread: any. Create one for each node, and share it between the verticles.
 */
public interface BoroughSharedData extends SharedData {
  /**
   * Creates shared data with the default options; does no I/O.
   *
   * @param vertx runs the timers and singletons; it may be another one than that of {@code borough}
   * @param borough a node or client, which the caller starts and stops
   * @return shared data, to be closed before {@code borough} stops
   */
  static BoroughSharedData create(Vertx vertx, Borough borough) {
    return create(vertx, borough, new SharedDataOptions());
  }

  /**
   * Creates shared data; does no I/O.
   *
   * @param vertx runs the timers and singletons; it may be another one than that of {@code borough}
   * @param borough a node or client, which the caller starts and stops
   * @param options copied
   * @return shared data, to be closed before {@code borough} stops
   */
  static BoroughSharedData create(Vertx vertx, Borough borough, SharedDataOptions options) {
    return new PartitionSharedData(vertx, borough, options, ClockAndIds.SYSTEM);
  }

  /**
   * Takes a lock: the one that {@link #getLock} takes by this name. Locks are neither fair nor reentrant. A lock is
   * held until it is released or lost, or this shared data is closed; undeploying the caller does not release it.
   *
   * <p>A {@link Future#timeout} or a timed {@code await} of the returned future itself gives up the wait when it
   * expires. Whoever else listens for the lock, then or later, still gets it.
   *
   * @param name any text
   * @param wait for how long to wait while another holds the lock; 0 or more. A last attempt follows that time
   * @return the lock. Fails with {@code UNAVAILABLE} when it is still held, with {@code STOPPED} after {@link
   *     #close()}, and otherwise as a write does. After a failure the caller holds nothing
   */
  Future<FencedLock> fencedLock(String name, Duration wait);

  /**
   * Takes a lock as {@link #fencedLock(String, Duration)} does, unless the caller gives up first.
   *
   * @param name any text
   * @param wait for how long to wait while another holds the lock; 0 or more
   * @param giveUp ends the wait when it completes in any way. It does not release a lock that the caller has got
   * @return the lock. Fails with {@code STOPPED} when the caller has given up, and the caller then holds nothing
   */
  default Future<FencedLock> fencedLock(String name, Duration wait, Future<?> giveUp) {
    Promise<FencedLock> result = Promise.promise();
    giveUp.onComplete(now -> result.tryFail(ErrorCode.STOPPED.failure("the wait for the lock was cancelled")));
    fencedLock(name, wait).onFailure(result::tryFail).onSuccess(lock -> {
      if (!result.tryComplete(lock)) {
        lock.release();
      }
    });
    return result.future();
  }

  /**
   * Runs a verticle on one node, as {@link #singleton(String, LongFunction, DeploymentOptions)} does.
   *
   * @param name any text
   * @param verticle makes a new verticle at each call
   * @return the deployment id of this node's candidacy
   */
  default Future<String> singleton(String name, Supplier<? extends Deployable> verticle) {
    return singleton(name, verticle, new DeploymentOptions());
  }

  /**
   * Runs a verticle on one node, as {@link #singleton(String, LongFunction, DeploymentOptions)} does.
   *
   * @param name any text
   * @param verticle makes a new verticle at each call
   * @param options of the verticle's deployments; copied
   * @return the deployment id of this node's candidacy
   */
  default Future<String> singleton(String name, Supplier<? extends Deployable> verticle, DeploymentOptions options) {
    return singleton(name, verticle == null ? null : token -> verticle.get(), options);
  }

  /**
   * Runs a verticle on one of the nodes that call this method with the same name. The verticle is deployed while its
   * node holds the singleton's lock. A paused node's verticle can overlap with its successor, so guard its writes by
   * {@link Fences}. In a restored cluster no verticle is deployed until the cluster is resumed.
   *
   * <p>The candidacy ends when its id is {@linkplain Vertx#undeploy undeployed}, and with the calling verticle, this
   * shared data or its Vert.x. The verticle then stops, and another node takes over at once. Otherwise, also after
   * {@link Borough#stop()} alone, another node takes over when the lease has ended.
   *
   * <p>The verticle and its descendants have the {@linkplain SharedDataOptions#setStopTimeout stop timeout} to stop,
   * and after a loss of the lock less than a tenth of the lease. Then their timers, consumers, servers and clients are
   * closed.
   *
   * <p>A deployment that fails gives the lock back, goes to the {@linkplain Vertx#exceptionHandler() exception handler}
   * of Vert.x, and is tried again after pauses that grow from 1 to 30 seconds.
   *
   * @param name any text; a lock of the same name is another one
   * @param verticle makes a new verticle at each call, from the {@linkplain FencedLock#token() token}; must not block
   * @param options of the verticle's deployments; copied
   * @return the deployment id of this node's candidacy, without waiting for the lock. Fails with {@code
   *     INVALID_ARGUMENT}, and with {@code STOPPED} after {@link #close()}
   */
  Future<String> singleton(String name, LongFunction<? extends Deployable> verticle, DeploymentOptions options);

  /**
   * Undeploys the singletons, releases the locks and stops the timers. Maps and counters keep their contents.
   *
   * @return completes when that is done; closing again is no error. Fails then with {@code TIMEOUT} if the {@linkplain
   *     SharedDataOptions#setStopTimeout stop timeout} has cut a singleton off
   */
  Future<@Nullable Void> close();
}
