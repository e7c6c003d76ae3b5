package io.borough.verticles.access;

import static io.borough.verticles.access.AccessRole.OPERATOR;
import static io.borough.verticles.access.AccessRole.READER;
import static io.borough.verticles.access.AccessRole.WRITER;

import java.util.EnumSet;
import java.util.Set;

/** What a route of the gateway needs, and the roles that have it. */
public enum Permission {
  /** For probes: no credentials are needed. */
  NONE(EnumSet.allOf(AccessRole.class)),
  /** Shows nodes, shards and metrics, where no keys and values are. Every role may. */
  VIEW(EnumSet.allOf(AccessRole.class)),
  /** Reads entries. */
  READ(EnumSet.of(READER, WRITER)),
  /** Shows names, numbers and times, as of outboxes. What messages and failures say needs {@link #READ} too. */
  INSPECT(EnumSet.of(READER, WRITER, OPERATOR)),
  /** Writes entries. */
  WRITE(EnumSet.of(WRITER)),
  /** Calls a partition's handler. */
  CALL(EnumSet.of(AccessRole.CALLER)),
  /** Changes the cluster, migrates partitions, or ends a dead letter; the audit log has each such request. */
  OPERATE(EnumSet.of(OPERATOR));

  private final Set<AccessRole> roles;

  Permission(Set<AccessRole> roles) {
    this.roles = roles;
  }

  /** Returns the roles of which one is enough. */
  Set<AccessRole> roles() {
    return roles;
  }
}
