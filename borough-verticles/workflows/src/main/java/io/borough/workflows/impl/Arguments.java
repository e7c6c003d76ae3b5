package io.borough.workflows.impl;

import io.borough.impl.recording.DescribedCall;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a task or a call is asked to do, in the form in which two replays compare it.
 *
 * @param partition the receiver of a call, or null
 * @param json the {@link DescribedCall#normalizedArguments normalized} arguments
 * @param digest of the method's name, the receiver and the arguments
 * @param source null unless its objects are immutable and small
 */
public record Arguments(String partition, Buffer json, String digest, Source source) {
  private static final int MAX_REUSED_BYTES = 512;

  /** All that the digest follows from. Comparing it is far cheaper than encoding each step in each replay. */
  public record Source(String method, String partition, List<?> objects, List<Instant> times) {}

  /**
   * Encodes the arguments, and throws what their encoding throws.
   *
   * @param times that the digest leaves out, because they differ after a restore and in another order of steps
   * @param former is returned if it has the same source; may be null
   */
  public static Arguments of(DescribedCall<?> call, String partition, List<Instant> times, Arguments former) {
    Source source = new Source(call.method(), partition, call.argumentObjects(), times);
    if (former != null && source.equals(former.source)) {
      return former;
    }
    return of(source, call.normalizedArguments());
  }

  private static Arguments of(Source source, Buffer json) {
    String text = json.toString();
    for (Instant time : source.times) {
      text = text.contains("Z") ? text.replace(time.toString(), "\n") : text;
      text = text.replace(Long.toString(time.toEpochMilli()), "\n");
    }
    boolean keeps = json.length() <= MAX_REUSED_BYTES && source.objects.stream().allMatch(DecodedResult::isImmutable);
    return new Arguments(source.partition, json, digestOf(source.method + "\n" + source.partition + "\n" + text),
        keeps ? source : null);
  }

  /**
   * Returns the arguments of a call in the form of the first stored digest that fits: these, or those with the digits
   * that Java 17 writes for floating-point numbers. Returns these if no digest fits.
   *
   * @param stored may have nulls
   */
  public Arguments orOfJava17(DescribedCall<?> call, List<Instant> times, Stream<String> stored) {
    Arguments former = null;
    for (String each : (Iterable<String>) stored::iterator) {
      if (digest.equals(each)) {
        break;
      } else if (former == null) {
        former = of(new Source(call.method(), partition, call.argumentObjects(), times),
            call.asCalled().normalizedArgumentsOfJava17());
      }
      if (former.digest.equals(each)) {
        return former;
      }
    }
    return this;
  }

  public boolean isReusable() {
    return source != null;
  }

  /**
   * Has a value of an unknown type encoded as an argument, which is an object or an array of one value. A codec of
   * {@code Object} would refuse it, because it cannot read the value back as its class.
   */
  private interface Encoder {
    Future<Void> encode(Object value);
  }

  public static <T> DescribedCall<Void> callWith(T value) {
    return DescribedCall.of(Encoder.class, encoder -> encoder.encode(value)).asCalled();
  }

  /** Returns a digest that ignores the order of maps and sets, and that has the names of sealed types' variants. */
  public static <T> String digestOfValue(T value) {
    return digestOf(DescribedCall.normalizedValue(value).toString());
  }

  /** Returns whether a stored {@link #digestOfValue digest} is that of a value, also of release 14 or Java 17. */
  public static <T> boolean isDigestOfValue(String stored, T value) {
    return stored.equals(digestOfValue(value))
        || stored.equals(digestOf(callWith(value).normalizedArguments().toString()))
        || stored.equals(digestOf(callWith(value).normalizedArgumentsOfJava17().toString()));
  }

  /** Returns 32 hexadecimal digits. */
  public static String digestOf(String text) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest, 0, 16);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no SHA-256", e);
    }
  }
}
