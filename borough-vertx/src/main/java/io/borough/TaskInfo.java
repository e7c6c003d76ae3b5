package io.borough;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A durable task as {@link Partition#tasks} lists it.
 *
 * @param id the {@link Task#id}
 * @param key the key with which the task was started
 * @param name the name of its function
 * @param state what the task waits for
 * @param started when its turn took effect, by the clock of timers
 * @param failures how many attempts have failed; in the state {@code ENDED}, how many turns of its result
 * @param lastFailure the message of the last of these failures, or null
 * @param next since when, or from when on, the next attempt or turn is due
 */
public record TaskInfo(String id, String key, String name, State state, Instant started, int failures,
    @Nullable String lastFailure, Instant next) {
  /** What a task waits for. */
  public enum State {
    /** It waits for a free slot, or for the end of the pause after a failure. */
    WAITING,
    /** An attempt is running, or has just ended. */
    RUNNING,
    /** The node that leads the partition has no function of the task's name. The task waits for one. */
    NO_FUNCTION,
    /** Its result is stored, and waits for a turn that succeeds. The function is not called again. */
    ENDED
  }

  /** {@return whether it has failed {@value Timer#STUCK_FAILURES} times in a row, or more often} */
  public boolean isStuck() {
    return failures >= Timer.STUCK_FAILURES;
  }
}
