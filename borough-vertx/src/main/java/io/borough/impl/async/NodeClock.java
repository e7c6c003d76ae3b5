package io.borough.impl.async;

/**
 * The two clocks that the log's time follows, and with it timers, times to live and a turn's {@code now()}. Deadlines
 * and failure detectors read the node's {@link Ticker} instead, so that a test can advance these clocks by a day and no
 * request times out.
 *
 * <p>Thread: any.
 */
public interface NodeClock {
  /** The clocks of this machine. */
  NodeClock SYSTEM = new NodeClock() {
    @Override
    public long wallMs() {
      return System.currentTimeMillis();
    }

    @Override
    public long nanos() {
      return System.nanoTime();
    }
  };

  /** Returns the time of day in milliseconds since 1970, which may be wrong and may jump. */
  long wallMs();

  /** Returns a time that goes on evenly, from any beginning, as {@link System#nanoTime} does. */
  long nanos();
}
