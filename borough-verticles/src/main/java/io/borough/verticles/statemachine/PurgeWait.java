package io.borough.verticles.statemachine;

import io.borough.impl.message.PurgeReason;

/**
 * What a purge waits for.
 *
 * @param detail completes the reason's clause, for example with the name of a folder
 */
public record PurgeWait(PurgeReason reason, String detail) {
  public PurgeWait(PurgeReason reason) {
    this(reason, "");
  }
}
