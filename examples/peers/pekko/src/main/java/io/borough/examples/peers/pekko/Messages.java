package io.borough.examples.peers.pekko;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** The request to a counter, its reply, and their binary form, which goes straight into the transport's buffers. */
public final class Messages extends SerializerWithStringManifest implements ByteBufferSerializer {
  private static final int IDENTIFIER = 7_001; // Pekko reserves 0 to 40
  private static final int MAX_BYTES = 256;
  private static final String INCREMENT = "i";
  private static final String COUNTED = "c";

  /** Called by Pekko. */
  public Messages() {}

  /** Asks a counter to add one; the reply repeats the id. */
  record Increment(long id, String counter) {}

  /** Says that an increment is durable. */
  record Counted(long id, long count) {}

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return message instanceof Increment ? INCREMENT : COUNTED;
  }

  @Override
  public void toBinary(Object message, ByteBuffer buffer) {
    if (message instanceof Increment increment) {
      buffer.putLong(increment.id()).put(increment.counter().getBytes(UTF_8));
    } else {
      Counted counted = (Counted) message;
      buffer.putLong(counted.id()).putLong(counted.count());
    }
  }

  @Override
  public byte[] toBinary(Object message) {
    ByteBuffer buffer = ByteBuffer.allocate(MAX_BYTES);
    toBinary(message, buffer);
    return Arrays.copyOf(buffer.array(), buffer.position());
  }

  @Override
  public Object fromBinary(ByteBuffer buffer, String manifest) {
    long id = buffer.getLong();
    if (manifest.equals(COUNTED)) {
      return new Counted(id, buffer.getLong());
    }
    byte[] counter = new byte[buffer.remaining()];
    buffer.get(counter);
    return new Increment(id, new String(counter, UTF_8));
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    return fromBinary(ByteBuffer.wrap(bytes), manifest);
  }
}
