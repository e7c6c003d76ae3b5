package io.borough.verticles.kit;

import io.borough.options.BoroughOptions;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * The classes that a node loads, in a file that the JVMs of forked nodes map into memory, and RocksDB's native library
 * beside it, as a distribution has them.
 *
 * <p>They halve the processor time that a node takes to start. Made once a build below {@code target}, by the first
 * test that forks a node, unless the build has packaged its distribution already; where they cannot be made, nodes
 * start without them. So do the few nodes of the first tier. Thread: any, and any process.
 *
 * @see <a href="https://docs.oracle.com/en/java/javase/25/vm/class-data-sharing.html">Class data sharing</a>
 */
final class ClassArchive {
  private static final long MAKE_SECONDS = 120;
  private static final Path ARCHIVES = Path.of("target", "class-archive").toAbsolutePath();
  private static final Path FOLDER = ARCHIVES.resolve(name());
  private static final Path PACKAGED = packaged(); // the distribution's folder lib, or null
  private static final List<String> FLAGS =
      PACKAGED == null ? makeFlags() : flagsOf(PACKAGED.resolve("borough.jsa"), PACKAGED.resolve("native"));

  private ClassArchive() {}

  /** Returns the flags with which a JVM uses it. They go with {@link #classPath}. */
  static List<String> flags() {
    return FLAGS;
  }

  /** Returns this JVM's class path, its jars first: an archive holds classes from jars only. */
  static String classPath() {
    if (PACKAGED != null) {
      return PACKAGED + File.separator + "*" + File.pathSeparator + System.getProperty("java.class.path");
    }
    return joined(Stream.concat(jars(), all().filter(part -> !isJar(part))));
  }

  /** Returns the class path that writes the archive. A JVM refuses an archive whose class path had a folder. */
  private static Stream<String> jars() {
    return Stream.concat(all().filter(ClassArchive::isJar),
        mainFolders().map(ClassArchive::jarOf).filter(Files::exists).map(Path::toString));
  }

  private static String joined(Stream<String> parts) {
    return parts.collect(Collectors.joining(File.pathSeparator));
  }

  /** A distribution is this build's when the tests run with the jars from which it was made. */
  private static Path packaged() {
    Path home = Path.of(System.getProperty("borough.home", "none"));
    String jar = home.resolveSibling("borough-verticles-").toString();
    boolean isOfThisBuild = all().anyMatch(part -> part.startsWith(jar));
    return isOfThisBuild && Files.exists(home.resolve("lib/borough.jsa")) ? home.resolve("lib") : null;
  }

  private static Stream<String> all() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator));
  }

  private static boolean isJar(String part) {
    return part.endsWith(".jar");
  }

  /** Returns the main classes of the modules that are not packaged yet. */
  private static Stream<Path> mainFolders() {
    return all().map(Path::of).filter(part -> part.endsWith("classes") && Files.isDirectory(part.resolve("io")));
  }

  private static Path jarOf(Path classes) {
    return FOLDER.resolve(mainFolders().toList().indexOf(classes) + ".jar");
  }

  private static List<String> makeFlags() {
    if (Boolean.getBoolean("borough.skipClassArchive")) {
      return List.of();
    }
    Path archive = FOLDER.resolve("classes.jsa");
    try {
      Files.createDirectories(ARCHIVES);
      try (FileChannel channel = FileChannel.open(ARCHIVES.resolve("lock"),
          StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        channel.lock(); // until the channel is closed: a module's tests run in several JVMs
        if (!Files.exists(archive)) {
          make(archive);
        }
      }
      return flagsOf(archive, FOLDER);
    } catch (IOException | RuntimeException e) {
      System.out.println("nodes start without a class archive: " + e.getMessage());
      return List.of();
    }
  }

  /** The JVM would say on stdout, which is for the node's line, that it cannot use an archive. */
  private static List<String> flagsOf(Path archive, Path libraries) {
    return List.of("-Xlog:disable", "-Xlog:all=warning:stderr", "-XX:SharedArchiveFile=" + archive,
        "-Djava.library.path=" + libraries);
  }

  /** A JVM takes an archive only of its own kind, and of the same jars. */
  private static String name() {
    String kind = System.getProperty("java.vm.version")
        + all().map(part -> part + (isJar(part) ? new File(part).lastModified() : 0)).toList()
        + mainFolders().map(ClassArchive::sumOfModificationTimes).toList();
    return UUID.nameUUIDFromBytes(kind.getBytes(StandardCharsets.UTF_8)).toString();
  }

  private static long sumOfModificationTimes(Path classes) {
    try (Stream<Path> files = Files.walk(classes.resolve("io"))) { // with the console's files
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().lastModified()).sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void make(Path archive) throws IOException {
    for (File other : ARCHIVES.toFile().listFiles(file -> file.isDirectory() && !file.toPath().equals(FOLDER))) {
      LocalCluster.delete(other.toPath()); // of classes that have changed since
    }
    Files.createDirectories(FOLDER);
    for (Path classes : mainFolders().filter(each -> !Files.exists(jarOf(each))).toList()) {
      List<String> arguments = new ArrayList<>(List.of("--create", "--no-compress", "--file=" + jarOf(classes)));
      Stream.of("io", "META-INF/services") // no other resources: those of the tests come first
          .filter(part -> Files.exists(classes.resolve(part)))
          .forEach(part -> arguments.addAll(List.of("-C", classes.toString(), part)));
      ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, arguments.toArray(String[]::new));
    }
    String name = Environment.getJniLibraryFileName("rocksdb");
    try (InputStream library = RocksDB.class.getResourceAsStream("/" + name)) {
      Files.copy(library, FOLDER.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }
    Path made = FOLDER.resolve("made.jsa");
    exercise(List.of("-XX:ArchiveClassesAtExit=" + made));
    Files.move(made, archive);
  }

  /**
   * Runs a node that writes the archive when it ends. It joins a node of this JVM, since a node that is alone loads
   * none of the classes that replicate.
   */
  private static void exercise(List<String> flags) throws IOException {
    Path folder = Files.createTempDirectory(FOLDER, "nodes-");
    try (LocalCluster cluster = new LocalCluster(folder);
        ForkedNode node = new ForkedNode(folder, List.of("-Xmx256m"), List.of("--http-port", "0"))) {
      node.running(joined(jars())).archived(flags);
      cluster.add(cluster.options(0).setTransport(BoroughOptions.DEFAULT_TRANSPORT).setShards(1));
      HttpApi api = node.launch("--base", cluster.options(1).getBase().get(0)).awaitReady().api();
      Awaitility.await().pollInSameThread().atMost(MAKE_SECONDS, TimeUnit.SECONDS).until(() -> api.ring().isSettled());
      api.put("p", "k", "v");
      api.get("p", "k");
      node.stop(MAKE_SECONDS);
    }
  }
}
