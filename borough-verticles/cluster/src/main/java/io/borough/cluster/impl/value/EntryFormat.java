package io.borough.cluster.impl.value;

import io.borough.Entry;
import io.borough.cluster.impl.Sha256;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.NotSerializableException;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How a map's keys and values lie in its partition. An object is written by {@link ValueCodec}.
 *
 * <pre>
 * key     01, the object                            if it is plain and has at most 256 bytes
 *         01, '#', the SHA-256 of its identity      otherwise; see KeyForms
 * value   01, a length (4), the key's object if that is hashed, the value's object
 * </pre>
 *
 * Every method throws {@code INVALID_ARGUMENT} for what it cannot write or read.
 */
public final class EntryFormat {
  private static final byte VERSION = 1;
  private static final int MAX_PLAIN_KEY_BYTES = 256;
  private static final int HEAD_BYTES = 5;
  private static final int MAX_REASON_CHARS = 400;
  private static final Pattern EXPONENT = Pattern.compile("\\dE");

  private final AllowedClasses allowed;

  /**
   * A key as it is stored.
   *
   * @param places the keys in the partition at which its entry may lie, with its own first
   * @param kept what the entry's value keeps of the key: its object if the key is a hash, or no bytes
   * @param comparable a copy of the key if an {@code equals} of the application takes it for the key; otherwise null
   */
  public record Key(List<Buffer> places, Buffer kept, Object comparable) {
    /** Returns its own place. */
    public Buffer stored() {
      return places.get(0);
    }

    /** Returns the value in the partition. */
    public Buffer with(Encoded value) {
      return versioned().appendInt(kept.length()).appendBuffer(kept).appendBuffer(value.bytes());
    }
  }

  /**
   * An object that can be stored.
   *
   * @param bytes its encoding
   * @param readBack what readers will get
   */
  public record Encoded(Buffer bytes, Object readBack) {}

  /** Makes the format for those who allow these classes. */
  public EntryFormat(AllowedClasses allowed) {
    this.allowed = allowed;
  }

  /** Encodes a key. */
  public Key key(Object key) {
    Encoded encoded = encode("key", key);
    Object comparable = isComparable(key, encoded) ? encoded.readBack() : null;
    if (KeyIdentity.isPlain(key) && encoded.bytes().length() <= MAX_PLAIN_KEY_BYTES) {
      return new Key(List.of(versioned().appendBuffer(encoded.bytes())), Buffer.buffer(), comparable);
    }
    List<Buffer> forms = attempt(cannotStore("key", key), () -> KeyForms.of(encoded.readBack(), allowed));
    List<Buffer> former = !hasExponentInJson(encoded.bytes()) ? List.of()
        : attempt(cannotStore("key", key), () -> KeyForms.onJava17(key, allowed));
    return new Key(Stream.concat(forms.stream(), former.stream()).distinct().map(EntryFormat::hashed).toList(),
        encoded.bytes(), comparable);
  }

  /** Encodes a value. */
  public Encoded value(Object value) {
    return encode("value", value);
  }

  /** Returns the key of an entry of the partition. */
  public Object readKey(Entry entry) {
    return attempt("a stored key cannot be read", () -> {
      int end = valueStart(entry.value());
      Buffer object = end > HEAD_BYTES ? entry.value().slice(HEAD_BYTES, end)
          : checkVersion(entry.key()).slice(1, entry.key().length());
      return ValueCodec.decode(object, allowed);
    });
  }

  /** Returns the object of a value of the partition, or null for null. */
  public Object readValue(Buffer stored) {
    return stored == null ? null
        : attempt("a stored value cannot be read", () -> ValueCodec.decode(objectOf(stored), allowed));
  }

  /** Returns whether a value of the partition, which may be null, equals an object or has the same contents. */
  public boolean holds(Buffer stored, Encoded expected) {
    return stored != null && attempt("a stored value cannot be read", () -> {
      if (objectOf(stored).equals(expected.bytes())) {
        return true;
      }
      Object held = ValueCodec.decode(objectOf(stored), allowed);
      return Objects.deepEquals(expected.readBack(), held) || sameContents(held, expected);
    });
  }

  private static boolean isComparable(Object key, Encoded encoded) {
    byte type = encoded.bytes().getByte(0);
    try {
      return (type == 'V' || type == 'L' && !KeyIdentity.isJdkValue(key)) && key.equals(encoded.readBack());
    } catch (RuntimeException | StackOverflowError e) {
      return false; // its equals needs a transient field, for example
    }
  }

  private static boolean hasExponentInJson(Buffer object) {
    return (object.getByte(0) == 'O' || object.getByte(0) == 'A') && EXPONENT.matcher(object.toString()).find();
  }

  private static boolean sameContents(Object held, Encoded expected) {
    try {
      // what was read has other bytes than what is stored if it holds a hash table, for example
      return ValueCodec.encode(held).equals(expected.bytes()) || expected.bytes().getByte(0) == 'L'
          && KeyForms.joined(held).equals(KeyForms.joined(expected.readBack()));
    } catch (IOException | ReflectiveOperationException | RuntimeException | StackOverflowError e) {
      return false; // what could be no key has no identity
    }
  }

  /** Reads back what it has written, so that the writer gets the failure that each reader would get. */
  private Encoded encode(String role, Object object) {
    if (object == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("a map's " + role + " is null");
    }
    return attempt(cannotStore(role, object), () -> {
      Buffer bytes = ValueCodec.encode(object);
      return new Encoded(bytes, ValueCodec.decode(bytes, allowed));
    });
  }

  private static String cannotStore(String role, Object object) {
    return "a " + role + " of the class " + object.getClass().getTypeName() + " cannot be stored";
  }

  private static Buffer hashed(Buffer identity) {
    return versioned().appendByte((byte) '#').appendBytes(Sha256.of(identity.getBytes()));
  }

  private static Buffer versioned() {
    return Buffer.buffer().appendByte(VERSION);
  }

  private static Buffer checkVersion(Buffer stored) {
    if (stored.getByte(0) != VERSION) {
      throw ErrorCode.FORMAT_TOO_NEW.failure(
          "an entry of a shared map has the format " + stored.getUnsignedByte(0) + ", and this version reads 1");
    }
    return stored;
  }

  private static int valueStart(Buffer stored) {
    return HEAD_BYTES + Objects.checkIndex(checkVersion(stored).getInt(1), stored.length() - HEAD_BYTES);
  }

  private static Buffer objectOf(Buffer stored) {
    return stored.slice(valueStart(stored), stored.length());
  }

  /** Runs code that calls the user's classes, which may throw anything and recur without end. */
  private static <T> T attempt(String refusal, Callable<T> code) {
    try {
      return code.call();
    } catch (BoroughException e) {
      throw e;
    } catch (Exception | StackOverflowError | LinkageError e) {
      String reason = reason(e); // may quote stored bytes
      throw ErrorCode.INVALID_ARGUMENT.failure(refusal + ": "
          + reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)).replaceAll("\\p{C}", "?"), e);
    }
  }

  private static String reason(Throwable failure) {
    if (failure instanceof NotSerializableException) {
      return failure.getMessage() + " is not Serializable";
    } else if (failure instanceof NoSuchMethodException) {
      return "it lacks the constructor " + failure.getMessage();
    } else if (failure instanceof StackOverflowError) {
      return "it is nested too deeply, or contains itself";
    }
    return String.valueOf(failure instanceof InvocationTargetException ? failure.getCause() : failure);
  }
}
