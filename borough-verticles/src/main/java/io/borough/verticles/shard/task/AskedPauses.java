package io.borough.verticles.shard.task;

import io.borough.impl.message.task.TaskMessages.StoredTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Counts the failed attempts of a task that have asked for their own pause, and so do not raise its backoff. The count
 * ends the stored text of the last failure, where the next leader and an operator find it. Thread: any.
 */
final class AskedPauses {
  private static final Pattern ENDING = Pattern.compile(" \\(pauses asked for: (\\d{1,9})\\)$");

  private AskedPauses() {}

  static int of(StoredTask task) {
    Matcher ending = ENDING.matcher(task.lastFailure() == null ? "" : task.lastFailure());
    return ending.find() ? Math.min(Integer.parseInt(ending.group(1)), task.failures()) : 0;
  }

  /** Returns the text to store for a failure. */
  static String noted(String failure, int count) {
    return count == 0 ? failure : failure + " (pauses asked for: " + count + ")";
  }
}
