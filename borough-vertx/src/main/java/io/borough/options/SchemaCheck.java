package io.borough.options;

/** What a data node does with a deployment that would misread stored state or strand pending work. */
public enum SchemaCheck {
  /** The deployment fails with {@code INCOMPATIBLE_SCHEMA} before it serves. Migrations and views are checked too. */
  REFUSE,
  /** The deployment serves at once, and the node logs the differences. The cluster remembers it as accepted. */
  WARN,
  /** The node compares and remembers nothing, and creates no actor to read its declarations. */
  OFF,
  /**
   * As {@link #REFUSE}, and also refuses what the check only suspects, such as a stored field that goes when one of
   * another name comes.
   */
  STRICT;

  /** {@return whether an unsafe change is refused} */
  public boolean refuses() {
    return this == REFUSE || this == STRICT;
  }
}
