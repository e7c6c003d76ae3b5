package io.borough.verticles.raft.time;

/** The two clocks of a node's machine. Any thread. */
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
