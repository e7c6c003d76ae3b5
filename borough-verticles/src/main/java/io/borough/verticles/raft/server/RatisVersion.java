package io.borough.verticles.raft.server;

import io.borough.error.ErrorCode;
import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Properties;
import org.slf4j.Logger;

/**
 * Checks the version of Ratis that an application's build has chosen. Borough extends classes of Ratis that are not
 * its API, and relies on how they behave, so that another version may link and still lose its guarantees.
 *
 * <p>It loads no class of Ratis. Thread: any that may block.
 */
public final class RatisVersion {
  /** The versions in the root pom. */
  static final String RATIS = "3.3.1";
  static final String DEFAULT_METRICS = "3.3.0";
  static final String THIRD_PARTY = "1.1.2";

  /** The artifacts that have the version {@link #RATIS}. */
  static final List<String> ARTIFACTS = List.of("ratis-server", "ratis-server-api", "ratis-grpc",
      "ratis-common", "ratis-client", "ratis-proto", "ratis-metrics-api");

  private static final Logger LOG = EscapingLogger.of(RatisVersion.class);

  private RatisVersion() {}

  /**
   * Checks each jar of Ratis. Warns of another patch release.
   *
   * @throws io.borough.error.RejectedException {@code UNSUPPORTED} for another major or minor version
   */
  public static void check() {
    ARTIFACTS.forEach(artifact -> check(artifact, of(artifact), RATIS));
    check("ratis-metrics-default", of("ratis-metrics-default"), DEFAULT_METRICS);
    check("ratis-thirdparty-misc", of("ratis-thirdparty-misc"), THIRD_PARTY);
  }

  static void check(String artifact, String found, String tested) {
    if (found == null || found.equals(tested)) {
      return;
    }
    if (!found.startsWith(tested.substring(0, tested.lastIndexOf('.') + 1))) {
      throw ErrorCode.UNSUPPORTED.failure("the class path has " + artifact + " " + found + ", and Borough needs "
          + tested + ": let the application's build use that version of org.apache.ratis:" + artifact);
    }
    LOG.warn("The class path has {} {}, and Borough was tested with {}", artifact, found, tested);
  }

  /**
   * Returns the version of a jar by Maven's file in it, which also survives in a fat jar, whose manifest is the
   * application's. Returns null where that file was stripped.
   */
  static String of(String artifact) {
    String name = "/META-INF/maven/org.apache.ratis/" + artifact + "/pom.properties";
    try (InputStream file = RatisVersion.class.getResourceAsStream(name)) {
      Properties facts = new Properties();
      if (file != null) {
        facts.load(file);
      }
      return facts.getProperty("version");
    } catch (IOException e) {
      throw ErrorCode.UNSUPPORTED.failure("the version of " + artifact + " cannot be read: " + e, e);
    }
  }
}
