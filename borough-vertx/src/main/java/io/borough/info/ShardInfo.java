package io.borough.info;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A shard's row in the ring.
 *
 * @param shard its number; 0 is the system shard, which holds the ring
 * @param epoch the version of its row, which grows with every change of its replicas
 * @param leader the id of the node that leads it; null when none is known
 * @param replicas the ids of the nodes that hold it, preferred leader first
 * @param move the change under way, as an object for people to read; null when there is none
 * @param arc the hashes of its partitions; null for the system shard
 * @param splitting whether a {@linkplain io.borough.Admin#split split} of it has begun and is not decided yet
 */
public record ShardInfo(int shard, long epoch, @Nullable String leader, List<String> replicas,
    @Nullable JsonObject move, @Nullable Arc arc, boolean splitting) {
  /**
   * A range of the 64-bit hashes of partitions' names.
   *
   * @param first the first hash, unsigned
   * @param last the last hash, unsigned
   */
  public record Arc(long first, long last) {
    /** Returns which part of all hashes the arc has, above 0 and up to 1. A shard has about that part of the names. */
    public double share() {
      return (((last - first) >>> 1) + 1.0) / 0x1p63;
    }

    private JsonObject toJson() {
      return JsonObject.of("first", HexFormat.of().toHexDigits(first), "last", HexFormat.of().toHexDigits(last),
          "share", share());
    }
  }

  /** Copies the replicas and the move. */
  public ShardInfo {
    replicas = List.copyOf(replicas);
    move = move == null ? null : move.copy();
  }

  /** Creates a row without an arc. */
  public ShardInfo(int shard, long epoch, @Nullable String leader, List<String> replicas, @Nullable JsonObject move) {
    this(shard, epoch, leader, replicas, move, null, false);
  }

  /**
   * Returns the change under way.
   *
   * @return a copy, or null when there is none
   */
  public @Nullable JsonObject move() {
    return move == null ? null : move.copy();
  }

  /** Returns whether no change is under way and the preferred leader leads. */
  boolean isSettled() {
    return move == null && !splitting && !replicas.isEmpty() && replicas.get(0).equals(leader);
  }

  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"shard","epoch","leader","replicas","move"}}; leader and move may be null. With an arc also
   *     {@code "arc":{"first","last","share"}}, whose hashes have 16 hex digits; {@code "splitting":true} while it is
   */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("shard", shard).put("epoch", epoch).put("leader", leader)
        .put("replicas", new JsonArray(List.copyOf(replicas))).put("move", move());
    if (arc != null) {
      json.put("arc", arc.toJson());
    }
    return splitting ? json.put("splitting", true) : json;
  }
}
