package io.borough.impl.client.sweep;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The version of a partition, which is an ordinary entry, so that backups and exports carry it.
 *
 * <p>Stored format: {@code {"boroughVersion":2}}. Between two steps of the migration to version 3 it is {@code
 * {"boroughVersion":2,"migrating":{...}}}. Until the last migration has ended, it may also have {@code
 * "origin":{"version":1,"touched":[...]}}, which earlier builds drop. Any other value is the application's own.
 *
 * @param version the last version whose migration has ended
 * @param progress what the steps of the next migration have done; null when none has taken effect
 * @param origin null unless the end of the migrations must know it
 */
public record StoredVersion(int version, Map<String, String> progress, Origin origin) {
  /** The key, which no declaration can name. Never changed. */
  public static final Buffer KEY = Buffer.buffer(":/version");

  private static final String VERSION = "boroughVersion";
  private static final String MIGRATING = "migrating";
  private static final String ORIGIN = "origin";

  /**
   * The version at which a partition's migrations began, and what they have written or walked since.
   *
   * @param touched keys of values and prefixes of tables
   */
  public record Origin(int version, Set<String> touched) {
    private static Origin of(JsonObject json) {
      return json == null ? null : new Origin(json.getInteger("version", 0),
          json.getJsonArray("touched", JsonArray.of()).stream().map(String::valueOf).collect(Collectors.toSet()));
    }

    private JsonObject toJson() {
      return JsonObject.of("version", version, "touched", new JsonArray(touched.stream().sorted().toList()));
    }
  }

  /** Creates a version without an origin. */
  public StoredVersion(int version, Map<String, String> progress) {
    this(version, progress, null);
  }

  /** Decodes the value of {@link #KEY}. Returns null for null, and for a value that is no version. */
  public static StoredVersion of(Buffer stored) {
    try {
      JsonObject json = stored == null ? null : new JsonObject(stored);
      if (json == null || !(json.getValue(VERSION) instanceof Integer version) || version < 0) {
        return null;
      }
      JsonObject steps = json.getJsonObject(MIGRATING);
      return new StoredVersion(version, steps == null ? null
          : steps.stream().collect(Collectors.toMap(Map.Entry::getKey, part -> String.valueOf(part.getValue()))),
          Origin.of(json.getJsonObject(ORIGIN)));
    } catch (DecodeException | ClassCastException e) {
      return null;
    }
  }

  /** Returns whether a part of the partition has the form of the next version. */
  public boolean isMigrating() {
    return progress != null;
  }

  /** Returns the version whose form the state had before the migrations that are under way. */
  public int originVersion() {
    return origin == null ? version : origin.version();
  }

  /** Returns the lowest version of the code that may touch the partition. */
  public long neededVersion() {
    return isMigrating() ? version + 1L : version;
  }

  /** Returns the value of {@link #KEY}. */
  public Buffer toBuffer() {
    JsonObject json = new JsonObject().put(VERSION, version);
    if (origin != null) {
      json.put(ORIGIN, origin.toJson());
    }
    return (isMigrating() ? json.put(MIGRATING, new JsonObject(new TreeMap<>(progress))) : json).toBuffer();
  }
}
