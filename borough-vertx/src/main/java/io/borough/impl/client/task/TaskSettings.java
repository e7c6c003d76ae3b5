package io.borough.impl.client.task;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.info.TaskLimits.Limits;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What operators have set for the names of tasks. All settings are one entry, so a node needs one read for them:
 *
 * <pre>
 * int8 version, list of (text name, bool paused, int32 rate, int64 periodMs, int32 running)
 * </pre>
 *
 * <p>Thread: any.
 */
public record TaskSettings(SortedMap<String, Setting> byName) {
  /** The partition of the entry, which it shares with the schemas: any other name may be an application's. */
  public static final String PARTITION = OwnPartitions.SCHEMAS.prefix();
  /** Sets nothing. */
  public static final TaskSettings NONE = new TaskSettings(Collections.emptySortedMap());

  private static final int VERSION = 1;

  /** The pause and the limits of one name. */
  public record Setting(boolean paused, Limits limits) {
    /** Sets nothing. */
    public static final Setting NONE = new Setting(false, Limits.NONE);
  }

  /** Returns the key of the entry. */
  public static Buffer key() {
    return Buffer.buffer("tasks");
  }

  /**
   * Reads the entry's value, which is null while there is no entry.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when somebody else has written the value
   */
  public static TaskSettings of(Buffer stored) {
    if (stored == null) {
      return NONE;
    }
    try {
      WireReader wire = new WireReader(stored);
      wire.version(VERSION);
      SortedMap<String, Setting> read = new TreeMap<>();
      wire.list(in -> Map.entry(in.text(), settingOf(in))).forEach(each -> read.put(each.getKey(), each.getValue()));
      wire.end();
      return new TaskSettings(read);
    } catch (WireFormatException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the entry \"" + key() + "\" of the partition " + PARTITION
          + " does not hold the settings of tasks; delete that entry: " + e.getMessage());
    }
  }

  private static Setting settingOf(WireReader wire) {
    boolean paused = wire.bool();
    Limits limits = new Limits(wire.int32(), Duration.ofMillis(wire.int64()), wire.int32());
    if (limits.rate() < 0 || limits.running() < 0 || limits.rate() > 0 && limits.per().toMillis() < 1) {
      throw new WireFormatException("a limit is out of its range");
    }
    return new Setting(paused, limits);
  }

  /** Returns the setting of a name, which may be {@link Setting#NONE}. */
  public Setting get(String name) {
    return byName.getOrDefault(name, Setting.NONE);
  }

  /** Returns these settings with another one for a name. A setting that sets nothing is not kept. */
  public TaskSettings with(String name, Setting setting) {
    SortedMap<String, Setting> next = new TreeMap<>(byName);
    next.compute(name, (same, former) -> setting.equals(Setting.NONE) ? null : setting);
    return new TaskSettings(next);
  }

  /** Returns the entry's value. */
  public Buffer toBuffer() {
    return new WireWriter().int8(VERSION).list(List.copyOf(byName.keySet()), (out, name) -> {
      Limits limits = get(name).limits();
      out.text(name).bool(get(name).paused()).int32(limits.rate()).int64(limits.per().toMillis())
          .int32(limits.running());
    }).toBuffer();
  }
}
