package io.borough.impl.client.request;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The version of a partition, which is an ordinary entry, so that backups and exports carry it.
 *
 * <p>Stored format: {@code {"boroughVersion":2}}. Between two steps of the migration to version 3 it is {@code
 * {"boroughVersion":2,"migrating":{...}}}. Any other value under the key is the application's own.
 *
 * @param version the last version whose migration has ended
 * @param progress what the steps of the next migration have done; null when none has taken effect
 */
public record StoredVersion(int version, Map<String, String> progress) {
  /** The key, which no declaration can name. Never changed. */
  public static final Buffer KEY = Buffer.buffer(":/version");

  private static final String VERSION = "boroughVersion";
  private static final String MIGRATING = "migrating";

  /** Decodes the value of {@link #KEY}. Returns null for null, and for a value that is no version. */
  public static StoredVersion of(Buffer stored) {
    try {
      JsonObject json = stored == null ? null : new JsonObject(stored);
      if (json == null || !(json.getValue(VERSION) instanceof Integer version) || version < 0) {
        return null;
      }
      JsonObject steps = json.getJsonObject(MIGRATING);
      return new StoredVersion(version, steps == null ? null
          : steps.stream().collect(Collectors.toMap(Map.Entry::getKey, part -> String.valueOf(part.getValue()))));
    } catch (DecodeException | ClassCastException e) {
      return null;
    }
  }

  /** Returns whether a part of the partition has the form of the next version. */
  public boolean isMigrating() {
    return progress != null;
  }

  /** Returns the lowest version of the code that may touch the partition. */
  public long neededVersion() {
    return isMigrating() ? version + 1L : version;
  }

  /** Returns the value of {@link #KEY}. */
  public Buffer toBuffer() {
    JsonObject json = new JsonObject().put(VERSION, version);
    return (isMigrating() ? json.put(MIGRATING, new JsonObject(new TreeMap<>(progress))) : json).toBuffer();
  }
}
