package io.borough.verticles.access;

import io.borough.Principal;
import io.borough.error.RejectedException;
import io.borough.impl.topology.OwnPartitions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * What one client may do. Immutable.
 *
 * @param name the client's name, for the audit log
 * @param roles the client's roles; without any it may do nothing
 * @param prefixes the beginnings of the names of those partitions that the client may use; empty for all partitions
 * @param principal whom the client's requests are made for; null for nobody
 */
public record Grant(String name, Set<AccessRole> roles, List<String> prefixes, Principal principal) {
  private static final Set<String> FIELDS = Set.of("roles", "prefixes");

  /**
   * Checks and copies the values.
   *
   * @throws IllegalArgumentException when a prefix is empty, or when the role operator has prefixes, which would not
   *     limit it
   */
  public Grant {
    that(prefixes.stream().noneMatch(String::isEmpty),
        "a prefix is empty; without prefixes all partitions are allowed");
    that(prefixes.isEmpty() || !roles.contains(AccessRole.OPERATOR),
        "the role operator is for the whole cluster and cannot have prefixes");
    roles = Set.copyOf(roles);
    prefixes = List.copyOf(prefixes);
  }

  /** Makes the grant of a client whose name is that of its principal. */
  public Grant(String name, Set<AccessRole> roles, List<String> prefixes) {
    this(name, roles, prefixes, principalOf(name, new JsonObject()));
  }

  /** Returns this grant with the principal of a name, which may be null, and of claims. */
  Grant actingFor(String subject, JsonObject claims) {
    return new Grant(name, roles, prefixes, principalOf(subject, claims));
  }

  private static Principal principalOf(String name, JsonObject claims) {
    try {
      return Principal.of(name, claims);
    } catch (RejectedException e) { // such credentials keep their roles, and a shortened name might be another's
      return null;
    }
  }

  /** Returns a grant of everything. */
  public static Grant ofEverything(String name) {
    return new Grant(name, EnumSet.allOf(AccessRole.class), List.of());
  }

  /**
   * Reads a grant from the fields {@code roles} and {@code prefixes} of a line of the tokens file, or of a claim.
   *
   * @throws IllegalArgumentException when a field is malformed, or unknown: a misspelt {@code prefixes} must not allow
   *     every partition. The message does not repeat values
   */
  static Grant read(String name, JsonObject json) {
    that(FIELDS.containsAll(json.fieldNames()), "the fields of a grant are roles and prefixes");
    Set<AccessRole> roles = EnumSet.noneOf(AccessRole.class);
    for (String role : texts(json, "roles")) {
      roles.add(roleOf(role));
    }
    that(!roles.isEmpty(), "roles: a role is missing");
    List<String> prefixes = texts(json, "prefixes");
    that(!prefixes.isEmpty() || !json.containsKey("prefixes"),
        "prefixes: is empty; leave the field out to allow all partitions");
    return new Grant(name, roles, prefixes);
  }

  /** Writes the fields that {@link #read} reads. */
  JsonObject write(JsonObject json) {
    json.put("roles", new JsonArray(roles.stream().sorted().map(AccessRole::toString).toList()));
    return prefixes.isEmpty() ? json : json.put("prefixes", new JsonArray(prefixes));
  }

  private static AccessRole roleOf(String text) {
    for (AccessRole role : AccessRole.values()) {
      if (role.toString().equalsIgnoreCase(text.strip())) {
        return role;
      }
    }
    throw new IllegalArgumentException("roles: a role is one of " + List.of(AccessRole.values()));
  }

  private static List<String> texts(JsonObject json, String field) {
    Object value = json.getValue(field, new JsonArray());
    that(value instanceof JsonArray array && array.stream().allMatch(String.class::isInstance),
        field + " must be an array of texts");
    List<String> texts = new ArrayList<>();
    ((JsonArray) value).forEach(text -> texts.add((String) text));
    return texts;
  }

  /**
   * Decides whether the client may do something.
   *
   * @param needed what the route needs
   * @param partition the name of the partition that it is about; null when it is about none
   */
  public boolean allows(Permission needed, String partition) {
    return needed.roles().stream().anyMatch(roles::contains)
        && (partition == null || prefixes.isEmpty()
            || prefixes.stream().anyMatch(granted -> OwnPartitions.isOpenedBy(granted, partition)));
  }

  static void that(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }
}
