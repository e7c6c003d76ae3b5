package io.borough.impl.view;

import io.vertx.core.buffer.Buffer;
import java.util.List;

/** Reads the keys of a view's rows as text, without the key's class. Only a view with totals stores their types. */
public final class KeyParts {
  /** Knows no part of any key. */
  public static final KeyParts UNKNOWN = new KeyParts(null);

  private final TotalsShape shape; // null when it is unknown

  private KeyParts(TotalsShape shape) {
    this.shape = shape;
  }

  /** Returns the parts of the keys that a head serves. The head may be null. */
  static KeyParts of(ViewHead head) {
    return new KeyParts(head == null ? null : head.builds().servedTotals());
  }

  /** Returns the names of the key's components; none when they are unknown. */
  public List<String> names() {
    return shape == null ? List.of() : shape.partNames();
  }

  /** Returns a key's components; null when they are unknown, or when another version of the view has made the key. */
  public List<String> textsOf(Buffer key) {
    try {
      return shape == null || shape.depthOf(key) < shape.parts().size() ? null : shape.totalsOf(key, null).parts();
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
