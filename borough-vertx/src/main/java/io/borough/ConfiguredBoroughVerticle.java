package io.borough;

/**
 * A {@link BoroughVerticle} whose configuration must have the object {@code borough}. Otherwise its deployment fails
 * with {@code INVALID_OPTION}, before a node is created.
 *
 * <p>Use it, or a subclass, as the main verticle of Vert.x's launcher. The launcher only warns of a {@code --conf} that
 * it cannot read, and a plain {@code BoroughVerticle} then founds a new, empty cluster with the default options.
 */
public class ConfiguredBoroughVerticle extends BoroughVerticle {
  /** Creates a verticle that finds its options in {@link #config()}. */
  public ConfiguredBoroughVerticle() {
    super(null, true);
  }
}
