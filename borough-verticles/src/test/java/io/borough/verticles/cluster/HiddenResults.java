package io.borough.verticles.cluster;

/** A public interface with a result that other packages cannot name. */
public interface HiddenResults {
  HiddenResult latest();
}
