package io.borough.verticles.shard.write;

import io.borough.impl.message.GatePermit;
import io.borough.impl.message.RaftMessages.TurnBegun;
import java.util.function.LongSupplier;

/** What is read of a shard when a turn begins, as {@link TurnBegun} describes it. Thread: any. */
public record TurnReadings(LongSupplier nowMs, LongSupplier logMs, LongSupplier revision) {
  TurnBegun begun(long turn, long directWrite, GatePermit permit) {
    return new TurnBegun(turn, directWrite, nowMs.getAsLong(), logMs.getAsLong(), revision.getAsLong(), permit);
  }
}
