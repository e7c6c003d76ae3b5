package io.borough.info;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result of a node's health checks.
 *
 * @param nodeId the node's id; null before its first start has read or created it
 * @param checks each check with its result
 */
public record Health(@Nullable String nodeId, List<Check> checks) {
  /** The id of the check that a node runs and is UP in its ring. */
  public static final String JOINED = "joined";

  /**
   * The result of one check.
   *
   * @param id what was checked, such as {@code joined} or {@code quorum}
   * @param cause why the check has failed; null when it has passed
   */
  public record Check(String id, @Nullable String cause) {
    /** Checks that the id is not null. */
    public Check {
      Objects.requireNonNull(id, "id");
    }

    /** {@return whether the check has passed} */
    public boolean isUp() {
      return cause == null;
    }
  }

  /** Copies the list. */
  public Health {
    checks = List.copyOf(checks);
  }

  /** {@return whether every check has passed} */
  public boolean isUp() {
    return checks.stream().allMatch(Check::isUp);
  }

  /** {@return the checks that have failed with their causes, in one line; empty when all have passed} */
  public String causes() {
    return checks.stream().filter(check -> !check.isUp()).map(check -> check.id() + ": " + check.cause())
        .collect(Collectors.joining("; "));
  }

  /** {@return the checks as the gateway's probes list them, which is the form of vertx-health-check} */
  public JsonObject toJson() {
    JsonArray each = new JsonArray();
    checks.forEach(check -> each.add(toJson(check)));
    return new JsonObject().put("status", status(isUp())).put("checks", each).put("outcome", status(isUp()));
  }

  private JsonObject toJson(Check check) {
    JsonObject json = new JsonObject().put("id", check.id()).put("status", status(check.isUp()));
    if (!check.isUp()) {
      return json.put("data", JsonObject.of("cause", check.cause()));
    }
    return check.id().equals(JOINED) ? json.put("data", JsonObject.of("nodeId", nodeId)) : json;
  }

  private static String status(boolean up) {
    return up ? "UP" : "DOWN";
  }
}
