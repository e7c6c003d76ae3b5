package io.borough.cluster.impl;

import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The time and the chance of one shared data, which a simulation replaces. Thread: any.
 *
 * @param nanos a monotonic clock, which no change of the time of day moves
 * @param ids random ids, which no other node draws
 */
public record ClockAndIds(LongSupplier nanos, Supplier<UUID> ids) {
  /** Those of the machine. */
  public static final ClockAndIds SYSTEM = new ClockAndIds(System::nanoTime, UUID::randomUUID);
}
