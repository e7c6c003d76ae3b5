package io.borough.options;

import io.borough.impl.options.Checks;
import io.vertx.core.json.JsonObject;

/** The options of backups. They should be the same on every data node of a cluster. */
public final class BackupOptions extends AbstractOptions<BackupOptions> {
  /** Empty: no target. */
  public static final String DEFAULT_TO = "";
  /** 0: no schedule. */
  public static final long DEFAULT_EVERY_MS = 0;
  /** 0: the log is not backed up. */
  public static final long DEFAULT_LOG_EVERY_MS = 0;
  /** 1 GiB: a minute of a shard that writes 17 MiB a second. */
  public static final long DEFAULT_LOG_BYTES = Checks.GIB;
  /** 7: a week of daily backups. */
  public static final int DEFAULT_KEEP = 7;
  /** 32 MiB a second: a quarter of a link of 1 Gbit/s, and 100 GiB within an hour. */
  public static final long DEFAULT_BYTES_PER_SECOND = 32L * Checks.MIB;

  private static final long YEAR_MS = 366 * 86_400_000L;
  private static final OptionSchema SCHEMA = new OptionSchema();
  private static final Option<String> TO = SCHEMA.path("to", DEFAULT_TO, 0, 4_096);
  private static final Option<Long> EVERY_MS = SCHEMA.int64("everyMs", DEFAULT_EVERY_MS, 0, YEAR_MS);
  private static final Option<Long> LOG_EVERY_MS = SCHEMA.int64("logEveryMs", DEFAULT_LOG_EVERY_MS, 0, YEAR_MS);
  private static final Option<Long> LOG_BYTES = SCHEMA.int64("logBytes", DEFAULT_LOG_BYTES, 0, 1_024 * Checks.GIB);
  private static final Option<Integer> KEEP = SCHEMA.int32("keep", DEFAULT_KEEP, 1, 1_000);
  private static final Option<Long> BYTES_PER_SECOND =
      SCHEMA.int64("bytesPerSecond", DEFAULT_BYTES_PER_SECOND, 0, 1_024 * Checks.GIB);

  /** Makes the default options. */
  public BackupOptions() {
    super(SCHEMA);
  }

  /**
   * Copies options.
   *
   * @param other what to copy
   */
  public BackupOptions(BackupOptions other) {
    super(other);
  }

  /**
   * Reads options from JSON; a field that is left out or null keeps its default.
   *
   * @param json an object as {@link #toJson()} makes
   * @throws IllegalArgumentException when a field is unknown, of another type or out of range; the message names it
   */
  public BackupOptions(JsonObject json) {
    super(SCHEMA, json);
  }

  /** {@return the target of backups; empty when there is none} */
  public String getTo() {
    return get(TO);
  }

  /**
   * Sets the target of backups. Each node uploads its own replicas, so all must reach the same target.
   *
   * @param to a folder that all nodes share, a {@code file:} URI, or {@code s3://bucket/prefix}, which needs the
   *     artifact {@code borough-s3}; empty, the default, for no backups
   * @return this
   * @throws IllegalArgumentException when it has more than 4,096 characters, or blanks around it
   */
  public BackupOptions setTo(String to) {
    return set(TO, to);
  }

  /** {@return the time from one scheduled backup to the next; milliseconds, 0 for no schedule} */
  public long getEveryMs() {
    return get(EVERY_MS);
  }

  /**
   * Sets the age of the last complete backup at which the cluster makes the next one by itself. Needs a target.
   *
   * @param everyMs milliseconds, 1,000 to a year; 0, the default, for no schedule
   * @return this
   * @throws IllegalArgumentException when negative or above a year
   */
  public BackupOptions setEveryMs(long everyMs) {
    return set(EVERY_MS, everyMs);
  }

  /** {@return the time from one backup of the log to the next; milliseconds, 0 for none} */
  public long getLogEveryMs() {
    return get(LOG_EVERY_MS);
  }

  /**
   * Sets how often the cluster adds its new log entries to the target, so that times between full backups can be
   * restored. Needs a target, and begins with a full backup.
   *
   * @param logEveryMs milliseconds, 1,000 to a year; 0, the default, for no backup of the log
   * @return this
   * @throws IllegalArgumentException when negative or above a year
   */
  public BackupOptions setLogEveryMs(long logEveryMs) {
    return set(LOG_EVERY_MS, logEveryMs);
  }

  /** {@return how much log each replica keeps only because the target does not have it yet; bytes} */
  public long getLogBytes() {
    return get(LOG_BYTES);
  }

  /**
   * Sets how much log each replica keeps only because the target does not have it yet. When no replica has the entries
   * any more, their times cannot be restored, and the cluster makes a full backup.
   *
   * @param logBytes 1 GiB by default
   * @return this
   * @throws IllegalArgumentException when negative or above 1 TiB
   */
  public BackupOptions setLogBytes(long logBytes) {
    return set(LOG_BYTES, logBytes);
  }

  /** {@return how many complete backups of this cluster the target keeps; 1 to 1,000} */
  public int getKeep() {
    return get(KEEP);
  }

  /**
   * Sets how many complete backups of this cluster the target keeps. Older ones are deleted before and after each
   * backup. The first backup after a split does not count.
   *
   * @param keep 1 to 1,000; 7 by default
   * @return this
   * @throws IllegalArgumentException when out of that range
   */
  public BackupOptions setKeep(int keep) {
    return set(KEEP, keep);
  }

  /** {@return how fast a node uploads; bytes a second, 0 for no limit} */
  public long getBytesPerSecond() {
    return get(BYTES_PER_SECOND);
  }

  /**
   * Sets how fast a node uploads.
   *
   * @param bytesPerSecond 0 for no limit; 32 MiB by default
   * @return this
   * @throws IllegalArgumentException when negative or above 1 TiB
   */
  public BackupOptions setBytesPerSecond(long bytesPerSecond) {
    return set(BYTES_PER_SECOND, bytesPerSecond);
  }

  /** Checks the options that must fit each other. */
  void validate() {
    Checks.that(getEveryMs() == 0 || getEveryMs() >= 1_000, "backup.everyMs: must be 0 or at least 1000");
    Checks.that(getEveryMs() == 0 || !getTo().isEmpty(), "backup.everyMs: needs backup.to, the target of backups");
    Checks.that(getLogEveryMs() == 0 || getLogEveryMs() >= 1_000, "backup.logEveryMs: must be 0 or at least 1000");
    Checks.that(getLogEveryMs() == 0 || !getTo().isEmpty(),
        "backup.logEveryMs: needs backup.to, the target of backups");
  }
}
