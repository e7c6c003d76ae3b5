package io.borough.verticles.kit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** What the nodes of this JVM log until it is closed. For tests that run alone in their JVM. */
public final class CapturedLog implements AutoCloseable {
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final PrintStream stderr = System.err;

  /** Begins to capture. */
  public CapturedLog() {
    System.setErr(new PrintStream(log, true, UTF_8));
  }

  /** Returns all lines so far. */
  public String text() {
    return log.toString(UTF_8);
  }

  /** Waits for one line that has all of these parts. */
  public void awaitLine(String... parts) {
    Awaitility.await(String.join(" ... ", parts)).atMost(Duration.ofMinutes(1))
        .until(() -> text().lines().anyMatch(line -> Stream.of(parts).allMatch(line::contains)));
  }

  @Override
  public void close() {
    System.setErr(stderr);
    stderr.print(text());
  }
}
