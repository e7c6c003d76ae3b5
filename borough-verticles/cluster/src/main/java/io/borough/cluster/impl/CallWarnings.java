package io.borough.cluster.impl;

import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Warns of failed calls whose futures Vert.x and its libraries often drop, and of mistakes that fail no call. A minute
 * has at most {@value #MAX_LINES} lines, and no line twice. Thread: any.
 */
public final class CallWarnings {
  private static final System.Logger LOG = System.getLogger(CallWarnings.class.getName());
  private static final int MAX_LINES = 100;
  private static final int MAX_SUBJECT_CHARS = 400;

  private final Set<String> logged = new HashSet<>();

  /** Logs that a subject, such as "A call of the map m", has failed. Both texts may come from users. */
  public void warn(String subject, Throwable failure) {
    warn(subject, "has failed: " + failure.getMessage());
  }

  /** Logs a sentence of a subject and what is said of it. */
  public synchronized void warn(String subject, String predicate) {
    if (logged.isEmpty()) {
      // a timer of Vert.x would end with the calling verticle
      CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES).execute(this::forget);
    }
    String line = subject.substring(0, Math.min(subject.length(), MAX_SUBJECT_CHARS)) + " " + predicate;
    if (logged.size() < MAX_LINES && logged.add(line)) {
      LOG.log(Level.WARNING, line.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?"));
    }
  }

  private synchronized void forget() {
    logged.clear();
  }
}
