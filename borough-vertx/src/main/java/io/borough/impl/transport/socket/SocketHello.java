package io.borough.impl.transport.socket;

import io.borough.impl.topology.BusId;
import io.borough.impl.transport.frame.Lane;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;

/**
 * The first packet in each direction of a connection between two {@link SocketCarrier}s.
 *
 * @param clusterName the sender's cluster, by name
 * @param isNode whether the sender holds data; otherwise it is a client
 * @param lane the {@link Lane} of this connection, by its index
 * @param address host:port at which the sender accepts connections; empty when it accepts none
 */
record SocketHello(String clusterName, BusId busId, boolean isNode, int lane, String address) {
  /** The version of everything on a connection but the contents of frames, which have a version of their own. */
  static final int VERSION = 1;

  private static final int MAGIC = 0x424f524f; // "BORO"

  void writeTo(WireWriter wire) {
    wire.int32(MAGIC).int8(VERSION).text(clusterName).message(busId).bool(isNode).int8(lane).text(address);
  }

  /**
   * Reads a hello. Later builds may add fields at its end.
   *
   * @throws WireFormatException when the bytes are no hello of this version
   */
  static SocketHello readFrom(WireReader wire) {
    if (wire.int32() != MAGIC) {
      throw new WireFormatException("it does not speak Borough's protocol");
    }
    int version = wire.int8();
    if (version != VERSION) {
      throw new WireFormatException("its connections have version " + version + ", those of this node " + VERSION);
    }
    SocketHello hello =
        new SocketHello(wire.text(), BusId.readFrom(wire), wire.bool(), wire.int8(), wire.text());
    if (hello.lane >= Lane.values().length || hello.busId.text().isEmpty()) {
      throw new WireFormatException("it names no lane or no bus id that this node knows");
    }
    if (!hello.address.isEmpty() && !isAddress(hello.address)) {
      throw new WireFormatException("its address is not HOST:PORT");
    }
    return hello;
  }

  private static boolean isAddress(String text) {
    int colon = text.lastIndexOf(':');
    return colon > 0 && text.substring(0, colon).chars().allMatch(each -> each > ' ' && each < 127)
        && text.substring(colon + 1).matches("[0-9]{1,5}") && isPort(Integer.parseInt(text.substring(colon + 1)));
  }

  private static boolean isPort(int number) {
    return number > 0 && number < 65_536;
  }
}
