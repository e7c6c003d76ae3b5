package io.borough.impl.node;

import com.fasterxml.jackson.core.json.PackageVersion;
import io.borough.error.ErrorCode;
import io.netty.channel.IoHandler;
import io.netty.util.Version;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Refuses libraries that are too old, which an application's build may bring. They would fail later, on some thread,
 * for a missing class or method.
 */
final class LibraryVersions {
  private static final Pattern MAJOR_AND_MINOR = Pattern.compile("(\\d{1,6})\\.(\\d{1,6})");
  private static final String NEEDED = "Borough needs Vert.x 5.1 or newer and Jackson 2.16 or a newer 2.x";
  /** The version in the root pom. */
  private static final String NETTY = "4.2.22.Final";

  private LibraryVersions() {}

  /**
   * Checks the class path.
   *
   * @throws io.borough.error.RejectedException {@code UNSUPPORTED} with the versions that are needed and found
   */
  static void check() {
    String vertx = vertxVersion();
    String jackson = jacksonVersion();
    if (isBelow(vertx, 5, 1) || jackson == null || isBelow(jackson, 2, 16)) {
      throw ErrorCode.UNSUPPORTED.failure(NEEDED + "; the class path has vertx-core " + vertx + " and "
          + (jackson == null ? "no jackson-core 2.x" : "jackson-core " + jackson));
    }
    if (!hasNetty42()) {
      Version found = Version.identify(Version.class.getClassLoader()).get("netty-transport");
      throw ErrorCode.UNSUPPORTED.failure("Vert.x needs Netty 4.2, and the class path has "
          + (found == null ? "an older one" : "netty-transport " + found.artifactVersion())
          + ". With Spring Boot's parent set the Maven property netty.version to " + NETTY
          + "; otherwise import that version of io.netty:netty-bom before other BOMs");
    }
  }

  /** Goes by a class that is new in 4.2: in a fat jar the files with versions may be those of the Netty in Ratis. */
  private static boolean hasNetty42() {
    try {
      return IoHandler.class.isInterface();
    } catch (NoClassDefFoundError e) {
      return false;
    }
  }

  /** A version that cannot be read passes: a repackaged jar may lack it. */
  private static boolean isBelow(String version, int major, int minor) {
    Matcher numbers = MAJOR_AND_MINOR.matcher(version);
    if (!numbers.lookingAt()) {
      return false;
    }
    int found = Integer.parseInt(numbers.group(1));
    return found < major || found == major && Integer.parseInt(numbers.group(2)) < minor;
  }

  private static String vertxVersion() {
    try (InputStream file = Vertx.class.getResourceAsStream("/META-INF/vertx/vertx-version.txt")) {
      return file == null ? "unknown" : new String(file.readAllBytes(), StandardCharsets.UTF_8).trim();
    } catch (IOException e) {
      return "unknown";
    }
  }

  private static String jacksonVersion() {
    try {
      return PackageVersion.VERSION.toString();
    } catch (NoClassDefFoundError e) {
      return null;
    }
  }
}
