package io.borough.verticles.storage.stopped;

import io.borough.impl.topology.Arc;
import io.borough.verticles.statemachine.Untrimmed;
import java.util.HexFormat;

/**
 * What a stopped store says of its partitions. Pure.
 *
 * @param arc null when no entry has said it, which is before any split
 * @param untrimmed null unless the store may have records of the other half of a split
 */
public record StoredArc(Arc arc, Untrimmed untrimmed) {
  /** Stands for a store that has not said its arc. */
  public static final StoredArc UNKNOWN = new StoredArc(null, null);

  /** Returns the widest arc of which the store has all records, or null. Until its first trim that is both halves. */
  public Arc whole() {
    return isUndecided() ? new Arc(untrimmed.first(), untrimmed.last(), arc.epoch(), arc.in(), arc.out()) : arc;
  }

  private boolean isUndecided() {
    return untrimmed != null && !untrimmed.decided();
  }

  /** Returns whether the store has exactly the records of an arc, as far as it knows. */
  public boolean isTrimmedTo(Arc expected) {
    return arc == null || untrimmed == null && arc.spans(expected.first(), expected.last());
  }

  /** Returns a clause that says why this is no checkpoint of the shard of an arc, or null when it is one. */
  public String mismatch(Arc expected) {
    boolean fits = arc == null
        || (isUndecided() ? whole().covers(expected) : arc.spans(expected.first(), expected.last()));
    return fits ? null : "it holds the points " + pointsOf(whole()) + ", and the manifest says " + pointsOf(expected);
  }

  private static String pointsOf(Arc arc) {
    return HexFormat.of().toHexDigits(arc.first()) + " to " + HexFormat.of().toHexDigits(arc.last());
  }
}
