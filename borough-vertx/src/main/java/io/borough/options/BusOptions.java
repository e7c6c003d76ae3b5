package io.borough.options;

import io.vertx.core.json.JsonObject;

/** The options of an address that {@link io.borough.Borough#expose} serves on the event bus. */
public final class BusOptions extends AbstractOptions<BusOptions> {
  /** 29,000 ms: a caller with Vert.x's default of 30 s learns why its request has failed. */
  public static final long DEFAULT_TIMEOUT_MS = 29_000;
  /** 64 MiB: some 50,000 small sends, since each counts as 1 KiB besides its body and headers. */
  public static final long DEFAULT_MAX_QUEUED_BYTES = 64L << 20;
  /** False: several sends to a partition are on their way at once, which is many times faster. */
  public static final boolean DEFAULT_SEQUENTIAL = false;
  /** False: calling a handler twice may do harm. */
  public static final boolean DEFAULT_IDEMPOTENT = false;
  /** False: a verticle's messages have no principal. */
  public static final boolean DEFAULT_PRINCIPAL_REQUIRED = false;

  private static final OptionSchema SCHEMA = new OptionSchema();
  private static final Option<Long> TIMEOUT_MS =
      SCHEMA.int64("timeoutMs", DEFAULT_TIMEOUT_MS, 1, RequestOptions.MAX_TIMEOUT_MS);
  private static final Option<Long> MAX_QUEUED_BYTES =
      SCHEMA.int64("maxQueuedBytes", DEFAULT_MAX_QUEUED_BYTES, 1L << 16, 1L << 40);
  private static final Option<Boolean> SEQUENTIAL = SCHEMA.flag("sequential", DEFAULT_SEQUENTIAL);
  private static final Option<Boolean> IDEMPOTENT = SCHEMA.flag("idempotent", DEFAULT_IDEMPOTENT);
  private static final Option<Boolean> PRINCIPAL_REQUIRED =
      SCHEMA.flag("principalRequired", DEFAULT_PRINCIPAL_REQUIRED);

  /** Makes the default options. */
  public BusOptions() {
    super(SCHEMA);
  }

  /**
   * Copies options.
   *
   * @param other what to copy
   */
  public BusOptions(BusOptions other) {
    super(other);
  }

  /**
   * Reads options from JSON; a field that is left out or null keeps its default.
   *
   * @param json an object as {@link #toJson()} makes
   * @throws IllegalArgumentException when a field is unknown, of another type or out of range; the message names it
   */
  public BusOptions(JsonObject json) {
    super(SCHEMA, json);
  }

  /** {@return the deadline of a message that has none of its own} */
  public long getTimeoutMs() {
    return get(TIMEOUT_MS);
  }

  /**
   * Sets the deadline of a message that has none of its own.
   *
   * @param timeoutMs milliseconds, 1 to 3,600,000; 29,000 by default
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BusOptions setTimeoutMs(long timeoutMs) {
    return set(TIMEOUT_MS, timeoutMs);
  }

  /** {@return the most bytes of unfinished sends, beyond which sends are dropped, counted and logged} */
  public long getMaxQueuedBytes() {
    return get(MAX_QUEUED_BYTES);
  }

  /**
   * Sets the most bytes of unfinished sends. Beyond them, sends of the partition that holds most are dropped, counted
   * and logged.
   *
   * @param maxQueuedBytes 64 KiB to 1 TiB; 64 MiB by default. The node's memory budget may allow less
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BusOptions setMaxQueuedBytes(long maxQueuedBytes) {
    return set(MAX_QUEUED_BYTES, maxQueuedBytes);
  }

  /** {@return whether a message waits until the earlier sends to its partition have ended} */
  public boolean isSequential() {
    return get(SEQUENTIAL);
  }

  /**
   * Sets whether a message waits until the earlier sends to its partition have ended.
   *
   * @param sequential true keeps the order also across a failover, and among a handler's instances
   * @return this
   */
  public BusOptions setSequential(boolean sequential) {
    return set(SEQUENTIAL, sequential);
  }

  /** {@return whether a handler may be called more than once for a message} */
  public boolean isIdempotent() {
    return get(IDEMPOTENT);
  }

  /**
   * Sets whether a handler may be called more than once for a message.
   *
   * @param idempotent true repeats the messages that a change of the leader interrupts, within their timeout. A send is
   *     repeated with the later sends to its partition, so that they finally take effect in their order. One
   *     instance of the handler takes all the sends that a partition has in flight
   * @return this
   */
  public BusOptions setIdempotent(boolean idempotent) {
    return set(IDEMPOTENT, idempotent);
  }

  /** {@return whether a message without a principal fails with the status 401} */
  public boolean isPrincipalRequired() {
    return get(PRINCIPAL_REQUIRED);
  }

  /**
   * Sets whether a message without a principal fails with the status 401.
   *
   * @param principalRequired true serves only the users whom {@code BoroughWeb.bridgeHandler} has named
   * @return this
   */
  public BusOptions setPrincipalRequired(boolean principalRequired) {
    return set(PRINCIPAL_REQUIRED, principalRequired);
  }
}
