package io.borough.verticles.shard.time;

/** What the leader of a term knows of the time. Each term begins as {@link #UNSET}. Thread: any. */
enum ClockState {
  /** The leader does not know how much time has passed since the last entry, so the log clock stands still. */
  UNSET,

  /** As {@link #UNSET}, but writes do not wait for a median. The leader dates them by its own wall clock. */
  UNSET_SELF_DATING,

  /** The log clock runs, but its lag is not measured, so the time of timers may still jump ahead. */
  UNSYNCED,

  /** As {@link #UNSYNCED}, but writes do not wait for a median. The leader dates them by its own wall clock. */
  UNSYNCED_SELF_DATING,

  /** The leader has measured the lag by a median. The last measurement stays valid when the median is lost. */
  SYNCED;

  /** What changes the state within a term. */
  enum Event {
    /** The log clock gets its first reading of the term. */
    SET,

    /** A write may go ahead, because the leader has no doubt about the time or has waited long enough. */
    RELEASE,

    /** The leader compares the log clock with a median. */
    MEASURE
  }

  /** The next state, with a row for each state and a column for each event. Null stands for "impossible". */
  private static final ClockState[][] TRANSITIONS = {
    // SET                 RELEASE               MEASURE
    {UNSYNCED,             UNSET_SELF_DATING,    null},   // UNSET
    {UNSYNCED_SELF_DATING, UNSET_SELF_DATING,    null},   // UNSET_SELF_DATING
    {null,                 UNSYNCED_SELF_DATING, SYNCED}, // UNSYNCED
    {null,                 UNSYNCED_SELF_DATING, SYNCED}, // UNSYNCED_SELF_DATING
    {null,                 SYNCED,               SYNCED}, // SYNCED
  };

  /** Returns the state that follows an event, or null if the event cannot happen in this state. */
  ClockState after(Event event) {
    return TRANSITIONS[ordinal()][event.ordinal()];
  }

  /** Returns whether the log clock runs. */
  boolean isSet() {
    return this != UNSET && this != UNSET_SELF_DATING;
  }

  /** Returns whether the leader's own wall clock dates entries while there is no median. */
  boolean isSelfDating() {
    return this == UNSET_SELF_DATING || this == UNSYNCED_SELF_DATING;
  }
}
