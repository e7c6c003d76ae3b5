package io.borough.options;

/** What a data node does with a deployment that would misread stored state or strand pending work. */
public enum SchemaCheck {
  /** The deployment fails with {@code INCOMPATIBLE_SCHEMA} before it serves. Migrations and views are checked too. */
  REFUSE,
  /** The deployment serves at once, and the node logs the differences. The cluster remembers it as accepted. */
  WARN,
  /** The node compares and remembers nothing. It still refuses actors that cannot be created. */
  OFF;

  /** {@return whether an unsafe change is refused} */
  public boolean refuses() {
    return this == REFUSE;
  }
}
