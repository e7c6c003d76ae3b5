package io.borough.verticles.node;

import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;

/**
 * Tells how long one thread was ready to run and got no processor, as Linux counts it. A thread that does not get on
 * for this reason is not blocked: its machine has too much to do.
 *
 * <p>Thread: any may ask.
 */
final class ProcessorQueue {
  private static final Logger LOG = EscapingLogger.of(ProcessorQueue.class);

  private final Path counts; // null where the system does not count

  private ProcessorQueue(Path counts) {
    this.counts = counts;
  }

  /** Makes one that knows no thread: it never tells of waiting. */
  static ProcessorQueue unknown() {
    return new ProcessorQueue(null);
  }

  /** Makes one for the thread that calls. */
  static ProcessorQueue ofThisThread() {
    try {
      Path self = Path.of("/proc/thread-self");
      return new ProcessorQueue(Path.of("/proc").resolve(Files.readSymbolicLink(self)).resolve("schedstat"));
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("This system does not tell how long threads wait for a processor", e);
      return unknown();
    }
  }

  /** Returns the milliseconds that the thread has waited since it was started; 0 where the system does not tell. */
  long waitedMs() {
    if (counts == null) {
      return 0;
    }
    try {
      return Long.parseLong(Files.readString(counts).strip().split(" ")[1]) / 1_000_000; // ran, waited, times
    } catch (IOException | RuntimeException e) { // the thread has ended
      LOG.debug("Cannot read {}", counts, e);
      return 0;
    }
  }
}
