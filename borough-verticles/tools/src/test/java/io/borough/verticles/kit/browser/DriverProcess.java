package io.borough.verticles.kit.browser;

import io.borough.verticles.kit.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * ChromeDriver on a free port, with the processes that it starts and the temporary folder that they all write to.
 * Without {@code --allowed-ips} the driver binds only loopback. Thread: the test's, and a shutdown hook.
 */
final class DriverProcess implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Pattern STARTED = Pattern.compile("started successfully on port (\\d+)\\.");

  private final Path folder;
  private final Process process;
  private final Thread atExit = new Thread(this::kill, "kill-browser"); // for a build that is interrupted

  DriverProcess() throws IOException {
    String driver = BrowserProgram.DRIVER.path().toString();
    folder = Files.createTempDirectory("borough-browser");
    ProcessBuilder builder = new ProcessBuilder(driver, "--port=0")
        .redirectErrorStream(true).redirectOutput(log().toFile());
    // Chromium keeps crash reports, caches and sockets outside its profile.
    List.of("HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME", "XDG_DATA_HOME", "TMPDIR")
        .forEach(variable -> builder.environment().put(variable, folder.toString()));
    builder.environment().put("DBUS_SESSION_BUS_ADDRESS", "disabled:"); // the desktop's keyring and notifications
    process = builder.start();
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  Path folder() {
    return folder;
  }

  /** Waits until the driver listens, and returns its address. */
  URI awaitAddress() throws IOException {
    Awaitility.await("ChromeDriver's port").atMost(LIMIT)
        .until(() -> !process.isAlive() || STARTED.matcher(Files.readString(log())).find());
    String output = Files.readString(log());
    Matcher started = STARTED.matcher(output);
    if (!started.find()) {
      throw new IllegalStateException("ChromeDriver ended at its start:\n" + output);
    }
    return URI.create("http://127.0.0.1:" + started.group(1));
  }

  private Path log() {
    return folder.resolve("driver.log");
  }

  /** Kills the driver and the browser, waits until all their processes have ended, and deletes the folder. */
  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(atExit);
    kill();
  }

  private void kill() {
    List<ProcessHandle> started = Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    started.forEach(ProcessHandle::destroyForcibly);
    // The crash handler is no descendant. It names the folder in its arguments, and ends when the browser has ended.
    Awaitility.await("the end of the browser's processes").dontCatchUncaughtExceptions().pollInSameThread()
        .atMost(LIMIT).until(() -> started.stream().noneMatch(DriverProcess::runs) && !isFolderInUse());
    LocalCluster.delete(folder);
  }

  /** A process that has ended has no command, even while it waits for a parent to collect its exit code. */
  static boolean runs(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  private boolean isFolderInUse() {
    return ProcessHandle.allProcesses()
        .anyMatch(each -> each.info().commandLine().orElse("").contains(folder.toString()));
  }
}
