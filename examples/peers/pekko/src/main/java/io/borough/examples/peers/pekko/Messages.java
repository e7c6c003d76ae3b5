package io.borough.examples.peers.pekko;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.pekko.serialization.ByteBufferSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** The requests, their reply, and their binary form, which goes straight into the transport's buffers. */
public final class Messages extends SerializerWithStringManifest implements ByteBufferSerializer {
  private static final int IDENTIFIER = 7_001; // Pekko reserves 0 to 40
  private static final int MAX_BYTES = 256;
  private static final String INCREMENT = "i";
  private static final String TRANSFER = "t";
  private static final String CREDIT = "r";
  private static final String COUNTED = "c";

  /** Called by Pekko. */
  public Messages() {}

  /** Asks a counter to add one; the reply repeats the id. */
  record Increment(long id, String counter) {}

  /** Asks an account to debit one and to send the credit. */
  record Transfer(long id, String from, String to) {}

  /** Asks an account to add one; the reply repeats the id of the transfer. */
  record Credit(long id, String account) {}

  /** Says that an increment or a credit is durable. */
  record Counted(long id, long count) {}

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    if (message instanceof Transfer) {
      return TRANSFER;
    }
    if (message instanceof Credit) {
      return CREDIT;
    }
    return message instanceof Increment ? INCREMENT : COUNTED;
  }

  @Override
  public void toBinary(Object message, ByteBuffer buffer) {
    if (message instanceof Increment increment) {
      putName(buffer.putLong(increment.id()), increment.counter());
    } else if (message instanceof Transfer transfer) {
      putName(putName(buffer.putLong(transfer.id()), transfer.from()), transfer.to());
    } else if (message instanceof Credit credit) {
      putName(buffer.putLong(credit.id()), credit.account());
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
    return switch (manifest) {
      case INCREMENT -> new Increment(id, getName(buffer));
      case TRANSFER -> new Transfer(id, getName(buffer), getName(buffer));
      case CREDIT -> new Credit(id, getName(buffer));
      default -> new Counted(id, buffer.getLong());
    };
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    return fromBinary(ByteBuffer.wrap(bytes), manifest);
  }

  private static ByteBuffer putName(ByteBuffer buffer, String name) {
    byte[] bytes = name.getBytes(UTF_8);
    return buffer.put((byte) bytes.length).put(bytes); // the driver's names are short
  }

  private static String getName(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.get()];
    buffer.get(bytes);
    return new String(bytes, UTF_8);
  }
}
