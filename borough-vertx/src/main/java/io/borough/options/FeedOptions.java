package io.borough.options;

import io.borough.impl.options.Checks;
import io.vertx.core.json.JsonObject;

/** The history that a data node keeps for change feeds. */
public final class FeedOptions extends AbstractOptions<FeedOptions> {
  /** -1, a thirty-second of the heap: enough for readers to change their node, and little beside the other limits. */
  public static final long DEFAULT_WINDOW_BYTES = -1;

  /** None: files cost a part of the rate of writes, and keep values that were deleted. */
  public static final long DEFAULT_HISTORY_BYTES = 0;

  private static final OptionSchema SCHEMA = new OptionSchema();
  private static final Option<Long> WINDOW_BYTES =
      SCHEMA.int64("windowBytes", DEFAULT_WINDOW_BYTES, -1, 64 * Checks.GIB);
  private static final Option<Long> HISTORY_BYTES =
      SCHEMA.int64("historyBytes", DEFAULT_HISTORY_BYTES, 0, 1_024 * Checks.GIB);

  /** Makes the default options. */
  public FeedOptions() {
    super(SCHEMA);
  }

  /**
   * Copies options.
   *
   * @param other what to copy
   */
  public FeedOptions(FeedOptions other) {
    super(other);
  }

  /**
   * Reads options from JSON; a field that is left out or null keeps its default.
   *
   * @param json an object as {@link #toJson()} makes
   * @throws IllegalArgumentException when a field is unknown, of another type or out of range; the message names it
   */
  public FeedOptions(JsonObject json) {
    super(SCHEMA, json);
  }

  /** {@return the bytes of recent writes that the node keeps in memory; -1 for a thirty-second of the heap} */
  public long getWindowBytes() {
    return get(WINDOW_BYTES);
  }

  /**
   * Sets how many bytes of recent writes the node keeps in memory, for all its replicas together. A node does not start
   * with more than half of its heap.
   *
   * @param windowBytes up to 64 GiB; 0 keeps none, so that the node serves no feed; -1, the default, is a thirty-second
   *     of the heap
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public FeedOptions setWindowBytes(long windowBytes) {
    return set(WINDOW_BYTES, windowBytes);
  }

  /** {@return the bytes of recent writes that the node keeps in files; 0 for none} */
  public long getHistoryBytes() {
    return get(HISTORY_BYTES);
  }

  /**
   * Sets how many bytes of recent writes the node keeps in files behind its window, for all its replicas together. With
   * them a cursor outlives a crash of all nodes, and a reader may fall further behind. The files are not synced, so a
   * power cut may shorten the history. They need a {@linkplain #setWindowBytes window}.
   *
   * @param historyBytes up to 1 TiB; 0, the default, keeps no files and deletes those of an earlier start
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public FeedOptions setHistoryBytes(long historyBytes) {
    return set(HISTORY_BYTES, historyBytes);
  }
}
