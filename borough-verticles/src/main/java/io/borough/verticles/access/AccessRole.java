package io.borough.verticles.access;

import java.util.Locale;

/** What a client is for. A client may have several roles. */
public enum AccessRole {
  /** Reads the entries of partitions. */
  READER,
  /** Reads and writes the entries of partitions. */
  WRITER,
  /** Sends requests to the handlers of partitions. */
  CALLER,
  /** Sees nodes, shards and metrics, as every role does, and nothing else. */
  MONITOR,
  /** Changes the cluster, and retries or drops dead letters without seeing their content. */
  OPERATOR;

  /** Returns the role's name as files, claims and flags have it. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
