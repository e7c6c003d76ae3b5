package io.borough.verticles.bus;

import io.borough.error.ErrorCode;
import java.util.Arrays;

/** Finds out which Hazelcast is on the class path. An application whose nodes use sockets may exclude it. */
public final class HazelcastLibrary {
  /** The version in the root pom. Those before 5.7 have CVE-2026-107725 and CVE-2026-107726. */
  private static final String TESTED = "5.7.0";
  private static final boolean PRESENT = has("com/hazelcast/core/HazelcastInstance.class")
      && has("io/vertx/spi/cluster/hazelcast/HazelcastClusterManager.class");

  private HazelcastLibrary() {}

  private static boolean has(String classFile) {
    return HazelcastLibrary.class.getClassLoader().getResource(classFile) != null;
  }

  /** Returns whether Hazelcast and its cluster manager are on the class path. */
  public static boolean isPresent() {
    return PRESENT;
  }

  /**
   * Checks that Borough can build a clustered Vert.x. Call it before a class that imports Hazelcast is used.
   *
   * @throws io.borough.error.RejectedException {@code PROVIDER_MISSING}; {@code UNSUPPORTED} for a version before 5.7
   */
  public static void require() {
    if (!PRESENT) {
      throw ErrorCode.PROVIDER_MISSING.failure("transport: the clustered event bus needs Hazelcast, and"
          + " io.vertx:vertx-hazelcast or com.hazelcast:hazelcast is not on the class path. Add them, or set transport"
          + " to SOCKETS on every node");
    }
    if (Arrays.compare(majorAndMinor(version()), majorAndMinor(TESTED)) < 0) {
      throw ErrorCode.UNSUPPORTED.failure("the class path has Hazelcast " + version() + ", which lets anybody who"
          + " reaches its port run code in this process. Use com.hazelcast:hazelcast " + TESTED + " (with Spring Boot's"
          + " parent, set the Maven property hazelcast.version), or set transport to SOCKETS on every node");
    }
  }

  private static int[] majorAndMinor(String version) {
    return Arrays.stream(version.split("\\D")).limit(2).mapToInt(Integer::parseInt).toArray();
  }

  /** Returns the version, which is read by reflection because the compiler would copy the constant. */
  static String version() {
    try {
      return (String) Class.forName("com.hazelcast.instance.GeneratedBuildProperties").getField("VERSION").get(null);
    } catch (ReflectiveOperationException e) {
      throw ErrorCode.UNSUPPORTED.failure("the version of Hazelcast cannot be read: " + e, e);
    }
  }
}
