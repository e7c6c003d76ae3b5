package io.borough.impl.client.write;

import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import java.time.Duration;

/** Logs the writes that arrive after their turn or transaction, whose exception often reaches nobody. Thread: any. */
public final class LateWrites {
  private static final EscapingLog LOG = new EscapingLog(LateWrites.class);
  private static final LogLimiter LINES = new LogLimiter(30, Duration.ofMinutes(1));

  private LateWrites() {}

  /** Logs a write with the place of its call. The unit is "turn" or "transaction". */
  public static void log(String partition, String unit) {
    String line = "A write to partition " + partition + " came after its " + unit + " had ended, and is not stored."
        + " The future of the " + unit + " must wait for the code that writes";
    if (LINES.allowsDistinct(line)) {
      LOG.warn(line, new IllegalStateException("the write was called here"));
    }
  }
}
