package io.borough.cluster;

import io.borough.Borough;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.SharedData;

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
    return new PartitionSharedData(vertx, borough, options);
  }

  /**
   * Undeploys the singletons, releases the locks and stops the timers. Maps and counters keep their contents.
   *
   * @return completes when that is done; closing again is no error
   */
  Future<Void> close();
}
