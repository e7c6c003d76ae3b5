package io.borough.impl.node;

import static java.util.Map.entry;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.reflect.PrivateFields;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the remedy where the JVM's modules keep a node from running: the runtime lacks a module of the JDK, or Vert.x
 * is on the module path and hides its packages. It refuses only what is certain to fail. Thread: any.
 */
public final class JvmModules {
  private static final EscapingLog LOG = new EscapingLog(JvmModules.class);
  private static final Module VERTX = Vertx.class.getModule();
  private static final int MAX_CAUSES = 16;

  /** A class of each of Borough's jars, and the packages below io.vertx.core into which that jar reaches. */
  private static final List<Map.Entry<String, List<String>>> PACKAGES_OF_VERTX = List.of(
      entry("io.borough.Borough",
          List.of("impl", "impl.future", "net.impl", "eventbus.impl", "eventbus.impl.clustered")),
      entry("io.borough.verticles.NodeProvider", List.of("impl.transports")),
      entry("io.borough.cluster.Fences", List.of("impl.future", "impl.deployment", "internal", "buffer.impl")));

  /** The modules that Borough or its libraries use, with the beginnings of their classes' names. */
  private static final List<Map.Entry<String, List<String>>> MODULES_OF_JDK = List.of(
      entry("java.desktop", List.of("java.beans.")),
      entry("java.logging", List.of("java.util.logging.")),
      entry("java.naming", List.of("javax.naming.")),
      entry("java.net.http", List.of("java.net.http.")),
      entry("java.scripting", List.of("javax.script.")),
      entry("java.sql", List.of("java.sql.", "javax.sql.")),
      entry("java.transaction.xa", List.of("javax.transaction.xa.")),
      entry("java.xml", List.of("javax.xml.", "org.w3c.dom.", "org.xml.sax.")),
      entry("jdk.management", List.of("com.sun.management.", "java.lang.management.", "javax.management.")),
      entry("jdk.unsupported", List.of("sun.misc.", "sun.reflect.")));

  private JvmModules() {}

  /** Throws {@code UNSUPPORTED} if Vert.x hides the futures that every start needs, and warns of other packages. */
  static void checkVertx() {
    String flags = missingFlags();
    if (!VERTX.isExported("io.vertx.core.impl.future", JvmModules.class.getModule())) {
      throw ErrorCode.UNSUPPORTED.failure(hiddenWithout(flags));
    } else if (!flags.isEmpty()) {
      LOG.warn(hiddenWithout(flags));
    }
  }

  /** Throws {@code UNSUPPORTED} unless the runtime has these modules of the JDK. */
  static void require(String... modules) {
    List<String> missing = Stream.of(modules).filter(JvmModules::isMissing).toList();
    if (!missing.isEmpty()) {
      throw ErrorCode.UNSUPPORTED.failure(lacking(missing));
    }
  }

  /** Returns {@code UNSUPPORTED} with the remedy, if a missing module or a hidden package has caused a failure. */
  public static Optional<BoroughException> explain(Throwable failure) {
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause).limit(MAX_CAUSES)
        .flatMap(JvmModules::remedies).findFirst().map(remedy -> ErrorCode.UNSUPPORTED.failure(remedy, failure));
  }

  private static Stream<String> remedies(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    if (cause instanceof ClassNotFoundException || cause instanceof NoClassDefFoundError) {
      return MODULES_OF_JDK.stream()
          .filter(module -> module.getValue().stream().anyMatch(message.replace('/', '.')::startsWith))
          .map(Map.Entry::getKey).filter(JvmModules::isMissing).map(module -> lacking(List.of(module)));
    }
    return cause instanceof IllegalAccessError && message.contains("module io.vertx.core does not export")
        ? Stream.of(missingFlags()).filter(flags -> !flags.isEmpty()).map(JvmModules::hiddenWithout) : Stream.empty();
  }

  private static boolean isMissing(String module) {
    return ModuleLayer.boot().findModule(module).isEmpty();
  }

  private static String lacking(List<String> modules) {
    return "this Java runtime lacks " + String.join(" and ", modules) + ": give --add-modules="
        + String.join(",", modules) + " to jlink, or to java if the runtime is a whole JDK";
  }

  private static String hiddenWithout(String flags) {
    return "Vert.x is on the module path, where it hides packages that Borough uses. Put Vert.x and Borough on the"
        + " class path, or start Java with " + flags;
  }

  private static String missingFlags() {
    return !VERTX.isNamed() ? "" : PACKAGES_OF_VERTX.stream()
        .flatMap(jar -> missingFlags(jar.getKey(), jar.getValue())).distinct().collect(Collectors.joining(" "));
  }

  private static Stream<String> missingFlags(String classOfJar, List<String> packages) {
    try {
      Module jar = Class.forName(classOfJar, false, JvmModules.class.getClassLoader()).getModule();
      return packages.stream().map("io.vertx.core."::concat).filter(name -> !VERTX.isOpen(name, jar))
          .map(name -> PrivateFields.flagToOpen(VERTX, name, jar));
    } catch (ClassNotFoundException e) { // the application does without that jar
      return Stream.empty();
    }
  }
}
