package io.borough.impl.spi;

/** A turn or an activation by which an actor tells the node what its fields weigh. */
public interface WeighedFields {
  /**
   * Sets the weight until the actor sets another.
   *
   * @param bytes of the heap that the actor's fields take, without its declared values
   * @param worthKeeping false to have the actor evicted as soon as it has no requests
   */
  void weighFields(long bytes, boolean worthKeeping);
}
