package io.borough.impl.command;

import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Says why a task, a message or a timer exists; since feature level 12. Each stores its cause, and what its turn
 * creates gets a cause that follows from that one. No revision, time or message number enters such a sequence, so a
 * restored cluster repeats it with the same ids.
 *
 * <p>A sequence begins with a random cause: in a request, a migration, or a timer that is set outside a turn. That
 * holds for named requests too. A restored cluster cannot tell a request that it has lost from a new one that reuses
 * the request's id, and the outside world would ignore new work with an old id.
 *
 * <p>The digests and the texts that callers pass to them are part of the format. Encoded: the two numbers. Any thread.
 */
public record Cause(long high, long low) {
  /** Returns a cause that no other work has. */
  public static Cause random(RandomGenerator random) {
    return new Cause(random.nextLong(), random.nextLong());
  }

  /** Returns the cause that some texts name. */
  public static Cause of(String... parts) {
    return new Cause(0, 0).then(parts);
  }

  /** Returns the cause of one consequence, which the texts tell from all other consequences of this cause. */
  public Cause then(String... parts) {
    return read(new WireReader(sha256(write(new WireWriter()).list(List.of(parts), WireWriter::text))));
  }

  /** Returns the 64 hexadecimal digits that the application sees of work with this cause and content. */
  public String id(Buffer content) {
    return HexFormat.of().formatHex(sha256(write(new WireWriter()).int32(-1).bytes(content)));
  }

  public WireWriter write(WireWriter wire) {
    return wire.int64(high).int64(low);
  }

  public static Cause read(WireReader wire) {
    return new Cause(wire.int64(), wire.int64());
  }

  /** Reads the cause with which a stored record may end, or returns null. */
  public static Cause readIfPresent(WireReader wire) {
    return wire.remaining() == 0 ? null : read(wire);
  }

  private static byte[] sha256(WireWriter wire) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(wire.toBytes());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no SHA-256", e);
    }
  }
}
