package io.borough.impl.topology;

import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireValue;
import io.borough.impl.wire.WireWriter;

/** The address of a running node on the event bus: a new one at every start. Written as text. */
public record BusId(String text) implements WireValue, Comparable<BusId> {
  private static final int MAX_READ_LENGTH = 512; // a host's name fits twice; tables keep thousands of ids

  /**
   * Makes an id of its text.
   *
   * @throws IllegalArgumentException when the text is empty
   */
  public BusId {
    if (text.isEmpty()) {
      throw new IllegalArgumentException("a bus id is empty");
    }
  }

  /** Returns the id of the process that the node runs in, as the carrier of its messages knows it. */
  public String instance() {
    int dot = text.lastIndexOf('.');
    return dot < 0 ? text : text.substring(0, dot);
  }

  @Override
  public void writeTo(WireWriter wire) {
    wire.text(text);
  }

  public static BusId readFrom(WireReader wire) {
    String text = readText(wire);
    if (text.isEmpty()) {
      throw new WireFormatException("a bus id is empty");
    }
    return new BusId(text);
  }

  /**
   * Reads the text of an id, which may be empty.
   *
   * @throws WireFormatException when the text is longer than that of any node
   */
  public static String readText(WireReader wire) {
    String text = wire.text();
    if (text.length() > MAX_READ_LENGTH) {
      throw new WireFormatException("a bus id of " + text.length() + " characters");
    }
    return text;
  }

  @Override
  public int compareTo(BusId other) {
    return text.compareTo(other.text);
  }

  /** Returns the text alone. */
  @Override
  public String toString() {
    return text;
  }
}
