package io.borough.verticles.release;

import io.borough.Borough;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.transport.Messenger;
import io.borough.info.NodeInfo;
import io.borough.verticles.kit.PatientCalls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * The application that has written and read the records of a release, compiled against the Borough on the class path.
 * Its source follows changes of the API, and what it reports never changes.
 *
 * <p>It is the class {@code Program} of the release's folder, with these public static methods:
 *
 * <ul>
 *   <li>{@code Borough start(String dataDir)} starts a single node with a gateway and handlers.
 *   <li>{@code writeFirst(Borough)} writes what a stop will flush, {@code writeLast(Borough)} what only the log will
 *       have, and {@code read(Borough, report)} reports both.
 *   <li>{@code writeReply(Borough)} and {@code readReply(Borough, report)}, if the release stores replies.
 *   <li>{@code readRestored(Borough, report)}, if {@code writeFirst} leaves a backup in {@code files/backups} beside
 *       the data folder. It reports what a node has that was restored from the backup.
 *   <li>{@code placeholders(Borough, report)}, if the scripts need texts that differ between recordings. It reports
 *       each name with its text, after {@code read}.
 *   <li>{@code values(report)} uses the part of the API that needs no node.
 * </ul>
 *
 * <p>A small program of the folder {@code programs} has only {@code run(String folder, report)}. It starts and stops
 * its own nodes within that empty folder.
 *
 * <p>A report is a {@code BiConsumer<String, String>} of a subject and a fact.
 */
final class ReleasedProgram implements AutoCloseable {
  private static final long WAIT_SECONDS = 60;
  private static final Map<Release, Path> COMPILED = new ConcurrentHashMap<>();

  private final URLClassLoader loader;
  private final Class<?> program;
  private Borough node; // null unless it runs
  private AbstractNode started; // the last node, without the longer deadlines

  /** Loads the program of a release, which the first call compiles. */
  ReleasedProgram(Release release) throws IOException, ClassNotFoundException {
    this(COMPILED.computeIfAbsent(release, ReleasedProgram::compile));
  }

  /** Loads a compiled program. */
  ReleasedProgram(Path classes) throws IOException, ClassNotFoundException {
    loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, ReleasedProgram.class.getClassLoader());
    program = loader.loadClass("Program");
  }

  /** Compiles the program of a release, and returns the folder of its classes, which ends with this JVM. */
  static Path compile(Release release) {
    try {
      Path classes = Files.createTempDirectory("released-program-");
      ByteArrayOutputStream messages = new ByteArrayOutputStream();
      int status = ToolProvider.getSystemJavaCompiler().run(null, messages, messages, "-proc:none", "-encoding",
          "UTF-8", "-cp", System.getProperty("java.class.path"), "-d", classes.toString(),
          release.file("Program.java").toString());
      try (Stream<Path> files = Files.walk(classes)) {
        files.forEach(file -> file.toFile().deleteOnExit()); // in the reverse order
      }
      if (status != 0) {
        throw new AssertionError(messages.toString(StandardCharsets.UTF_8));
      }
      return classes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean storesReplies() {
    return has("writeReply");
  }

  void start(Path data) throws ReflectiveOperationException {
    started = (AbstractNode) call("start", data.toString());
    node = PatientCalls.of(started);
  }

  void stop() throws TimeoutException {
    if (node != null) {
      node.stop().await(WAIT_SECONDS, TimeUnit.SECONDS);
      node = null;
    }
  }

  void write(String method) throws ReflectiveOperationException {
    call(method, node);
  }

  Facts read(String method) throws ReflectiveOperationException {
    Facts facts = new Facts();
    call(method, node, (BiConsumer<String, String>) facts::add);
    return facts;
  }

  Facts values() throws ReflectiveOperationException {
    Facts facts = new Facts();
    call("values", (BiConsumer<String, String>) facts::add);
    return facts;
  }

  Facts run(Path folder) throws IOException, ReflectiveOperationException {
    Facts facts = new Facts();
    call("run", Files.createDirectories(folder).toString(), (BiConsumer<String, String>) facts::add);
    return facts;
  }

  Borough node() {
    return node;
  }

  Messenger messenger() {
    return started.messenger();
  }

  GatewayFacts gateway() throws ReflectiveOperationException, TimeoutException {
    NodeInfo row = node.ring().await(WAIT_SECONDS, TimeUnit.SECONDS).nodes().get(0);
    Map<String, String> placeholders = new HashMap<>(Map.of("node", row.nodeId()));
    if (has("placeholders")) {
      call("placeholders", node, (BiConsumer<String, String>) placeholders::put);
    }
    return new GatewayFacts(row.httpPort(), placeholders);
  }

  private boolean has(String name) {
    return Arrays.stream(program.getMethods()).anyMatch(method -> method.getName().equals(name));
  }

  private Object call(String name, Object... arguments) throws ReflectiveOperationException {
    Method method = Arrays.stream(program.getMethods()).filter(each -> each.getName().equals(name)).findFirst()
        .orElseThrow(() -> new NoSuchMethodException("Program." + name));
    try {
      return method.invoke(null, arguments);
    } catch (InvocationTargetException e) {
      throw new AssertionError("Program." + name + " failed with " + e.getCause(), e.getCause());
    }
  }

  @Override
  public void close() throws IOException, TimeoutException {
    try (loader) {
      stop();
    }
  }
}
