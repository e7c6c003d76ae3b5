package io.borough;

import org.jspecify.annotations.Nullable;

/**
 * Where a change feed begins, and what it delivers. By default it begins now, and has every key with its value.
 *
 * <p>Not safe for use by several threads; a feed keeps a copy.
 */
public final class ChangeOptions {
  private ChangeCursor after;
  private boolean snapshot;
  private boolean interleaved;
  private boolean startOver;
  private KeyRange range = KeyRange.all();
  private boolean values = true;
  private boolean progress;

  /** Makes the default options. */
  public ChangeOptions() {}

  /**
   * Copies options.
   *
   * @param other what to copy
   */
  public ChangeOptions(ChangeOptions other) {
    after = other.after;
    snapshot = other.snapshot;
    interleaved = other.interleaved;
    startOver = other.startOver;
    range = other.range;
    values = other.values;
    progress = other.progress;
  }

  /** {@return the cursor after which the feed begins, or null} */
  public @Nullable ChangeCursor getAfter() {
    return after;
  }

  /**
   * Resumes a feed after a cursor. A cursor that was taken within a snapshot resumes with a new snapshot.
   *
   * @param after of the same partition or prefix; null for none, which is the default
   * @return this
   */
  public ChangeOptions setAfter(@Nullable ChangeCursor after) {
    this.after = after;
    return this;
  }

  /** {@return whether a feed without a cursor begins with a snapshot} */
  public boolean isSnapshot() {
    return snapshot;
  }

  /**
   * Makes a feed without a {@linkplain #setAfter cursor} begin with the present entries, between the marks {@link
   * Change.Kind#SNAPSHOT_BEGIN} and {@link Change.Kind#SNAPSHOT_END}. The changes follow without a gap. So a reader may
   * set both this option and its saved cursor, which is null at its first start.
   *
   * @param snapshot false, the default, begins now
   * @return this
   */
  public ChangeOptions setSnapshot(boolean snapshot) {
    this.snapshot = snapshot;
    return this;
  }

  /** {@return whether a snapshot has changes among its entries} */
  public boolean isInterleaved() {
    return interleaved;
  }

  /**
   * Lets each snapshot of the feed have changes among its entries, so that it ends at any size, under any writes that
   * the reader can follow. It also continues when a node dies or the reader pauses. Use it to keep a copy.
   *
   * <p>The entries are then read a page at a time, and each is current at its place in the feed. The changes since the
   * first page come between them: whole, in order, and also for keys that are unread. So an entry may repeat a put, and
   * only at {@link Change.Kind#SNAPSHOT_END} is the copy complete. An entry has no {@linkplain Change#time() time}.
   *
   * @param interleaved false, the default, reads each shard as it was at one moment
   * @return this
   */
  public ChangeOptions setInterleaved(boolean interleaved) {
    this.interleaved = interleaved;
    return this;
  }

  /** {@return whether a feed that has lost its history starts over with a snapshot} */
  public boolean isStartOver() {
    return startOver;
  }

  /**
   * Makes a feed start over with a snapshot where it would fail with {@code COMPACTED}. A feed over a prefix starts
   * over for all partitions, also when only one shard has lost the history. If such a feed has lost it between a
   * snapshot and catching up, the next snapshot is {@linkplain #setInterleaved interleaved}.
   *
   * @param startOver false by default
   * @return this
   */
  public ChangeOptions setStartOver(boolean startOver) {
    this.startOver = startOver;
    return this;
  }

  /** {@return the keys whose changes are delivered; never null} */
  public KeyRange getRange() {
    return range;
  }

  /**
   * Limits the feed to a range of keys in each partition. A clear that overlaps the range, and a drop, are delivered.
   *
   * @param range null means every key, which is the default
   * @return this
   */
  public ChangeOptions setRange(@Nullable KeyRange range) {
    this.range = range == null ? KeyRange.all() : range;
    return this;
  }

  /** {@return whether puts have their values} */
  public boolean isValues() {
    return values;
  }

  /**
   * Sets whether puts have their values.
   *
   * @param values true by default
   * @return this
   */
  public ChangeOptions setValues(boolean values) {
    this.values = values;
    return this;
  }

  /** {@return whether the feed has marks of its progress} */
  public boolean isProgress() {
    return progress;
  }

  /**
   * Asks for the marks {@link Change.Kind#PROGRESS} and {@link Change.Kind#CAUGHT_UP}. A reader that saves its cursor
   * needs them: writes to other partitions push a cursor out of the history, although the feed has no change. Without a
   * change a shard causes up to five marks a second, and none while it is not written.
   *
   * @param progress false by default
   * @return this
   */
  public ChangeOptions setProgress(boolean progress) {
    this.progress = progress;
    return this;
  }
}
