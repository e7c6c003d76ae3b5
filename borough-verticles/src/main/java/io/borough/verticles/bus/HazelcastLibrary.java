package io.borough.verticles.bus;

import io.borough.error.ErrorCode;
import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import org.slf4j.Logger;

/** Finds out which Hazelcast is on the class path. An application whose nodes use sockets may exclude it. */
public final class HazelcastLibrary {
  /** The version that the root pom's Vert.x brings. */
  private static final String TESTED = "5.6.0";
  private static final String UNKNOWN = "of an unknown version";
  private static final Logger LOG = EscapingLogger.of(HazelcastLibrary.class);
  private static final boolean PRESENT = has("com/hazelcast/core/HazelcastInstance.class")
      && has("io/vertx/spi/cluster/hazelcast/HazelcastClusterManager.class");

  /** This node's version, for a message. */
  static final String VERSION = version();

  private HazelcastLibrary() {}

  private static boolean has(String classFile) {
    return HazelcastLibrary.class.getClassLoader().getResource(classFile) != null;
  }

  /** Returns whether Hazelcast and its cluster manager are on the class path. */
  public static boolean isPresent() {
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

  /** Warns of another minor version. It is not refused, because a cluster runs whose nodes all have it. */
  static void warnOfOtherVersion() {
    if (!VERSION.equals(UNKNOWN) && !VERSION.startsWith(TESTED.substring(0, TESTED.lastIndexOf('.') + 1))) {
      LOG.warn("The class path has Hazelcast {}, and Borough was tested with {}. Nodes of different minor versions"
          + " cannot join each other. With Spring Boot's parent set the Maven property hazelcast.version to {}, or set"
          + " transport to SOCKETS; either change needs all nodes stopped", VERSION, TESTED, TESTED);
    }
  }

  /** Reads Maven's file in the jar, which a fat jar may lack. */
  private static String version() {
    Properties facts = new Properties();
    try (InputStream file =
        HazelcastLibrary.class.getResourceAsStream("/META-INF/maven/com.hazelcast/hazelcast/pom.properties")) {
      if (file != null) {
        facts.load(file);
      }
    } catch (IOException e) {
      return UNKNOWN;
    }
    return facts.getProperty("version", UNKNOWN);
  }
}
