package io.borough.impl.security;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.security.spec.RSAPrivateCrtKeySpec;

/**
 * Reads private keys in the two forms that OpenSSL calls traditional, for which Java has no parser. Both are a DER
 * sequence of fields. What follows the needed fields is ignored, and no failure shows a part of the key. Pure.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc8017#appendix-A.1.2">RFC 8017, for PKCS#1</a>
 * @see <a href="https://www.rfc-editor.org/rfc/rfc5915#section-3">RFC 5915, for SEC 1</a>
 */
final class TraditionalKeys {
  private static final int INTEGER = 0x02;
  private static final int OBJECT_IDENTIFIER = 0x06;
  private static final int SEQUENCE = 0x10;
  private static final int TYPE_BITS = 0x1f; // of a tag
  private static final int LONG_FORM = 0x80; // the other bits then count the bytes of the length

  private TraditionalKeys() {}

  /** Reads a key in PKCS#1. */
  static KeySpec rsa(byte[] der) throws GeneralSecurityException {
    ByteBuffer key = fieldsOf(der);
    next(key); // the version
    return new RSAPrivateCrtKeySpec(integer(key, "modulus"), integer(key, "public exponent"),
        integer(key, "private exponent"), integer(key, "first prime"), integer(key, "second prime"),
        integer(key, "first exponent"), integer(key, "second exponent"), integer(key, "coefficient"));
  }

  /** Reads a key in SEC 1, which must name a curve that Java can sign on. */
  static KeySpec elliptic(byte[] der) throws GeneralSecurityException {
    ByteBuffer key = fieldsOf(der);
    require(integer(key, "version").equals(BigInteger.ONE), "the key's version is not 1");
    BigInteger secret = new BigInteger(1, next(key));
    require(key.hasRemaining(), "the key has no curve");
    byte[] name = next(ByteBuffer.wrap(next(key)), OBJECT_IDENTIFIER, "named curve");
    return new ECPrivateKeySpec(secret, curveOf(name));
  }

  private static ECParameterSpec curveOf(byte[] name) throws GeneralSecurityException {
    AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
    try {
      parameters.init(
          ByteBuffer.allocate(2 + name.length).put((byte) OBJECT_IDENTIFIER).put((byte) name.length).put(name).array());
    } catch (IOException e) {
      throw new InvalidKeySpecException("the key's curve is unknown", e);
    }
    ECParameterSpec curve = parameters.getParameterSpec(ECParameterSpec.class);
    KeyPairGenerator.getInstance("EC").initialize(curve); // refuses a curve of which Java knows only the parameters
    return curve;
  }

  private static ByteBuffer fieldsOf(byte[] der) throws InvalidKeySpecException {
    return ByteBuffer.wrap(next(ByteBuffer.wrap(der), SEQUENCE, "DER sequence"));
  }

  private static BigInteger integer(ByteBuffer fields, String name) throws InvalidKeySpecException {
    return new BigInteger(next(fields, INTEGER, name));
  }

  private static byte[] next(ByteBuffer fields, int type, String name) throws InvalidKeySpecException {
    require(fields.hasRemaining() && (fields.get(fields.position()) & TYPE_BITS) == type, "the key has no " + name);
    return next(fields);
  }

  /** Returns the content of the next field, which follows its tag and its length. */
  private static byte[] next(ByteBuffer fields) throws InvalidKeySpecException {
    int length = Byte.toUnsignedInt(take(fields, 2)[1]);
    if (length >= LONG_FORM) {
      require(length - LONG_FORM <= Integer.BYTES, "a length in the key is too large");
      length = new BigInteger(1, take(fields, length - LONG_FORM)).intValue();
    }
    return take(fields, length);
  }

  private static byte[] take(ByteBuffer from, int count) throws InvalidKeySpecException {
    require(count >= 0 && count <= from.remaining(), "the key is cut off");
    byte[] bytes = new byte[count];
    from.get(bytes);
    return bytes;
  }

  private static void require(boolean condition, String otherwise) throws InvalidKeySpecException {
    if (!condition) {
      throw new InvalidKeySpecException(otherwise);
    }
  }
}
