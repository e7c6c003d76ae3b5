package io.borough.verticles.ring;

import io.borough.impl.topology.Ring;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import java.util.zip.CRC32C;

/** The bytes of {@code ring.bin}: version 1, CRC-32C of the ring's bytes, their length, the ring's bytes. */
final class RingFile {
  private static final int VERSION = 1;

  private RingFile() {}

  static byte[] toBytes(Ring ring) {
    byte[] body = WireWriter.bytesOf(ring);
    return new WireWriter(body.length + 9).int8(VERSION).int32(checksum(body)).bytes(body).toBytes();
  }

  /**
   * Reads the bytes that {@link #toBytes} returned, and returns the ring {@linkplain Ring#lifted lifted}.
   *
   * @throws IllegalArgumentException when the bytes are damaged
   * @throws io.borough.error.RejectedException {@code FORMAT_TOO_NEW} when the ring has a later feature level
   */
  static Ring read(byte[] bytes) {
    return readAsStored(bytes).lifted();
  }

  /** Reads like {@link #read}, but keeps the feature level that the ring was stored with. */
  static Ring readAsStored(byte[] bytes) {
    WireReader wire = new WireReader(bytes);
    wire.version(VERSION);
    int checksum = wire.int32();
    byte[] body = wire.bytes();
    wire.end();
    if (checksum != checksum(body)) {
      throw new IllegalArgumentException("its checksum differs");
    }
    return Ring.readAsStored(new WireReader(body));
  }

  private static int checksum(byte[] body) {
    CRC32C crc = new CRC32C();
    crc.update(body);
    return (int) crc.getValue();
  }
}
