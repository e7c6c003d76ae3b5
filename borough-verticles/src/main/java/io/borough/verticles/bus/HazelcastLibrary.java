package io.borough.verticles.bus;

import io.borough.error.ErrorCode;

/** Finds out whether Hazelcast is on the class path. An application whose nodes use sockets may exclude it. */
public final class HazelcastLibrary {
  private static final boolean PRESENT = has("com/hazelcast/core/HazelcastInstance.class")
      && has("io/vertx/spi/cluster/hazelcast/HazelcastClusterManager.class");

  private HazelcastLibrary() {}

  private static boolean has(String classFile) {
    return HazelcastLibrary.class.getClassLoader().getResource(classFile) != null;
  }

  static boolean isPresent() {
    return PRESENT;
  }

  /**
   * Checks that a node can create a clustered Vert.x. Call it before {@link OwnVertx} is used.
   *
   * @throws io.borough.error.RejectedException {@code PROVIDER_MISSING}
   */
  public static void require() {
    if (!PRESENT) {
      throw ErrorCode.PROVIDER_MISSING.failure("transport: a node that creates its own Vert.x needs Hazelcast for the"
          + " event bus, and io.vertx:vertx-hazelcast or com.hazelcast:hazelcast is not on the class path. Add them, or"
          + " set transport to SOCKETS on every node");
    }
  }
}
