package io.borough.verticles.backup.store;

/**
 * What becomes of an erasure that a {@linkplain Lineage relative} has made after a cluster's last backup. A target
 * cannot tell whether the relative has succeeded that cluster, or is a copy for tests.
 */
public enum RelativeErasures {
  /** The relative's erasures count as the cluster's own. */
  APPLY,
  /** Only the cluster's own erasures count. */
  IGNORE
}
