package io.borough.verticles.actor;

import java.util.List;

/**
 * The states of a {@link WritePipeline}, and the table of its transitions. A write is <i>pending</i> from its proposal
 * until it is reported as applied or as failed.
 *
 * <p>Thread: any.
 */
enum PipelineState {
  /** No write is pending, and the next turn must pass the partition's gate. */
  CLOSED,
  /** A turn waits for the pending writes and for the gate. */
  OPENING,
  /** The gate holds direct writes back for a turn that runs or is queued. */
  OPEN,
  /** No turn is queued, but one that arrives while writes are pending may still join. */
  LINGERING,
  /** Writes are pending, and no turn may build on them. */
  DRAINING;

  /** What happens to a pipeline. */
  enum Event {
    /** A turn asks for the partition, by the permit or at the gate. */
    ASK,
    /** The turn has got the partition. */
    ADMIT,
    /** The turn has not got the partition. */
    DENY,
    /** A turn begins on the state that the pending writes will leave. */
    JOIN,
    /** A turn proposes its write, and another turn is queued. */
    WRITE,
    /** A turn proposes its write, and another turn is likely to arrive. */
    WRITE_AND_LINGER,
    /** A turn proposes a write that also releases the gate. */
    WRITE_LAST,
    /** A turn ends without a write. The confirmation of its reads releases the gate. */
    CONFIRM,
    /** A write has failed, or no further turn can join. */
    ABANDON,
    /** No write is pending any more. */
    DRAINED
  }

  /**
   * A row of the table.
   *
   * @param releasesGate whether the shard must be told to let direct writes through
   */
  record Transition(PipelineState from, Event event, PipelineState to, boolean releasesGate) {}

  /** An event without a row cannot happen in that state. */
  static final List<Transition> TRANSITIONS = List.of(
      new Transition(CLOSED, Event.ASK, OPENING, false),
      new Transition(OPENING, Event.ADMIT, OPEN, false),
      new Transition(OPENING, Event.DENY, DRAINING, false),
      new Transition(OPENING, Event.DRAINED, OPENING, false),
      new Transition(OPEN, Event.JOIN, OPEN, false),
      new Transition(OPEN, Event.WRITE, OPEN, false),
      new Transition(OPEN, Event.WRITE_AND_LINGER, LINGERING, false),
      new Transition(OPEN, Event.WRITE_LAST, DRAINING, false),
      new Transition(OPEN, Event.CONFIRM, DRAINING, false),
      new Transition(OPEN, Event.ABANDON, DRAINING, true),
      new Transition(OPEN, Event.DRAINED, OPEN, false),
      new Transition(LINGERING, Event.JOIN, OPEN, false),
      new Transition(LINGERING, Event.ABANDON, DRAINING, true),
      new Transition(LINGERING, Event.DRAINED, CLOSED, true),
      new Transition(DRAINING, Event.ASK, OPENING, false),
      new Transition(DRAINING, Event.DRAINED, CLOSED, false));

  private static final Transition[][] INDEX = new Transition[values().length][Event.values().length];

  static {
    TRANSITIONS.forEach(row -> INDEX[row.from.ordinal()][row.event.ordinal()] = row);
  }

  /** Returns the row for an event, or null if the event cannot happen in this state. */
  Transition on(Event event) {
    return INDEX[ordinal()][event.ordinal()];
  }

  /** Returns whether a turn can begin without passing the gate. */
  boolean isOpen() {
    return this == OPEN || this == LINGERING;
  }
}
