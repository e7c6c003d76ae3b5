package io.borough;

/**
 * A {@link BoroughVerticle} that takes its options from its configuration, by the rules of {@link
 * BoroughVerticle#BoroughVerticle()}. Use it, or a subclass, as the main verticle of Vert.x's launcher.
 */
public class ConfiguredBoroughVerticle extends BoroughVerticle {
  /** Creates a verticle that finds its options in {@link #config()}. */
  public ConfiguredBoroughVerticle() {}
}
