package io.borough.examples.peers.runner;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** How every JVM is started, servers and drivers of all systems alike: as the borough command starts a node. */
final class Jvm {
  private static final int CORES = Runtime.getRuntime().availableProcessors();
  private static final List<String> FLAGS = List.of(
      "-Xmx1g", "-XX:+ExitOnOutOfMemoryError", "-XX:MetaspaceSize=128m",
      // With the default of one thread on two cores, each asynchronous step of a CompletableFuture starts another.
      "-Djava.util.concurrent.ForkJoinPool.common.parallelism=" + Math.max(2, CORES - 1),
      "--add-modules=java.se", "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
      "--add-opens=java.base/java.lang=ALL-UNNAMED", "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
      "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED", // for the Agrona in Pekko's transport
      "--add-opens=java.management/sun.management=ALL-UNNAMED",
      "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED",
      "-Dhazelcast.phone.home.enabled=false", "-Dhazelcast.logging.type=slf4j",
      "-Dvertx.logger-delegate-factory-class-name=io.vertx.core.logging.SLF4JLogDelegateFactory",
      "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-Dorg.slf4j.simpleLogger.log.io.borough=info");
  private static final Path LAUNCHER = Path.of("../../borough-verticles/tools/src/dist/bin/borough");
  private static final Pattern COMPILER_FLAG = Pattern.compile("-XX:\\w*(Inline|Tier4)\\w*=\\d+");

  private final String classPath;
  private final List<String> ownFlags;

  private Jvm(String classPath, List<String> ownFlags) {
    this.classPath = classPath;
    this.ownFlags = ownFlags;
  }

  /** Returns the JVMs of one of the modules beside this one, with the compiler's flags of this checkout's launcher. */
  static Jvm of(String module, List<String> flags) {
    return new Jvm(classes(module) + File.pathSeparator + dependencies(module), after(LAUNCHER, flags));
  }

  /** Returns the JVMs that run this checkout's driver and actor on the jars of a build, with its compiler's flags. */
  static Jvm ofBuild(Path build, List<String> flags) {
    Path jars = librariesOf(build);
    return new Jvm(String.join(File.pathSeparator, jars + File.separator + "*", classes("borough"), classes("harness")),
        after(jars.resolveSibling("bin/borough"), flags)).with("-Djava.library.path=" + jars.resolve("native"));
  }

  /** Returns a launcher's limits for the second compiler, and then the given flags, which override them. */
  static List<String> after(Path launcher, List<String> flags) {
    try {
      return Stream.concat(COMPILER_FLAG.matcher(Files.readString(launcher)).results().map(MatchResult::group),
          flags.stream()).toList();
    } catch (IOException e) {
      throw new IllegalStateException(launcher + " cannot be read: run this in the folder examples/peers", e);
    }
  }

  /**
   * Returns the folder of the jars of a distribution, or of a checkout's distribution: all builds install their jars
   * under one name.
   */
  static Path librariesOf(Path build) {
    return Stream.of("lib", "borough-verticles/target/borough/lib").map(build::resolve).filter(Files::isDirectory)
        .findFirst().orElseThrow(() -> new IllegalStateException(
            build + " is neither a distribution of Borough nor a checkout in which `mvn package` has made one"));
  }

  /** Returns the same JVMs with one more flag. */
  Jvm with(String flag) {
    return new Jvm(classPath, Stream.concat(Stream.of(flag), ownFlags.stream()).toList());
  }

  /** Returns the command that runs a class. */
  List<String> command(String mainClass, List<String> arguments) {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    if (CORES <= 2) {
      words.add("-XX:+UseSerialGC"); // G1's threads beside the work take what two cores do not have to spare
    }
    words.addAll(FLAGS);
    words.addAll(ownFlags);
    words.addAll(List.of("-cp", classPath, mainClass));
    words.addAll(arguments);
    return words;
  }

  private static String classes(String module) {
    return Path.of(module, "target", "classes").toAbsolutePath().toString();
  }

  private static String dependencies(String module) {
    Path target = Path.of(module, "target").toAbsolutePath();
    try {
      return Files.readString(target.resolve("class-path")).strip();
    } catch (IOException e) {
      throw new IllegalStateException(
          target + " has no class path: build first, and run this in the folder examples/peers", e);
    }
  }
}
