package io.borough.options;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.ThreadingModel;

/**
 * Deployment options with the bounds of actors, for {@link io.borough.Borough#deployActor} and {@link
 * io.borough.Borough#deployService}. Actors that are deployed with plain options, and functions, have the defaults.
 *
 * <p>Not thread-safe; a deployment keeps a copy. A setter refuses a value out of its range with {@code INVALID_OPTION}.
 */
public final class ActorOptions extends DeploymentOptions {
  /** A minute. */
  public static final long DEFAULT_IDLE_MS = 60_000;

  /** 100,000 actors. */
  public static final int DEFAULT_MAX_ACTIVE = 100_000;

  /** 0: no fixed bound, so that a burst waits as long as time and memory allow. */
  public static final int DEFAULT_MAX_QUEUED = 0;

  /** Half a minute. */
  public static final long DEFAULT_TURN_TIMEOUT_MS = 30_000;

  /** 50 ms: longer than a turn that only uses the store. */
  public static final long DEFAULT_READ_WAIT_MS = 50;

  /** 10,000 messages. */
  public static final int DEFAULT_MAX_OUTBOX = 10_000;

  /** 1,000 attempts, which take about a week: time enough to deploy a fix. */
  public static final int DEFAULT_MAX_MESSAGE_ATTEMPTS = 1_000;
  /** 10,000 tasks. */
  public static final int DEFAULT_MAX_TASKS = 10_000;

  private static final int MOST_OUTBOX = 1_000_000;
  private static final int MOST_TASKS = 100_000; // a drop reads each task of its partition
  private static final int MOST_VERSION = 1_000; // an old partition takes a turn for each version
  private static final long DAY_MS = 86_400_000;

  private long idleMs = DEFAULT_IDLE_MS;
  private int maxActive = DEFAULT_MAX_ACTIVE;
  private int maxQueued = DEFAULT_MAX_QUEUED;
  private long turnTimeoutMs = DEFAULT_TURN_TIMEOUT_MS;
  private long readWaitMs = DEFAULT_READ_WAIT_MS;
  private int maxOutbox = DEFAULT_MAX_OUTBOX;
  private int maxMessageAttempts = DEFAULT_MAX_MESSAGE_ATTEMPTS;
  private int maxTasks = DEFAULT_MAX_TASKS;
  private int version;
  private boolean concurrentWhenBlocked;
  private boolean namesThreadingModel;

  /** Makes the default options. */
  public ActorOptions() {}

  /**
   * Makes a copy.
   *
   * @param other with the bounds of actors, or plain options
   */
  public ActorOptions(DeploymentOptions other) {
    super(other);
    setClassLoader(other.getClassLoader()); // Vert.x does not copy it
    if (other instanceof ActorOptions actors) {
      idleMs = actors.idleMs;
      maxActive = actors.maxActive;
      maxQueued = actors.maxQueued;
      turnTimeoutMs = actors.turnTimeoutMs;
      readWaitMs = actors.readWaitMs;
      maxOutbox = actors.maxOutbox;
      maxMessageAttempts = actors.maxMessageAttempts;
      maxTasks = actors.maxTasks;
      version = actors.version;
      concurrentWhenBlocked = actors.concurrentWhenBlocked;
    }
    namesThreadingModel = other.getThreadingModel() != DEFAULT_MODE
        || other instanceof ActorOptions actors && actors.namesThreadingModel;
  }

  /**
   * Sets where the actors run. Without it, a service with a plain or {@code void} result runs on virtual threads, and
   * any other actor on an event loop. Only these options can name {@code EVENT_LOOP} for such a service, because plain
   * {@link DeploymentOptions} do not tell it from their default.
   *
   * @param model not null
   * @return this
   */
  @Override
  public ActorOptions setThreadingModel(ThreadingModel model) {
    super.setThreadingModel(model);
    namesThreadingModel = true;
    return this;
  }

  /** {@return whether a threading model was set} */
  public boolean hasThreadingModel() {
    return namesThreadingModel;
  }

  /** {@return the milliseconds for which an actor without requests is kept} */
  public long getIdleMs() {
    return idleMs;
  }

  /**
   * Sets for how long an actor without requests is kept. It is evicted within twice that time.
   *
   * @param ms 1 to a day
   * @return this
   */
  public ActorOptions setIdleMs(long ms) {
    idleMs = within("idleMs", ms, DAY_MS);
    return this;
  }

  /** {@return how many actors without requests each instance keeps} */
  public int getMaxActive() {
    return maxActive;
  }

  /**
   * Sets how many actors without requests each instance keeps; the one that has been idle for longest is evicted first.
   * A node keeps fewer when the idle actors of all its instances take an eighth of its heap, or the heap is full.
   *
   * @param count 1 or more
   * @return this
   */
  public ActorOptions setMaxActive(int count) {
    maxActive = (int) within("maxActive", count, Integer.MAX_VALUE);
    return this;
  }

  /** {@return how many requests to one partition may wait; 0 for no fixed bound} */
  public int getMaxQueued() {
    return maxQueued;
  }

  /**
   * Sets how many requests to one partition may wait; further ones fail with {@code OVERLOADED}. With 0, at least
   * 1,000 may wait as long as they can be answered in time, within a share of the heap.
   *
   * @param count 0 or more; the node's {@code maxRequestsInFlight} bounds all partitions of an instance together
   * @return this
   */
  public ActorOptions setMaxQueued(int count) {
    maxQueued = count == 0 ? 0 : (int) within("maxQueued", count, Integer.MAX_VALUE);
    return this;
  }

  /** {@return the most milliseconds of a turn, a read or an activation} */
  public long getTurnTimeoutMs() {
    return turnTimeoutMs;
  }

  /**
   * Sets how long a turn, a read or an activation may hold its partition, however long the caller waits. A turn that
   * takes longer fails with {@code TURN_FAILED} and has written nothing. A timer's turn has 30 seconds at most.
   *
   * @param ms 1 to a day
   * @return this
   */
  public ActorOptions setTurnTimeoutMs(long ms) {
    turnTimeoutMs = within("turnTimeoutMs", ms, DAY_MS);
    return this;
  }

  /** {@return the milliseconds after which reads run beside an open turn} */
  public long getReadWaitMs() {
    return readWaitMs;
  }

  /**
   * Sets how long a turn must be open before a second actor is activated for the reads that wait: see {@link
   * io.borough.PartitionActor#read}. That happens within twice this time.
   *
   * @param ms 1 to a day. With more than {@link #setTurnTimeoutMs turnTimeoutMs}, reads always wait for the turn
   * @return this
   */
  public ActorOptions setReadWaitMs(long ms) {
    readWaitMs = within("readWaitMs", ms, DAY_MS);
    return this;
  }

  /** {@return the most messages and dead letters that a partition keeps} */
  public int getMaxOutbox() {
    return maxOutbox;
  }

  /**
   * Sets how many messages of a partition may be delayed, on their way, or dead letters. A turn whose messages do not
   * fit fails with {@code OVERLOADED}. The turn of a message may fill the outbox to twice this number, and refusals to
   * three times, so that two partitions with full outboxes still take each other's messages.
   *
   * @param messages 1 to 1,000,000
   * @return this
   */
  public ActorOptions setMaxOutbox(int messages) {
    maxOutbox = (int) within("maxOutbox", messages, MOST_OUTBOX);
    return this;
  }

  /** {@return after how many failed turns these actors refuse a message} */
  public int getMaxMessageAttempts() {
    return maxMessageAttempts;
  }

  /**
   * Sets how often the turn of a message to one of these actors may fail before the message is refused, with the reason
   * {@value io.borough.DeadLetter#TOO_MANY_FAILURES}. The pauses between attempts double from a second to ten minutes.
   *
   * @param attempts 1 or more
   * @return this
   */
  public ActorOptions setMaxMessageAttempts(int attempts) {
    maxMessageAttempts = (int) within("maxMessageAttempts", attempts, Integer.MAX_VALUE);
    return this;
  }

  /** {@return the most tasks that a partition has} */
  public int getMaxTasks() {
    return maxTasks;
  }

  /**
   * Sets how many {@link io.borough.Turn#startTask tasks} a partition may have, until the turns of their results have
   * taken effect. A turn whose tasks do not fit fails with {@code OVERLOADED}.
   *
   * @param tasks 1 to 100,000
   * @return this
   */
  public ActorOptions setMaxTasks(int tasks) {
    maxTasks = (int) within("maxTasks", tasks, MOST_TASKS);
    return this;
  }

  /** {@return the version of the state that these actors store; 0 unless it is set} */
  public int getVersion() {
    return version;
  }

  /**
   * Sets the version of the state that these actors store. A partition of a lower version is {@link
   * io.borough.PartitionActor#migrateState migrated} before its next call. From then on actors of a lower version
   * refuse it with {@code NO_HANDLER}, because a partition's version never falls.
   *
   * @param number 0 to 1,000. Raise it by one for each change
   * @return this
   */
  public ActorOptions setVersion(int number) {
    if (number < 0 || number > MOST_VERSION) {
      throw Failures.received(
          ErrorCode.INVALID_OPTION.failure("version: " + number + " is not within 0 to " + MOST_VERSION));
    }
    version = number;
    return this;
  }

  /** {@return whether an actor that computes on a virtual thread lets other actors run; false unless it is set} */
  public boolean isConcurrentWhenBlocked() {
    return concurrentWhenBlocked;
  }

  /**
   * Sets whether the other actors of an instance continue when one has computed for about two seconds on its virtual
   * thread. Otherwise they wait for it until its turn times out. They always continue when it waits for more than a
   * moment. In both cases it then runs beside them, so <b>what the actors share must be thread-safe</b>.
   *
   * @param concurrent has no effect with another threading model than {@code VIRTUAL_THREAD}
   * @return this
   */
  public ActorOptions setConcurrentWhenBlocked(boolean concurrent) {
    concurrentWhenBlocked = concurrent;
    return this;
  }

  static long within(String option, long value, long most) {
    if (value < 1 || value > most) {
      throw Failures.received(ErrorCode.INVALID_OPTION.failure(option + ": " + value + " is not within 1 to " + most));
    }
    return value;
  }
}
