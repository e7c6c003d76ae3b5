package io.borough.impl.codec.fields;

/** Where JSON comes from, which decides what its reader refuses. */
public enum JsonReading {
  /** Declared state, whose changes the schema check has seen. Only a fraction for an integer is refused. */
  STORED,
  /** Any other stored value. Also refuses an object that has an unknown field and lacks a declared one. */
  STORED_UNSEEN,
  /** A method's result, or a stored message, timer, task or step. Refuses a simple value that would change. */
  SENT,
  /** A body or an item that no interface declares. Refuses as the last two do, and a number for an enum. */
  SENT_UNSEEN,
  /** A request, whose sender can correct it. Also refuses the lack of a required field, and a forbidden null. */
  REQUEST;

  /** Returns whether simple values are read leniently. */
  public boolean isStored() {
    return this == STORED || this == STORED_UNSEEN;
  }
}
