package io.borough.verticles.storage.rocks;

import io.borough.impl.message.StorageMessages.ReadResult;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * What the reads of one store have lately found, from which follows how the next keys are read.
 *
 * <p>Thread: any. Readers may overwrite each other's notes, which are estimates; {@link ReadBounds} holds regardless.
 */
final class RecentReads {
  /** A larger value costs more to copy than a shared call saves. */
  static final int SMALL_BYTES = 16 * 1_024;
  /** So many values must be small in a row before small ones are expected. */
  static final int SMALL_RUN = 4_096;

  private static final int MAX_ABSENT_LEAD = 64;

  private final AtomicInteger untilSmall = new AtomicInteger(SMALL_RUN);
  private volatile int absentLead = -MAX_ABSENT_LEAD; // by how many the absent keys outnumber the present ones

  void note(List<ReadResult> found) {
    int lead = absentLead;
    boolean large = false;
    for (ReadResult each : found) {
      lead += each.value() == null ? 1 : -1;
      large |= each.value() != null && each.value().length() > SMALL_BYTES;
    }
    lead = Math.max(-MAX_ABSENT_LEAD, Math.min(MAX_ABSENT_LEAD, lead));
    if (lead != absentLead) {
      absentLead = lead;
    }
    if (large) {
      untilSmall.set(SMALL_RUN);
    } else if (untilSmall.get() > 0) {
      untilSmall.addAndGet(-found.size());
    }
  }

  /** Returns how many values may be read before their bytes are checked. */
  int valuesAtOnce(ReadBounds bounds) {
    return untilSmall.get() > 0 ? bounds.valuesAtOnce() : bounds.smallValuesAtOnce();
  }

  boolean wereMostlyAbsent() {
    return absentLead > 0;
  }
}
